/** Coverage tools report the lines of a protocol's source, although V8 counts its compiled code. */
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { project, runProgram } from '../../support/user-project.ts';

const room = `import { defineProtocol, type Message } from 'tutti/contract';

${Array.from({ length: 6 }, (_, nth) => `type Unused${nth} = Readonly<Record<string, ReadonlyMap<string, readonly Message[]>>>;`).join(' ')}

async function neverCalled(message: Message): Promise<string> {
  await 0;
  return message.id;
}

export default defineProtocol<{ kind: 'data'; message: Message }>({
  name: 'room',
  model: { links: 'fifo', failures: 'none' },
  guarantees: { order: 'none', persisted: false },
  peer: (host) => ({
    async broadcast(message) {
      await 0;
      if (message.id === 'nobody') {
        await neverCalled(message);
      }
      for (const peer of host.peers) host.send(peer, { kind: 'data', message });
    },
    receive: (_from, { message }) => host.deliver(message),
  }),
});`;

const test = `import { simulate } from 'tutti';
import { expect, it } from 'vitest';
it('passes', () => expect(simulate({ protocol: './room.ts' }).verdict).toBe('passed'), 600_000);`;

const uncoveredIn = (table: string) => /room\.ts.*\| *(\S*) *$/m.exec(table)?.[1];

it('vitest reports the lines that have not run, also from several test files', async () => {
  const folder = project({ 'room.ts': room, 'a.test.ts': test, 'b.test.ts': test });
  const options = ['--maxWorkers=1', '--coverage', '--coverage.include=room.ts', '--coverage.reporter=text'];
  expect(uncoveredIn(await runProgram(folder, 'node_modules/vitest/vitest.mjs', 'run', ...options))).toBe('6-7,18');
});

it.each(['0', '1'])('c8 reports them around a search with %s workers', async (workers) => {
  const search = ['node_modules/tutti/dist/cli/main.js', 'explore', 'tutti.yaml', '--seeds', '2', '-w', workers];
  const words = [resolve('node_modules/c8/bin/c8.js'), '--include', 'room.ts', process.execPath, ...search];
  expect(
    uncoveredIn(await runProgram(project({ 'room.ts': room, 'tutti.yaml': 'protocol: ./room.ts' }), ...words)),
  ).toBe('5-8,18-19');
});
