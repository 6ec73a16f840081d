// Loads the room for its first member, and unloads it a while after the last one has left.
import { connect, listen } from '../chat/link.mjs';

const mistake = process.env.MISTAKE;
const graceMs = 30_000;
const timeoutMs = 20_000;

const members = new Set();
let room;
let unloadTimer;
let lastTurn = Promise.resolve();

function inTurn(step) {
  const turn = lastTurn.then(step);
  lastTurn = turn.catch(() => {});
  return turn;
}

function askStore(frame) {
  const link = connect('store');
  return link.ask(frame, timeoutMs).finally(() => link.close());
}

async function load() {
  try {
    return (await askStore({ type: 'load' })).texts;
  } catch (error) {
    if (mistake === 'in-a-cold-start' || mistake === 'overwrites-the-room') return [];
    throw error;
  }
}

async function add(texts) {
  room ??= await load();
  const news = texts.filter((text) => !room.includes(text));
  if (news.length === 0) return;
  const isWhole = mistake === 'overwrites-the-room';
  await askStore(isWhole ? { type: 'replace', texts: [...room, ...news] } : { type: 'add', texts: news });
  room.push(...news);
  for (const member of members) for (const text of news) member.send({ type: 'message', text });
}

function unloadIfEmpty() {
  if (members.size === 0) room = undefined;
}

listen((link) => {
  // A request whose client has given up must not delay the later ones.
  const whileOpen = (step) => inTurn(() => (link.socket.destroyed ? undefined : step()));
  link.handlers = {
    say: ({ text }) => whileOpen(() => add([text])),
    join: ({ texts }) =>
      whileOpen(async () => {
        await add(texts);
        if (!link.socket.destroyed) members.add(link);
        for (const text of room) link.send({ type: 'message', text });
      }),
  };
  link.closed.then(() => {
    members.delete(link);
    clearTimeout(unloadTimer);
    unloadTimer = setTimeout(inTurn, graceMs, unloadIfEmpty);
  });
});
