/** Programs that talk over UDP, from the scenario to the report. */
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { describeLinux } from '../../linux/compare.ts';
import { tutti } from '../../support/command.ts';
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

async function runChat(keys: string, ...words: string[]) {
  const scenario = `{
    summary: A chat., topology: { rooms: [general] }, workload: { broadcasts: 4, every: 1s }, ${keys}
    guarantees: { history: none },
    programs: {
      server: { run: ./server.cjs },
      client: { run: ./client.cjs, role: client, count: 2, after: [server] } } }`;
  const folder = temporaryFolder({ ...chat, 'tutti.yaml': scenario });
  return { folder, ...(await tutti(folder, ['run', 'tutti.yaml', ...words])) };
}

it('passes without faults', async () => {
  expect(await runChat('')).toMatchObject({ code: 0 });
});

it('loses a message in a partition, and the timeline shows the datagram', async () => {
  const { code, out } = await runChat('faults: [{ at: 500ms, partition: { between: [server, c2] }, for: 2s }],');
  expect([code, out]).toEqual([1, expect.stringMatching(/UDP to port \d+: c\d-\d/)]);
});

describeLinux('the capture', ['tshark'], () => {
  it('has datagrams and ICMP errors with valid checksums', async () => {
    const { folder } = await runChat('', '--pcap', 'run.pcapng');
    const count = (filter: string) => {
      const words = ['-r', 'run.pcapng', '-o', 'udp.check_checksum:TRUE', '-Y', filter];
      return execFileSync('tshark', words, { cwd: folder, encoding: 'utf8', stdio: 'pipe' }).split('\n').length - 1;
    };
    expect(count('udp.dstport == 4000 && udp.checksum.status == 1 && udp.length > 8')).toBeGreaterThanOrEqual(4);
    expect(count('icmp.code == 3 && icmp.checksum.status == 1 && udp.dstport == 4001')).toBeGreaterThanOrEqual(2);
  });
});
