// Packets are lines of JSON. An error closes the socket.
import { createInterface } from 'node:readline';

export function send(socket, packet) {
  if (!socket.destroyed) socket.write(`${JSON.stringify(packet)}\n`);
}

export function receive(socket, handle) {
  const lines = createInterface({ input: socket.on('error', () => {}) }).on('error', () => {});
  lines.on('line', (line) => {
    let packet;
    try {
      packet = JSON.parse(line);
    } catch {
      // The connection has ended within a line.
      return socket.destroy();
    }
    handle(packet);
  });
}
