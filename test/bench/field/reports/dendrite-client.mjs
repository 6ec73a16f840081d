// One person with the rooms open. The SDK syncs, reconnects, and keeps each timeline.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from 'matrix-js-sdk';
import { defineClient, Rejected } from 'tutti/user';

const server = { baseUrl: 'http://monolith:8008', localTimeoutMs: 30_000 };
const account = (name) => ({ username: name, password: 'secret123', auth: { type: 'm.login.dummy' } });
const open = (login) => createClient({ ...server, accessToken: login.access_token, userId: login.user_id });
const isMessage = (event) => event.getContent().body && !event.isRelation();
const messagesOf = (room) => [...room.getLiveTimeline().getEvents(), ...room.getPendingEvents()].filter(isMessage);
const entryOf = (event) => ({ text: event.getContent().body, pending: Boolean(event.getAssociatedStatus()) });
const idOf = (room, id) =>
  messagesOf(room)
    .find((event) => event.getContent().body.split(' ')[0] === id)
    .getId();
const say = (body) => ({ msgtype: 'm.text', body });
const replace = (event_id, body) => ({
  ...say(`* ${body}`),
  'm.new_content': say(body),
  'm.relates_to': { rel_type: 'm.replace', event_id },
});

/** An unsent event blocks all later ones. So the person clicks "Retry", or "Delete" if the server rejects it. */
async function submit(room, send) {
  await send(room.client, room.roomId).catch(async (error) => {
    const unsent = room.getPendingEvents().find((event) => event.status === 'not_sent');
    if (!unsent) throw error;
    if (error.httpStatus === 403 || error.httpStatus === 413) {
      room.client.cancelPendingEvent(unsent);
      throw new Rejected(error.message);
    }
    await sleep(3000);
    if (unsent.status === 'not_sent') await submit(room, (client) => client.resendEvent(unsent, room));
  });
}

defineClient({
  reconnect: false,
  async setup({ names, rooms }) {
    const logins = {};
    const ids = {};
    for (const name of names) logins[name] = await open({}).registerRequest(account(name));
    for (const room of rooms) {
      ids[room] = (await open(logins[names[0]]).createRoom({ preset: 'public_chat' })).room_id;
      for (const name of names.slice(1)) await open(logins[name]).joinRoom(ids[room]);
    }
    return { logins, ids };
  },
  async connect({ name, rooms, setup: { logins, ids } }) {
    const client = open(logins[name]);
    await client.startClient({ initialSyncLimit: 20, pendingEventOrdering: 'detached' });
    while (!rooms.every((room) => client.getRoom(ids[room]))) await once(client, 'sync');
    return { client, rooms: Object.fromEntries(rooms.map((room) => [room, client.getRoom(ids[room])])) };
  },
  close: ({ client }) => client.stopClient(),
  send: ({ rooms }, { room, text }) => submit(rooms[room], (client, to) => client.sendMessage(to, say(text))),
  edit: ({ rooms }, { room, id, text }) =>
    submit(rooms[room], (client, to) => client.sendMessage(to, replace(idOf(rooms[room], id), text))),
  delete: ({ rooms }, { room, id }) =>
    submit(rooms[room], (client, to) => client.redactEvent(to, idOf(rooms[room], id))),
  kick: ({ client, rooms }, { room, name }) => client.kick(rooms[room].roomId, `@${name}:localhost`),
  async *receive({ client, rooms }, { room: name }) {
    for (const room = rooms[name]; ; await sleep(0)) {
      const fromStart = room.oldState.paginationToken === null;
      const synced = once(client, 'sync');
      yield { list: messagesOf(room).map(entryOf), fromStart };
      await (fromStart ? synced : client.scrollback(room, 50).catch(() => sleep(1000))); // scrolls to the start
    }
  },
});
