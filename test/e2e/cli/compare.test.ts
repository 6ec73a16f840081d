import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Claim } from '../../../src/judge/claims.ts';
import { comparisonText, type ProtocolJson } from '../../../src/report/comparison.ts';
import { colorsAt } from '../../../src/report/format.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

async function compare(folder: string, words: string) {
  const { code, out } = await tuttiIn(folder, ['compare', '--json', '--workers', '0', ...words.split(' ')]);
  const protocols: readonly ProtocolJson[] = JSON.parse(out).protocols;
  const verdicts = (row: number, claim: Claim) => protocols[row]?.models.map(({ claims }) => claims[claim]?.verdict);
  return { code, protocols, verdicts };
}

function writePeer(folder: string, file: string, receive: string): void {
  const source = `import { defineProtocol } from 'tutti/contract';
    export default defineProtocol({ name: 'mine', peer: (host) => ({
      broadcast(message) { for (const peer of host.peers) host.send(peer, { kind: 'data', message }); },
      receive(from, { message }) { ${receive} },
    }) });`;
  writeFileSync(join(folder, file), source);
}

/** The server applies the first message twice, which ends each run. Only a later message misses a client. */
const appliesTwice = `
  const server = (clients) => (host) => {
    let position = 0;
    return { receive(_from, { message }) {
      if (position === 0) host.observe.applied('general', ++position, message);
      host.observe.applied('general', ++position, message);
      for (let id = position === 20 ? 3 : 2; id <= clients + 1; id++) host.send(id, { kind: 'data', position, message });
    } };
  };
  const client = (host) => ({
    receive: (_from, { position, message }) => host.observe.delivered('general', position, message),
    perform({ room, message }) {
      host.observe.broadcast(room, message.id);
      host.send(1, { kind: 'data', message });
      host.observe.outcome(room, message.id, 'acknowledged');
    },
  });
  export default { name: 'twice', observes: ['applied'], layout: ({ clients }) => [
    { name: 's1', role: 'replica', boot: server(clients) },
    ...Array.from({ length: clients }, (_, index) => ({ name: 'c' + (index + 1), role: 'client', boot: client })),
  ] };`;

describe('tutti compare', () => {
  it('measures each claim under each model, and each cross replays', async () => {
    const folder = temporaryFolder();
    writePeer(folder, 'mine.ts', 'host.deliver(message);');
    const { code, protocols, verdicts } = await compare(folder, './mine.ts eager-reliable');
    expect(code).toBe(0);
    expect(verdicts(0, 'reliable')).toEqual(['passed', 'failed', 'failed']);
    expect(verdicts(0, 'persisted')).toEqual(['untested', 'untested', 'failed']);
    expect(verdicts(1, 'reliable')).toEqual(['passed', 'passed', 'failed']);
    expect(verdicts(1, 'uniform')).toEqual(['passed', 'failed', 'failed']);
    expect(protocols.map(({ costs }) => costs?.packetsPerBroadcast)).toEqual([4, 20]);
    const replayed = await tuttiIn(folder, ['replay', protocols[0]?.models[1]?.claims.reliable?.file ?? '', '-v']);
    expect(replayed.out).toContain('reproduced');
    expect(replayed.out).toContain('at-least-once, any order');
  });

  it('repeats the runs without a claim whose violation has ended them', async () => {
    const folder = temporaryFolder({ 'twice.ts': appliesTwice });
    const { verdicts } = await compare(folder, './twice.ts --seeds 2');
    expect(verdicts(0, 'exactly-once')?.[0]).toBe('failed');
    expect(verdicts(0, 'reliable')?.[0]).toBe('failed');
  });

  it('gives no tick to a protocol that throws, or that delivers nothing', async () => {
    const folder = temporaryFolder();
    writePeer(folder, 'throws.ts', "throw new Error('oops');");
    writePeer(folder, 'silent.ts', '');
    const { code, protocols } = await compare(folder, './throws.ts ./silent.ts --seeds 3');
    expect(code).toBe(3);
    expect(protocols.map(({ protocol }) => protocol)).toEqual(['mine', 'mine_2']);
    expect(JSON.stringify(protocols)).not.toContain('"passed"');
    expect(protocols[0]?.models[0]?.otherFindings[0]?.reason).toContain('oops');
  });

  it('names the failures that a row never met, and gives a detector only to crash-stop', async () => {
    const { protocols, verdicts } = await compare(temporaryFolder(), 'chat-server chain-replication --seeds 24');
    expect(protocols.map(({ untestedFailures }) => untestedFailures)).toEqual([
      [{ nodes: ['chat1'], failure: 'permanent-crash', isReliable: false }],
      [{ nodes: ['master-1'], failure: 'crash', isReliable: true }],
    ]);
    expect(protocols[1]?.models.map(({ model }) => model.detector)).toEqual(['none', 'perfect', 'none']);
    expect(verdicts(1, 'uniform')).toEqual(['passed', 'passed', 'failed']);
  });

  it('marks each tick whose runs have spared a tier, and keeps the columns', async () => {
    const { protocols } = await compare(temporaryFolder(), 'channel-servers chain-replication zab --seeds 24');
    const sparedOf = (claim: Claim) => protocols.map(({ models }) => models.map(({ claims }) => claims[claim]?.spared));
    expect(sparedOf('real-time')).toEqual([
      [undefined, ['db', 'ring', 'web1', 'web2'], undefined],
      [undefined, ['master-1'], ['master-1']],
      [undefined, undefined, undefined],
    ]);
    const lines = comparisonText(protocols, 24, colorsAt(0)).split('\n');
    const cellsUnder = (claim: Claim) => {
      const heading = lines.findIndex((line) => line.includes(claim));
      return lines.slice(heading + 1, heading + 4).map((row) => row.slice(lines[heading]?.indexOf(claim)).slice(0, 6));
    };
    expect(cellsUnder('real-time')).toEqual(['✓ ✓*✓ ', '✓ ✓*✓*', '✓ ✓ ✓ ']);
    expect(cellsUnder('uniform')).toEqual(['✓ ✓*✓ ', '✓ ✓*✗ ', '✓ ✓ ✓ ']);
    expect(lines.join('\n')).toContain('channel-servers: a permanent crash of db, ring, web1 or web2');
    for (const length of [3, 23, 36, 60]) {
      const renamed = protocols.map((row) => ({ ...row, protocol: 'p'.repeat(length) }));
      const text = comparisonText(renamed, 24, colorsAt(0)).split('\n');
      expect(text.filter((line) => line.length > 80 && !line.includes('npx tutti'))).toEqual([]);
    }
  });

  it('refuses a --set that would replace the three models', async () => {
    const { code, err } = await tuttiIn(temporaryFolder(), ['compare', 'skeen', '--set', 'model={ links: fifo }']);
    expect([code, err]).toEqual([2, expect.stringContaining('chooses this key itself')]);
  });

  it('applies --set to each model, and gives no tick to a model whose failures did not happen', async () => {
    const set = '--set model.links=fifo --set model.faulty=1 --set topology.clients=7';
    const { protocols, verdicts } = await compare(temporaryFolder(), `skeen --seeds 1 ${set}`);
    expect(verdicts(0, 'per-sender')).toEqual(['passed', 'untested', 'untested']);
    expect(protocols[0]?.costs?.packetsPerBroadcast).toBe(18);
  });
});
