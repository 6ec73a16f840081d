/**
 * Sabotage of the exit code: `explore` must not pass a broken service, alone or beside a second bug that is known.
 * The services are those of `test/support/fixtures/programs/sabotage`.
 */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { reportOf, scenarioOf } from './json-report.ts';
import { knownLineOf } from './results.ts';
import { temporaryFolder } from './temporary-folder.ts';

interface Sabotage {
  readonly bug: string;
  /** The key that must be reported. Without one, no run can show the bug, and the verdict must be `inconclusive`. */
  readonly finding?: string;
  /** The test that the bug needs, and its class of faults. Default: the plan's first run is enough. */
  readonly needs?: readonly [test: string, faultClass: string];
  readonly hasShortList?: true;
  /** The other clients cannot send probes. */
  readonly hasOneSender?: true;
  /** It runs in the commit set. The others run nightly. */
  readonly isInSample?: true;
}

export const sabotages: readonly Sabotage[] = [
  { bug: 'hangs-after-restart', finding: 'stuck', isInSample: true },
  { bug: 'deadlocks-on-large-message', finding: 'stuck', isInSample: true },
  { bug: 'ignores-write-errors', finding: 'lost', needs: ['write-fails', 'disk-errors'], isInSample: true },
  { bug: 'forgets-old-texts', hasShortList: true, isInSample: true },
  { bug: 'hangs-up-after-restart', finding: 'stuck' },
  { bug: 'rejects-after-restart', finding: 'stuck' },
  { bug: 'takes-only-short-texts-after-restart', finding: 'stuck' },
  { bug: 'deadlocks-on-large-message', finding: 'stuck', hasOneSender: true },
  { bug: 'never-acknowledges-after-restart', finding: 'stuck' },
  { bug: 'ignores-c2-after-restart', finding: 'stuck' },
  { bug: 'loses-a-wake-up', finding: 'late' },
  { bug: 'only-echoes', finding: 'stuck' },
  { bug: 'stops-saving-at-a-large-message', finding: 'lost' },
  { bug: 'drops-large-messages', finding: 'lost' },
  { bug: 'truncates-large-messages', finding: 'altered' },
  { bug: 'truncates-huge-messages', finding: 'altered', needs: ['huge-messages', 'crashes'] },
  { bug: 'stores-upper-case', finding: 'altered' },
  { bug: 'reverses-its-log', finding: 'out-of-order' },
  { bug: 'skips-one-in-catch-up', finding: 'not-delivered', needs: ['is-away-with-a-backlog', 'disconnects'] },
  { bug: 'exits-once', finding: 'threw' },
  { bug: 'dies-of-a-reset', finding: 'threw', needs: ['restarts', 'disconnects'] },
  { bug: 'has-no-history' },
];

const knownBug = 'repeats-after-restart';

function knownFor(bugs: readonly string[]) {
  return bugs.includes(knownBug) ? [knownLineOf({ name: 'duplicated' })] : [];
}

/** The exit code of `explore`, its errors, and the report of the scenario. */
export async function exploreSabotaged(
  bugs: readonly string[],
  sabotage: Partial<Sabotage> = {},
  known: readonly object[] = [],
) {
  const { needs, hasShortList, hasOneSender } = sabotage;
  const [test = 'single-messages', faultClass = 'crashes'] = needs ?? [];
  const scriptOf = (name: string) => resolve(`test/support/fixtures/programs/sabotage/${name}.mjs`);
  const chaos = [...new Set(['crashes', faultClass])];
  const client = { run: scriptOf('client'), role: 'client', after: ['server'] };
  const clients = hasOneSender
    ? { producer: client, reader: { ...client, count: 2, env: { ONLY_RECEIVES: '1' } } }
    : { client: { ...client, count: 3, env: hasShortList ? { SHORT_LIST: '1' } : {} } };
  const scenario = {
    programs: {
      server: { run: scriptOf('server'), restart: '1s', files: { '/data/': '' }, env: { BUGS: bugs.join(' ') } },
      ...clients,
    },
    topology: { rooms: ['general'] },
    heal: { within: '30s' },
    chaos,
    known,
  };
  const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) });
  const options = ['--test', test, '--workers', '0', '--no-shrink'];
  const report = await reportOf(folder, 'explore', 'tutti.yaml', ...options);
  return { code: report.exitCode, errors: report.errors, ...scenarioOf(report) };
}

export function testSabotages(chosen: readonly Sabotage[]): void {
  describe.each(chosen)('explore does not pass a service with the bug $bug', (sabotage) => {
    const { bug, finding } = sabotage;
    it.each([
      ['alone', [bug]],
      ['beside a known bug', [bug, knownBug]],
    ])('%s', async (_, bugs) => {
      const { code, errors, entries } = await exploreSabotaged(bugs, sabotage, knownFor(bugs));
      const reported = entries.filter(({ status }) => status === 'failed').map(({ key }) => key.name);
      expect({ code, reported, errors }).toEqual({
        code: finding === undefined ? 3 : 1,
        reported: finding === undefined ? [] : expect.arrayContaining([finding]),
        errors: [],
      });
    });
  });
}

/** The controls: without the bug under test, the same search passes. */
export function testControls(): void {
  it.each([
    ['no bug', [], []],
    ['only the known bug', [knownBug], ['duplicated after crashes', 'duplicated after disk-errors']],
  ])('explore passes a service with %s', async (_, bugs, waived) => {
    const { code, entries } = await exploreSabotaged(bugs, { needs: ['write-fails', 'disk-errors'] }, knownFor(bugs));
    const known = entries.filter(({ status }) => status === 'known');
    expect([code, known.map(({ name }) => name)]).toEqual([0, waived]);
  });
}
