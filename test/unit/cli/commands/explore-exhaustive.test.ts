import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { InputError } from '../../../../src/api/inputs.ts';
import { type ExhaustiveRequest, exploreExhaustively } from '../../../../src/cli/commands/explore-exhaustive.ts';
import { replayFailure } from '../../../../src/cli/commands/replay.ts';
import { withForwardSlashes } from '../../../../src/files/folders.ts';
import { reportSchema } from '../../../../src/report/index.ts';
import { fakeTerminal } from '../../../support/fake-terminal.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const sound =
  'summary: One word.\nprotocol: chat-server\ntopology: { clients: 1, rooms: 1 }\nworkload: { broadcasts: 1 }\n';
const forgetful = `${sound}mutant: ack-before-sync\n`;

/** Searches in this thread, in a folder of its own with the file in it. */
async function exhausted(text: string, request: ExhaustiveRequest = {}, watch?: (progress: string) => void) {
  const folder = temporaryFolder({ 'a.yaml': text });
  const { terminal, printed, logged } = fakeTerminal(watch);
  const given = { exhaustive: true, deviations: '1', workers: '0', out: join(folder, 'out'), ...request };
  const code = await exploreExhaustively([join(folder, 'a.yaml')], given, terminal);
  return { code, folder, printed, logged };
}

describe('tutti explore --exhaustive', () => {
  it('exits with 0 if every run passes, and says how many there were', async () => {
    const { code, folder, printed, logged } = await exhausted(sound);
    expect([code, logged, readdirSync(folder)]).toEqual([0, [], ['a.yaml']]);
    expect(printed[0]).toMatch(/^✓ {2}passed {2}a {2}chat-server\n/);
    expect(printed[0]).toMatch(/searched {4}\d+ runs: 1 with no deviation, \d+ with 1 deviation\n/);
    expect(printed[0]).toContain('completed: at most 1 deviation, and everything passes');
  });

  it('exits with 1 for a failure, and writes a file that can be replayed', async () => {
    const { code, folder, printed } = await exhausted(forgetful);
    const [name = ''] = readdirSync(join(folder, 'out'));
    const file = join(folder, 'out', name);
    expect(code).toBe(1);
    expect(name).toMatch(/^a-chat-server\+ack-before-sync-lost-[0-9a-f]{6}-overwritten\.json$/);
    expect(printed[0]).toContain(`npx tutti replay ${withForwardSlashes(file)}`);
    expect(printed[0]).toContain('with no deviation everything passes');
    const { terminal, printed: replayed } = fakeTerminal();
    expect(await replayFailure(file, {}, terminal)).toBe(1);
    expect(replayed[0]).toMatch(/^✗ {2}failed {2}reproduced/);
  });

  it('exits with 0 for an expected failure, and with 3 if the expected failure is missing', async () => {
    const expecting = 'expect: { violated: [ordered, persisted] }\n';
    expect((await exhausted(`${forgetful}${expecting}`)).code).toBe(0);
    expect((await exhausted(`${sound}${expecting}`)).code).toBe(3);
  });

  it('prints one object that fits the schema of reports', async () => {
    for (const [text, failures] of [
      [sound, 0],
      [forgetful, 1],
    ] as const) {
      const { printed } = await exhausted(text, { json: true });
      expect(printed).toHaveLength(1);
      const report = reportSchema.parse(JSON.parse(printed[0] ?? ''));
      expect([report.failures?.length, report.runs.length]).toEqual([failures, failures]);
      expect(report.search).toMatchObject({ scenario: 'a', deviations: 1, isComplete: failures === 0 });
    }
  });

  it('exits with 3 if nothing is delivered', async () => {
    const { code, printed } = await exhausted(sound.replace('broadcasts: 1', 'broadcasts: 0'), { deviations: '0' });
    expect([code, printed[0]]).toEqual([3, expect.stringMatching(/^\? {2}inconclusive {2}a {2}chat-server\n/)]);
  });

  it('lists the parts of the scenario that it ignores', async () => {
    const { printed } = await exhausted(`${sound}faults: [{ every: 1s, crash: replica }]\n`, { deviations: '0' });
    expect(printed[0]).toContain('--exhaustive ignores these parts of the scenario: faults');
  });

  it('exits with 130 at an interrupt, and reports the results so far', async () => {
    let isAsked = false;
    const { code, printed } = await exhausted(sound, { deviations: '2' }, () => {
      if (!isAsked) process.emit('SIGINT');
      isAsked = true;
    });
    expect(code).toBe(130);
    expect(printed[0]).toContain('not completed (at most 2 deviations): interrupted');
    expect(process.listenerCount('SIGINT')).toBe(0);
  });

  it.each<[ExhaustiveRequest, string]>([
    [{ deviations: 'two' }, 'expected a number from 0 to 9, found "two"'],
    [{ workers: '-1' }, 'expected a number from 0 to 256, found "-1"'],
    [{ protocol: 'rooms', set: ['topology.replicas=2'] }, 'expected 1, 3, 5 or 7 replicas, found 2'],
  ])('refuses %o', async (request, message) => {
    const refused = exhausted(sound, request);
    await expect(refused).rejects.toThrow(InputError);
    await expect(refused).rejects.toThrow(message);
  });
});
