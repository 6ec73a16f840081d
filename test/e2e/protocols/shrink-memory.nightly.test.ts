import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { project, runProgram } from '../../support/user-project.ts';

/** Its bug needs 40 peers and 60 messages, which take 137,000 events. */
const flood = `import { defineProtocol } from 'tutti/contract';

export default defineProtocol({
  name: 'flood',
  model: { links: 'reliable', failures: 'none' },
  guarantees: { order: 'none', persisted: false },
  peer(host) {
    const seen = new Set();
    function receive(_from, packet) {
      if (seen.has(packet.message.id)) return;
      seen.add(packet.message.id);
      for (const peer of host.others) host.send(peer, packet);
      host.deliver(packet.message);
      if (host.id === 40 && seen.size === 60) host.deliver(packet.message);
    }
    return { receive, broadcast: (message) => receive(host.id, { kind: 'data', message }) };
  },
});`;

/** A few runs are enough to need the memory. */
const shrinker = `import { writeFileSync } from 'node:fs';
import { loadFailure, shrink } from 'tutti';
import { failureText } from '${import.meta.resolve('../../../src/search/failures/file-text.ts')}';

writeFileSync('shrunk.json', failureText(shrink(loadFailure(process.argv[2]), { runs: 8 }), 'shrunk.json'));`;

it('shrinks a long run in little memory, and does not enlarge its file', async () => {
  const scenario = '{ protocol: ./flood.mjs, topology: { clients: 40, rooms: 1 }, workload: { broadcasts: 60 } }';
  const folder = project({ 'flood.mjs': flood, 'shrink.mjs': shrinker, 'tutti.yaml': scenario });
  await tutti(folder, ['run']);
  const found = join('failures', readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json'))!);
  await runProgram(folder, '--max-old-space-size=300', 'shrink.mjs', found);
  const sizeOf = (file: string) => readFileSync(join(folder, file)).length;
  expect(sizeOf('shrunk.json')).toBeLessThanOrEqual(sizeOf(found));
});
