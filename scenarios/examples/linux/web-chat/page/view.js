// The login, and the room on the screen.
import { Chat } from './chat.js';
import { openStorage } from './storage.js';

const find = (selector) => document.querySelector(selector);
const list = find('ol');
const older = find('#older');
const composer = find('#composer');
const input = composer.elements.text;

async function ask(form) {
  form.hidden = false;
  await new Promise((resolve) => form.addEventListener('submit', resolve));
  form.hidden = true;
  return form.elements[0].value;
}

addEventListener('submit', (event) => event.preventDefault());
const name = document.cookie.match(/\bname=(\w+)/)?.[1] ?? (await ask(find('#login')));
document.cookie = `name=${name}; max-age=31536000`;
const room = await ask(find('#join'));
const chat = new Chat({ name, room, storage: await openStorage(`${name}/${room}`), onChange: render });
let editedId;

function createItem({ id, author }) {
  const item = find('template').content.firstElementChild.cloneNode(true);
  item.id = id;
  item.classList.toggle('own', author === name);
  item.querySelector('.author').textContent = author;
  item.querySelector('.delete').onclick = () => chat.submit({ id });
  item.querySelector('.edit').onclick = () => {
    editedId = id;
    input.value = item.querySelector('.text').textContent;
    input.focus();
  };
  return item;
}

function render() {
  const messages = chat.visible();
  const ids = new Set(messages.map(({ id }) => id));
  for (const item of [...list.children]) if (!ids.has(item.id)) item.remove();
  for (const [index, message] of messages.entries()) {
    const item = document.getElementById(message.id) ?? createItem(message);
    const text = item.querySelector('.text');
    if (text.textContent !== message.text) text.textContent = message.text;
    item.classList.toggle('pending', message.isPending === true);
    if (list.children[index] !== item) list.insertBefore(item, list.children[index]);
  }
  older.hidden = chat.oldest === 0;
}

composer.onsubmit = () => {
  chat.submit({ id: editedId, text: input.value });
  editedId = undefined;
  input.value = '';
};

older.onclick = async () => {
  older.disabled = true;
  await chat.loadOlder();
  older.disabled = false;
};

find('h1').textContent = `#${room}`;
find('#user').textContent = name;
await chat.start();
composer.hidden = false;
