/** A search with a base fails a change only for its own bugs. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explore, loadFailure } from '../../src/api/index.ts';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const deliver = 'host.deliver(message);';
const twice = deliver + deliver;

/** A protocol that never retransmits. `count` is the number of packets that a peer has received. */
function checkout({ receive = deliver, kind = 'data', claim = '', keys = {} } = {}): string {
  const code = `export default defineProtocol({
    name: 'flood',
    model: { failures: 'crash-stop' },
    guarantees: { order: 'none', uniform: false, persisted: false, ${claim} },
    peer(host) {
      let count = 0;
      return {
        broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: '${kind}', message })),
        receive(_, { message }) { count++; ${receive} },
      };
    },
  });`;
  const scenario = { name: 'flood', protocol: './flood.ts', topology: { clients: 3 }, workload: { broadcasts: 4 } };
  return temporaryFolder({
    'flood.ts': `import { defineProtocol } from 'tutti/contract';\n${code}`,
    'tutti.yaml': JSON.stringify({ ...scenario, ...keys }),
  });
}

const search = (change: string, base: string) => explore(join(change, 'tutti.yaml'), { seeds: 3, base });

const gate = (change: string, base: string, options = ['--seeds', '1']) =>
  tutti(change, ['explore', '--workers', '0', '--no-shrink', '--base', base, ...options]);

const fileIn = (out: string) => /failures\/\S+\.json/.exec(out)?.[0] ?? 'no file';

describe('with an existing loss', () => {
  const keys = { network: { loss: '20%' } };

  it('passes a harmless change', async () => {
    const { verdict, findings } = await search(checkout({ keys }), checkout());
    expect(findings[0]).toMatchObject({ waiver: { by: 'base' }, comparison: { result: 'existing' } });
    expect(verdict).toBe('passed');
  });

  it('fails a change that delivers each message twice', async () => {
    const { verdict, findings } = await search(checkout({ keys, receive: twice }), checkout());
    expect(findings.find(({ kind }) => kind === 'duplicated')).toMatchObject({ comparison: { result: 'new' } });
    expect(verdict).toBe('failed');
  });
});

it("fails a new bug that needs an earlier test, and does not shrink it to that test's old bug", async () => {
  const tests = ['a', 'b', 'c'];
  const operations = tests.map((name, nth) => ({ in: name, at: '0s', client: `c${nth + 1}`, broadcast: 'general' }));
  const keys = { tests, operations, topology: { clients: 3, rooms: ['general'] }, workload: { broadcasts: 0 } };
  const old = `${deliver} if (message.id.startsWith('c1-')) ${deliver}`;
  const change = checkout({ keys, receive: `${old} if (message.id.startsWith('c3-') && count > 1) ${deliver}` });
  const base = checkout({ keys, receive: old });
  const { code, out } = await tutti(change, ['explore', '-w', '0', '--seeds', '1', '--base', base]);
  expect([code, loadFailure(join(change, fileIn(out))).violation.test]).toEqual([1, 'c']);
});

it('names a newly affected message if a worse finding shows that of the old bug', async () => {
  const keys = { workload: { senders: ['c1'], broadcasts: 12, every: '1s' } };
  const base = checkout({ keys, receive: `${deliver} if (message.id === 'c1-1') ${deliver}` });
  const { out } = await gate(checkout({ keys, receive: twice }), base);
  expect(out).toMatch(/worse: .*the base also fails for c1-1, but not for c1-2/s);
});

describe('a finding that does not recur', () => {
  const seeds = ['--seeds', '100'];

  async function inShards(change: string, base: string) {
    const options = [...seeds, '--reporter', 'blob', '--out', 'shards', '--shard'];
    const shards = [await gate(change, base, [...options, '1/2']), await gate(change, base, [...options, '2/2'])];
    expect(shards.map(({ code }) => code)).toEqual([0, 0]);
    expect(shards.map(({ out }) => out).join()).toContain('`tutti merge` decides');
    return tutti(change, ['merge', 'shards']);
  }

  it('passes, and is never printed as a failure, if any run of the base has shown it', async () => {
    const change = checkout({ kind: 'post', keys: { network: { loss: '0.2%' } } });
    const base = checkout();
    for (const { code, out } of [await gate(change, base, seeds), await inShards(change, base)]) {
      expect(out).toMatch(/^✓.*rare: /s);
      expect(out).not.toContain('may be older');
      expect(code).toBe(0);
    }
    expect(readdirSync(change, { recursive: true }).join()).not.toMatch(/failures.flood/);
  });

  it('fails otherwise, with its details and its file', async () => {
    const change = checkout({ keys: { network: { duplicate: '0.2%' } } });
    const base = checkout({ receive: `if (!this[message.id]) ${deliver} this[message.id] = true;` });
    for (const { code, out } of [await gate(change, base, seeds), await inShards(change, base)]) {
      expect(out).toMatch(/^#1 .*#1 +new, but may be older: [^\n]*twice/s);
      expect(existsSync(join(change, fileIn(out)))).toBe(true);
      expect(code).toBe(1);
    }
  });
});

it('reports a halt of the base as fixed, and the bug behind it as uncovered', async () => {
  const receive = `${deliver} if (count === 4) ${deliver}`;
  const change = checkout({ receive });
  const { code, out } = await gate(
    change,
    checkout({ receive: `if (count === 2) throw new Error('old'); ${receive}` }),
  );
  expect(out).toMatch(/fixed: the base halts in flood: .*old.*uncovered: [^\n]*twice/s);
  expect(code).toBe(0);
  expect((await tutti(change, ['replay', fileIn(out)])).code).toBe(1);
});

describe('a base that delivers nothing', () => {
  const broken = () => checkout({ receive: "throw new Error('typo');" });

  it('gives a warning', async () => {
    const { code, out } = await gate(checkout(), broken());
    expect(out).toMatch(/the base delivers nothing.*typo/s);
    expect(code).toBe(0);
  });

  it('waives no finding, so that `known` decides', async () => {
    expect((await search(broken(), broken())).verdict).toBe('failed');
    const { verdict, findings } = await search(checkout({ receive: twice }), broken());
    expect(verdict).toBe('failed');
    const known = findings.map(({ key }) => ({ finding: key, faults: 'any', reason: 'a ticket' }));
    expect((await search(checkout({ receive: twice, keys: { known } }), broken())).verdict).toBe('passed');
  });
});

it('is inconclusive, with a failure file, if --for ends a comparison', async () => {
  const change = checkout({ receive: twice, keys: { limits: { events: 1e9 } } });
  const base = checkout({
    receive: "for (let step = 0; step < 1e6; step++) count ^= step; host.send(_, { kind: 'data', message });",
  });
  const { code, out } = await gate(change, base, ['--for', '1s']);
  expect(out).toMatch(/raise --for.*not compared: [^\n]*twice/s);
  expect(existsSync(join(change, fileIn(out)))).toBe(true);
  expect(code).toBe(3);
});

it('begins its report with a weaker claim', async () => {
  const { code, out } = await gate(checkout({ receive: twice, claim: "delivery: 'at-least-once'" }), checkout());
  expect(out).toMatch(/^this change weakens the guarantees: exactly-once to at-least-once\n/);
  expect(code).toBe(0);
});
