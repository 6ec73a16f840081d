const { createSocket } = require('node:dgram');
const { once } = require('node:events');

const codeOf = (call) => {
  try {
    return call();
  } catch (error) {
    return error.code;
  }
};

async function main() {
  const server = createSocket('udp4').bind(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  server.on('message', (bytes, from) => server.send([bytes, '!'], from.port, from.address));

  const client = createSocket('udp4');
  console.log(codeOf(() => client.address()));
  for (const text of ['ping', '']) {
    client.send(text, port, 'localhost', (error, count) => console.log('sent', error, count));
    const [bytes, from] = await once(client, 'message');
    console.log(`${bytes}`, from.address, from.family, from.size, from.port === port);
  }
  const tooLong = await new Promise((resolve) => client.send(Buffer.alloc(65_508), port, resolve));
  console.log(tooLong.code);

  const rival = createSocket('udp4').bind(port);
  console.log((await once(rival, 'error'))[0].code);
  rival.close();

  client.connect(port);
  await once(client, 'connect');
  console.log(client.address().address, client.remoteAddress().port === port);
  client.setRecvBufferSize(10_000);
  console.log(
    client.getRecvBufferSize(),
    client.setTTL(9),
    codeOf(() => client.setTTL(1000)),
  );
  await once(server.close(), 'close');
  client.send('anyone?');
  const [{ code, syscall }] = await once(client, 'error');
  console.log(code, syscall);
  client.disconnect();
  client.unref();
}

main();
