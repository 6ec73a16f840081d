import { user } from 'tutti/user';

const url = 'http://server:3000/messages';

user.on('broadcast', async (message) => {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(message) });
  if (response.status === 201) user.accepted(message.text);
});

const { body } = await fetch(url);
let rest = '';
for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
  const events = (rest + chunk).split('\n\n');
  rest = events.pop();
  for (const event of events) {
    if (!event.startsWith('data: ')) continue;
    const { room, text } = JSON.parse(event.slice('data: '.length));
    user.delivered(room, text);
  }
}
