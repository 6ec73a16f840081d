/** `explore --base` fails a change only for its own bugs. The base has one: c3 misses the second message. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { entriesIn, gate, checkout as protocolCheckout, twice } from '../../support/gate.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => readFileSync(`test/support/fixtures/programs/sabotage/${name}.mjs`, 'utf8');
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

const missed = 'not delivered without a fault';

describe('a change of programs', () => {
  it('passes with an old bug', async () => {
    const { code, statuses } = await gate(checkout({ code: `${server}\nconsole.log('started');` }), checkout());
    expect([code, statuses]).toEqual([0, { [missed]: 'old' }]);
  });

  it('fails for a new bug', async () => {
    const { code, statuses } = await gate(checkout({ bugs: 'skips-second-for-c3 repeats-for-c1' }), checkout());
    expect([code, statuses]).toEqual([1, { [missed]: 'old', 'duplicated without a fault': 'new' }]);
  });

  it('fails if the base lacks the target of a fault', async () => {
    const programs = { cache: { run: './server.mjs', files: { '/data/': '' }, env: { BUGS: '' } } };
    const keys = { faults: [{ at: '1ms', pause: 'cache', for: '1ms' }] };
    const change = checkout({ bugs: 'repeats-for-c1', programs, keys });
    expect(await gate(change, checkout())).toMatchObject({ code: 1, entries: [{ status: 'new' }] });
  });

  it('keeps --set from the base', async () => {
    const options = ['--seeds', '1', '--set', 'programs.server.env.BUGS=repeats-for-c1'];
    expect(await gate(checkout(), '.', options)).toMatchObject({ code: 1, entries: [{ status: 'new' }] });
  });
});

describe('a change of a protocol', () => {
  it('gets the same entries from two shards as from two workers', async () => {
    const folder = protocolCheckout({ receive: twice });
    const search = ['explore', '--base', protocolCheckout(), '--seeds', '4', '--no-shrink'];
    const whole = await tutti(folder, [...search, '--workers', '2', '--json']);
    for (const shard of ['1/2', '2/2'])
      await tutti(folder, [...search, '--workers', '0', '--shard', shard, '--out', 'shards']);
    const merged = await tutti(folder, ['merge', 'shards', '--json']);
    expect(entriesIn(whole.out)[0]?.status).toBe('new');
    expect(entriesIn(merged.out)).toEqual(entriesIn(whole.out));
  });
});
