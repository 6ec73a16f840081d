import { hostname } from 'node:os';
import { always, user } from 'tutti/user';

const url = 'http://server:3000';
const login = await fetch(`${url}/login`, {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ name: hostname(), password: 'open sesame' }),
});
const [cookie] = login.headers.get('set-cookie').split(';');

user.on('broadcast', async ({ room, text }) => {
  const body = new FormData();
  body.set('room', room);
  body.set('text', text);
  body.set('picture', new Blob([`a picture of ${text}`]), 'cat.png');
  const { ok } = await fetch(`${url}/messages`, { method: 'POST', headers: { cookie }, body });
  if (ok) user.accepted(text);
});

let shown = 0;
setInterval(async () => {
  const response = await fetch(`${url}/messages?after=${shown}`);
  for (const { room, text, picture } of await response.json()) {
    shown++;
    const shownPicture = await (await fetch(`${url}/pictures/${picture}`)).text();
    always(shownPicture === `a picture of ${text}`, 'a message comes with its own picture');
    user.delivered(room, text);
  }
}, 250);
