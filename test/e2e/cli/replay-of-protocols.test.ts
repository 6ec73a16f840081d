/** A replay takes the protocol and the topology from the project, and the claims from the file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function project(scenario: string, members: string) {
  const protocol = `import { defineProtocol } from 'tutti/contract';
    const toAll = (host, nodes, message) => nodes.forEach((node) => host.send(node, { kind: 'data', message }));
    export default defineProtocol({ name: 'mine', ${members} });`;
  const folder = temporaryFolder({ 'mine.mjs': protocol, 'tutti.yaml': `protocol: ./mine.mjs\n${scenario}` });
  return {
    edit: (file: string, from: string, to: string) =>
      writeFileSync(join(folder, file), readFileSync(join(folder, file), 'utf8').replace(from, to)),
    run: () => tuttiIn(folder, ['run']),
    replay: async () => JSON.parse((await tuttiIn(folder, ['replay', '--json', '--workers', '0'])).out),
  };
}

it('a replay uses an edited topology', async () => {
  const { edit, run, replay } = project(
    `topology: { clients: 3, rooms: 1, tiers: { relay: 1 } }
workload: { broadcasts: 3 }
faults: [{ at: 0s, crash: relay-1, restart: never }]`,
    `model: { links: 'reliable', failures: 'crash-stop', faulty: 1 },
    guarantees: { order: 'none', delivery: 'at-least-once', persisted: false },
    tiers: { relay: { count: 1, boot: (host) => ({ receive: (_, { message }) => toAll(host, host.peers, message) }) } },
    peer: (host) => ({
      broadcast: (message) => toAll(host, host.tiers.relay, message),
      receive: (_, { message }) => host.deliver(message),
    })`,
  );
  expect((await run()).code).toBe(1);
  expect((await replay()).exitCode).toBe(1);
  edit('tutti.yaml', 'relay: 1 }', 'relay: 2 }');
  expect(await replay()).toMatchObject({
    exitCode: 0,
    files: expect.arrayContaining([expect.objectContaining({ answer: 'gone' })]),
  });
});

it('a weaker claim of the protocol does not apply to a replay', async () => {
  const { edit, run, replay } = project(
    'topology: { clients: 3, rooms: 1 }\nworkload: { broadcasts: 10, every: 100us }',
    `model: { links: 'reliable', failures: 'none' },
    guarantees: { order: 'total', persisted: false },
    peer: (host) => ({
      broadcast: (message) => toAll(host, host.peers, message),
      receive: (_, { message }) => host.deliver(message),
    })`,
  );
  expect((await run()).code).toBe(1);
  edit('mine.mjs', "order: 'total'", "order: 'none'");
  expect((await run()).code).toBe(0);
  expect(await replay()).toMatchObject({ exitCode: 1, files: [{ answer: 'occurs' }] });
});
