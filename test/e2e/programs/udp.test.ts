/** Programs that talk over UDP, from the scenario to the report. */
import { expect, it } from 'vitest';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** A chat that trusts the network. */
const chat = {
  'package.json': '{}',
  'server.cjs': `
    const members = new Map();
    const socket = require('node:dgram').createSocket('udp4').bind(4000);
    socket.on('message', (text, from) => {
      members.set(from.address, from.port);
      if (text.length > 0) for (const [address, port] of members) socket.send(text, port, address);
    });`,
  'client.cjs': `
    const { user } = require('tutti/user');
    const socket = require('node:dgram').createSocket('udp4');
    socket.send('', 4001, 'server');
    socket.send('', 4000, 'server');
    socket.on('message', (text) => user.delivered('general', String(text)));
    user.on('broadcast', ({ text }) => socket.send(text, 4000, 'server', () => user.acknowledged(text)));`,
};

function runChat(keys: string) {
  const scenario = `{
    summary: A chat., topology: { rooms: [general] }, workload: { broadcasts: 4, every: 1s }, ${keys}
    guarantees: { history: none },
    programs: {
      server: { run: ./server.cjs },
      client: { run: ./client.cjs, role: client, count: 2, after: [server] } } }`;
  const folder = temporaryFolder({ ...chat, 'tutti.yaml': scenario });
  return tuttiIn(folder, ['run', 'tutti.yaml']);
}

it('passes without faults', async () => {
  expect(await runChat('')).toMatchObject({ code: 0 });
});

it('loses a message in a partition, and the timeline shows the datagram', async () => {
  const { code, out } = await runChat('faults: [{ at: 500ms, partition: { between: [server, c2] }, for: 2s }],');
  expect([code, out]).toEqual([1, expect.stringMatching(/UDP to port \d+: c\d-\d/)]);
});
