/** Small systems with one known bug each. Their blocks must show the facts from which a reader can name that bug. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { explore } from '../../../src/api/index.ts';
import '../../../src/api/vitest.ts';
import { widestOf } from '../../../src/report/width.ts';
import { expectInOrder, factsOf, firstBlockIn } from '../../support/block.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { unwrapped } from '../../support/summary.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function projectWith(fixture: string): string {
  const folder = temporaryFolder({ '.git/HEAD': '' });
  cpSync(join('test/support/fixtures/evidence', fixture), folder, { recursive: true });
  return folder;
}

async function firstEntryOf(folder: string, ...words: readonly string[]) {
  return scenarioOf(await reportOf(folder, ...words)).entries[0] ?? expect.fail('no finding');
}

it.each<[string, string, readonly RegExp[]]>([
  ['split-line', 'is lost', [/c1-1 \(100\d+ bytes\)/, /^c2 prints: receive failed: Unterminated string in JSON/]],
  ['forgets-open', 'after a crash', [/^c1 → server WATCH news; TELL/, /^c1 wrote .* no later one: OPEN cursor$/]],
  ['forgets-watch', 'after a disconnect', [/^c2 connects/, /CALL ALIVE/, /^c2 wrote .* no later one: CALL WATCH$/]],
  ['skips-author', 'misses a message', [/^c1 never delivered c1-2/, /^server → c1 .* never$/, /^c2 delivers c1-2/]],
  ['slow-handler', 'after a slow handler', [/^server → c1 .* 1.000s \| 2.000s$/, /^! c1 has a slow handler/]],
  [
    'two-workers',
    'is duplicated',
    [/^queue → worker1 .*producer1-1/, /^queue → worker2 .*producer1-1/, /^worker1 delivers/, /^✗ worker2 delivers/],
  ],
  [
    'unsynced-file',
    'lost after a power loss',
    [/^server writes c1-1 to messages, without a sync/, /^server → c1 ok/, /^! server loses power.* c1-1/],
  ],
])('the block of %s has the title "… %s", and its facts', async (fixture, title, facts) => {
  const entry = await firstEntryOf(projectWith(fixture), 'run');
  expect(entry.title).toMatch(new RegExp(`${title}$`));
  expectInOrder(factsOf(entry), ...facts);
  expect(entry.fix === undefined).toBe(fixture !== 'unsynced-file');
});

it('shows the error that `send` has thrown', async () => {
  const folder = projectWith('skips-author');
  const client = join(folder, 'client.mjs');
  const failure = "if (text.startsWith('c1-3')) throw new Error('the token has expired');";
  writeFileSync(client, readFileSync(client, 'utf8').replace("await once(socket, 'data');", `$& ${failure}`));
  expect(factsOf(await firstEntryOf(folder, 'run'))).toMatch(/^c1 prints: send failed: the token has expired/m);
});

describe('the block of a protocol', () => {
  it('shows that only the memory of a server had an acknowledged message when it crashed', async () => {
    const report = await reportOf(temporaryFolder(), 'run', 'channel-crash', '--mutant', 'broadcast-then-store');
    const entry = scenarioOf(report).entries.find(({ key }) => key.name === 'lost');
    const facts = [/^c1-1 was acknowledged/, /^! cs1 crashes/, /^cs1 had c1-1 .* until its process ended/, /^No write/];
    expectInOrder(factsOf(entry), ...facts);
  });

  it('shows an early acknowledgement, and the sync that makes the message durable', async () => {
    const options = ['--mutant', 'broadcast-then-store', '--set', 'faults=[]'];
    const facts = factsOf(await firstEntryOf(temporaryFolder(), 'run', 'channel-crash', ...options));
    expect(facts).toMatch(/before any server had it in stable storage; db had it there [\d.]+ ms later/);
    expectInOrder(facts, /^c1 reports c1-1 as acknowledged/, /^cs1 → db insert/, /^✗ db syncs .* c1-1 durable/);
    expect(facts).toMatch(/^db had c1-1 .* in main.durable-log .*\(synced at \S+\)$/m);
  });

  it('shows that a stable value is durable only after its rename', async () => {
    const facts = factsOf(await firstEntryOf(projectWith('early-delivery'), 'run', 'tutti.yaml'));
    expectInOrder(facts, /^✗ c\d syncs the directory, which makes its copy of \S+ durable/);
    expect(facts).toMatch(/^c\d had .*\(synced at \S+\); durably only from /m);
  });

  it('marks the early acknowledgement if the server is busy when that sync completes', async () => {
    const options = ['--mutant', 'broadcast-then-store', '--set', 'faults=[]'];
    const slow = ['--set', 'topology.capacity.database=10'];
    const entry = await firstEntryOf(temporaryFolder(), 'run', 'channel-crash', ...options, ...slow);
    expectInOrder(factsOf(entry), /^✗ c1 reports c1-1 as acknowledged/);
  });

  it('does not deny a write that a power loss has interrupted', async () => {
    // With this seed, the stalled write reaches the cache, and the power loss destroys it there.
    const options = ['--mutant', 'asynchronous-commit', '--seed', '2'];
    const facts = factsOf(await firstEntryOf(temporaryFolder(), 'run', 'database-power-loss', ...options));
    expect(facts).toContain('the bytes of c1-1 in main.durable-log');
    expect(facts).not.toContain('No write');
  });

  it('shows that a message has left the log of a peer, which then acknowledges it', async () => {
    const entry = await firstEntryOf(projectWith('oplog'), 'run', './oplog.ts', '--seed', '19');
    const id = entry.stateTable?.messages[0];
    expect(entry.stateTable?.fields).toContain('log');
    expectInOrder(
      factsOf(entry),
      new RegExp(`^c\\d → c\\d written .*${id}`),
      new RegExp(`had ${id} in \`log\` from \\S+ to`),
    );
  });

  it('names a drawn setting that the failure needs, and shrinks one away that it does not need', async () => {
    const folder = projectWith('retry');
    const search = ['explore', './retry.ts', '--workers', '0', '--stop-on-first'];
    const drawn = await firstEntryOf(folder, ...search, '--no-shrink');
    expect(drawn.sentences).toContainEqual(expect.stringMatching(/changed .*tries.*unused/));
    const { sentences } = await firstEntryOf(folder, ...search);
    expect(sentences).toContainEqual(expect.stringMatching(/changed .*tries\D+1000000\D+\d+$/));
    expect(sentences.join()).not.toContain('unused');
  });
});

function protocolProject(): string {
  const folder = temporaryFolder({ '.git/HEAD': '' });
  const scenario = `{ protocol: chat-server, mutant: ack-before-sync, topology: { clients: 2 }, workload: { broadcasts: 4 },
    faults: [{ after: { sent: ack }, nth: 3, power-loss: it, restart: 50ms }] }`;
  writeFileSync(join(folder, 'tutti.yaml'), scenario);
  return folder;
}

it.each([
  ['a protocol', protocolProject],
  ['programs', () => projectWith('skips-author')],
])('each command shows the same block for one failure of %s', async (_, project) => {
  const folder = project();
  const search = ['explore', '--seeds', '1', '--workers', '0'];
  const block = firstBlockIn((await tuttiIn(folder, search)).out);
  expect(block.length).toBeLessThanOrEqual(40);
  expect(widestOf(block.slice(0, -1))).toBeLessThanOrEqual(100);
  // Each command has its own last line, and so its own width of labels.
  const evidence = unwrapped(block.slice(0, -1).join('\n'));

  const entry = await firstEntryOf(folder, ...search);
  const { title, sentences, paths, steps, custody, connections, stateTable, codeFrame, omitted } = entry;
  const parts = { title, sentences, paths, steps, custody, connections, stateTable, codeFrame, omitted };
  for (const { text } of [...(paths?.rows ?? []), ...steps, ...custody]) expect(evidence).toContain(text.slice(0, 30));
  for (const command of ['replay', 'keep']) {
    expect(unwrapped((await tuttiIn(folder, [command, entry.file!])).out)).toContain(evidence);
    const json = JSON.parse((await tuttiIn(folder, [command, entry.file!, '--json'])).out);
    expect((json.files?.[0] ?? json).failures[0]).toMatchObject(JSON.parse(JSON.stringify(parts)));
  }

  // Source lines are relative to the current folder.
  const before = process.cwd();
  onTestFinished(() => process.chdir(before));
  process.chdir(folder);
  const exploration = await explore('tutti.yaml', { seeds: 1 });
  const expectation = async () => expect(exploration).toPass({ failureFolder: false });
  expect(await expectation().catch(({ message }) => unwrapped(message))).toContain(evidence);
});

it('`replay --verbose` shows the rows that a full block has only counted', async () => {
  const folder = temporaryFolder({ '.git/HEAD': '' });
  cpSync('test/support/fixtures/scenarios/vr-recovery.yaml', join(folder, 'tutti.yaml'));
  const search = ['explore', '--mutant', 'diskless-recovery', '--workers', '0', '--stop-on-first', '--no-shrink'];
  const { file, omitted } = await firstEntryOf(folder, ...search);
  expect(omitted).toBeGreaterThan(0);
  const { out } = await tuttiIn(folder, ['replay', file!, '--verbose']);
  expect(out).toContain('A message is lost');
  expect(out).not.toContain('more rows');
});
