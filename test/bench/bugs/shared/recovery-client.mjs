// A user of `recovery-server.mjs`. It trusts `socket.recovered`, and loads the history only if that is false.
import { user } from 'tutti/user';

export function chat(io) {
  const options = { transports: ['websocket'], timeout: 5000, retries: Infinity, ackTimeout: 10_000 };
  const socket = io('http://server:3000', options);
  let seen = 0;
  /** The position at which the latest history ended. */
  let loaded = 0;
  /** The messages that arrive while the history loads. */
  let held;

  function show({ room, text, position }) {
    if (position <= loaded) return;
    seen = position;
    user.delivered(room, text);
  }

  function loadHistory() {
    held = [];
    socket.emit('history', seen, (_error, missed) => {
      for (const { room, text } of missed) user.delivered(room, text);
      seen += missed.length;
      loaded = seen;
      held.forEach(show);
      held = undefined;
    });
  }

  socket.on('connect', () => socket.recovered || held || loadHistory());
  // A recovery that breaks off leaves its packets in this buffer, and the next recovery repeats them.
  socket.io.on('close', () => socket.receiveBuffer.splice(0));
  socket.on('said', (message) => (held ? held.push(message) : show(message)));
  user.on('broadcast', ({ room, text }) => socket.emit('say', { room, text }, () => user.acknowledged(text)));
}
