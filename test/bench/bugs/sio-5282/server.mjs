// A chat with the connection state recovery of Socket.IO. A client that returns within two minutes relies on that
// recovery. All others get the messages that they have missed from the log.
import { Server } from 'socket.io';
import { append, messages } from '../shared/log.mjs';

const recoveryMs = 120_000;

// No release has a fix. The bug needs a packet that has expired, and with a whole day none expires.
const maxDisconnectionDuration = process.env.VERSION === 'fixed' ? 86_400_000 : recoveryMs;
const io = new Server(3000, { connectionStateRecovery: { maxDisconnectionDuration } });

/** By session. */
const disconnectedAt = new Map();

io.on('connection', (socket) => {
  const { session, seen } = socket.handshake.auth;
  const isRecoverable = Date.now() - disconnectedAt.get(session) < recoveryMs;
  disconnectedAt.delete(session);
  if (!socket.recovered) {
    // Recovery needs the offset of an earlier event.
    socket.emit('welcome', socket.id);
    if (!isRecoverable) replay(socket, seen);
  }
  socket.on('disconnect', () => disconnectedAt.set(socket.id, Date.now()));
  socket.on('say', (message, done) => {
    if (append(message)) io.emit('said', message, messages.length);
    done();
  });
});

function replay(socket, seen) {
  for (let index = seen; index < messages.length; index++) socket.emit('said', messages[index], index + 1);
}
