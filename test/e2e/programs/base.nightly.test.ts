/** `explore --base` fails a change only for its own bugs. The base has one: c3 misses the second message. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => readFileSync(`test/fixtures/programs/sabotage/${name}.mjs`, 'utf8');
const server = fixture('server');

function checkout({ code = server, bugs = 'skips-second-for-c3', keys = {}, programs = {} } = {}): string {
  const scenario = {
    name: 'chat',
    programs: {
      server: { run: './server.mjs', files: { '/data/': '' }, env: { BUGS: bugs } },
      client: { run: './client.mjs', role: 'client', count: 3, after: ['server'] },
      ...programs,
    },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 8, senders: ['c1'] },
    heal: { within: '5s' },
    ...keys,
  };
  return temporaryFolder({
    'server.mjs': code,
    'client.mjs': fixture('client'),
    'tutti.yaml': JSON.stringify(scenario),
  });
}

const gate = (change: string, base = checkout(), options: readonly string[] = []) =>
  tutti(change, ['explore', '--seeds', '1', '--workers', '1', '--no-shrink', '--base', base, ...options], {
    environment: { GITHUB_STEP_SUMMARY: join(change, 'summary.md') },
  });

describe('a change of programs', () => {
  it('passes with an existing bug, which takes one line', async () => {
    const { code, out } = await gate(checkout({ code: `${server}\nconsole.log('started');` }));
    expect(out).toMatch(/Not attributed to this change:\n {2}existing: .* misses a message, in 1 run\n$/);
    expect(code).toBe(0);
  });

  it('fails for a new bug, and each report has the counts before the existing one', async () => {
    const change = checkout({ bugs: 'skips-second-for-c3 repeats-for-c1' });
    const reporters = ['junit', 'html', 'github'].flatMap((name) => ['--reporter', name]);
    const { code, out } = await gate(change, checkout(), reporters);
    const files = ['failures/junit.xml', 'failures/report.html', 'summary.md'];
    for (const report of [out, ...files.map((file) => readFileSync(join(change, file), 'utf8'))])
      expect(report).toMatch(/new: [^\n]*twice.*change: 9 of 9 runs[^\n]*base: 0 of 9 runs.*existing: [^\n]*misses/s);
    expect(code).toBe(1);
  });

  it('fails if it makes a known bug far worse', async () => {
    const known = [{ finding: { check: 'undelivered', at: 'connected-client' }, faults: 'any', reason: 'a ticket' }];
    const { code, out } = await gate(checkout({ code: server.replace('index === 1', 'index < 6'), keys: { known } }));
    expect(out).toMatch(/worse: .*\n +change: 9 of 9 runs, up to 6 messages; base: 9 of 9 runs, up to 1 message\n/);
    expect(code).toBe(1);
  });

  it('is inconclusive if the base lacks the target of a fault', async () => {
    const programs = { cache: { run: './server.mjs', files: { '/data/': '' }, env: { BUGS: '' } } };
    const keys = { faults: [{ at: '1ms', pause: 'cache', for: '1ms' }] };
    const { code, out } = await gate(checkout({ programs, keys }));
    expect(out).toMatch(/the base revision could not be tested .*cache/);
    expect(out).toMatch(/not compared: .*\n +failures\/\S+\.json/);
    expect(code).toBe(3);
  });

  it.each([
    ['without a finding', {}],
    ['if the script does not fit it', { mobile: { run: './client.mjs', role: 'client', after: ['server'] } }],
  ])('warns of a broken base, even %s', async (_, programs) => {
    const { code, out } = await gate(
      checkout({ bugs: '', programs }),
      checkout({ code: "throw new Error('not built');" }),
    );
    expect(out).toMatch(/the base delivers nothing.*not built/);
    expect(code).toBe(0);
  });

  it('is not blamed for a bug that the base halts too early to show', async () => {
    const later = server.replace("if (has('repeats-for-c1'))", 'isDeadlocked ||= index === 7; if (index === 5)');
    const keys = {
      workload: { broadcasts: 8, senders: ['c1'], every: '1s' },
      faults: [{ at: '1500ms', crash: 'server', restart: '100ms' }],
    };
    const sideWith = (bugs: string) => checkout({ code: later, bugs, keys });
    const { code, out } = await gate(sideWith(''), sideWith('hangs-after-restart'));
    expect(out).toMatch(/not compared: .*twice/);
    expect(code).toBe(3);
  });
});

describe('a change of a protocol', () => {
  it('gets the same entries from two shards as from two workers', async () => {
    const folder = temporaryFolder({ 'tutti.yaml': 'protocol: chat-server\nchaos: [power-loss]\n' });
    const search = ['explore', '--mutant', 'ack-before-sync', '--base', '.', '--seeds', '10', '--no-shrink'];
    const whole = await tutti(folder, [...search, '--workers', '2', '--json']);
    for (const shard of ['1/2', '2/2'])
      await tutti(folder, [...search, '--workers', '0', '--shard', shard, '--reporter', 'blob', '--out', 'shards']);
    const merged = await tutti(folder, ['merge', 'shards', '--json']);
    const { failures } = JSON.parse(whole.out);
    expect(failures[0].comparison).toMatchObject({ result: 'new', base: { hits: 0 } });
    expect(JSON.parse(merged.out).failures).toEqual(failures);
  });
});
