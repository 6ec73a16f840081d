// Packets are lines of JSON.

export function send(socket, packet) {
  if (!socket.destroyed) socket.write(`${JSON.stringify(packet)}\n`);
}

export function receive(socket, handle) {
  let rest = '';
  socket.setEncoding('utf8').on('data', (chunk) => {
    const lines = (rest + chunk).split('\n');
    if (process.env.VARIANT !== 'no-reassembly') rest = lines.pop();
    for (const line of lines) if (line !== '') handle(JSON.parse(line));
  });
}
