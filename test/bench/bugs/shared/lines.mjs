// Packets are lines of JSON. An error closes the socket.
import { createInterface } from 'node:readline';

export function send(socket, packet) {
  if (!socket.destroyed) socket.write(jsonLine(packet));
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

/** Node's `readline` also ends a line at U+2028 and U+2029, which JSON does not escape. */
function jsonLine(value) {
  return `${JSON.stringify(value).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029')}\n`;
}
