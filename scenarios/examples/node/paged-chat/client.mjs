// A client that reports its whole list. It shows a message before it is acknowledged, and loads the newest page first.
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { defineClient } from 'tutti/user';

/** The messages of one room, oldest first. A local echo has no position yet, and stays at the bottom. */
class View {
  entries = [];
  onChange = () => {};

  add(messages) {
    for (const message of messages) {
      const copy = this.entries.find(({ text }) => text === message.text);
      if (copy === undefined) this.entries.push(message);
      else copy.position ??= message.position;
    }
    this.entries.sort((a, b) => (a.position ?? Number.MAX_VALUE) - (b.position ?? Number.MAX_VALUE));
    const list = this.entries.map(({ text, position }) => ({ text, pending: position === undefined }));
    return this.onChange({ list, fromStart: this.entries[0]?.position === 1 });
  }
}

// Views outlive connections.
const views = new Map();
function viewOf(device, room) {
  const key = `${device} ${room}`;
  if (!views.has(key)) views.set(key, new View());
  return views.get(key);
}

function call(path, options, body) {
  return new Promise((resolve, reject) => {
    request(`http://server:3000/${path}`, options, resolve).on('error', reject).end(body);
  });
}

/** Goes back from the newest page, until no gap is left. */
async function loadPages(view, room, signal) {
  const positions = new Set(view.entries.map(({ position }) => position));
  let firstMissing = 1;
  while (positions.has(firstMissing)) firstMissing++;
  for (let before = Infinity; before > firstMissing; ) {
    const page = await json(await call(`${room}?before=${before}`, { signal }));
    await view.add(page);
    before = page[0]?.position ?? 1;
  }
}

async function follow(view, stream) {
  for await (const line of createInterface(stream)) await view.add([JSON.parse(line)]);
}

defineClient({
  retry: true,
  connect: ({ device }) => ({ device, close() {} }),
  async send({ device }, { room, text, signal }) {
    const view = viewOf(device, room);
    view.add([{ text }]);
    view.add([await json(await call(room, { method: 'POST', signal }, text))]);
  },
  async receive({ device }, { room, signal, subscribed, deliver }) {
    const view = viewOf(device, room);
    view.onChange = deliver;
    const stream = await call(room, { signal });
    subscribed();
    await Promise.all([follow(view, stream), loadPages(view, room, signal)]);
  },
});
