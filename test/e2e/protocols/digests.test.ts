import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { replay, simulate } from '../../../src/api/index.ts';
import { knownNamesOf } from '../../../src/run/index.ts';
import { catalogue } from '../../../src/scenario/fault-catalogue.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';

/**
 * A run depends only on code, scenario and schedule. The digests of every shipped scenario with its own seed, and
 * of every regression, are pinned here. They are the same on every machine and every Node version. A commit that
 * changes runs on purpose pins the new digests with `UPDATE_DIGESTS=1`, and gives the reason.
 */
const file = new URL('digests.json', import.meta.url);
const pinned = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
const isRecording = process.env.UPDATE_DIGESTS === '1';
const found: Record<string, unknown> = {};
/** Faults that happened in the scenario that the catalogue names. */
const shown = new Set<string>();

/** The faults of pages need a browser. See linux/examples.nightly.test.ts. */
const counted = catalogue.filter(({ isCounted, chaosClass }) => isCounted && chaosClass !== 'tabs');

const shipped = readdirSync('scenarios', { recursive: true, encoding: 'utf8' })
  .map((name) => `scenarios/${name.replaceAll('\\', '/')}`)
  .sort();

function check(name: string, value: unknown): void {
  found[name] = value;
  if (!isRecording) expect(value).toEqual(pinned[name]);
}

describe('the scenario', () => {
  for (const path of shipped.filter((name) => name.endsWith('.yaml'))) {
    const parsed = parseScenario(readFileSync(path, 'utf8'), path, knownNamesOf(registry.values()), {
      allowUnknownProtocol: true,
    });
    if ('errors' in parsed) throw new Error(parsed.errors.map(({ message }) => message).join('; '));
    const { scenario } = parsed;
    const faults = counted.filter((entry) => entry.scenario === scenario.name);
    if (scenario.large || (scenario.programs !== undefined && faults.length === 0)) continue;
    it(`${scenario.name} ends as it expects, with the pinned digest and the faults of the catalogue`, () => {
      const { digest, ...result } = simulate(path);
      expect(result).toMatchObject({ verdict: 'passed', unmet: [] });
      // What programs send also depends on Node and their packages. See programs/examples.nightly.test.ts.
      if (scenario.programs === undefined) check(scenario.name, digest);
      for (const fault of faults) {
        expect(result.faults.get(fault.name) ?? 0, fault.name).toBeGreaterThan(0);
        shown.add(fault.name);
      }
    });
  }
});

describe('the regression', () => {
  for (const path of shipped.filter((name) => /regressions\/.*\.json$/.test(name))) {
    it(`${basename(path)} passes, and runs as pinned`, () => {
      const { verdict, result } = replay(path);
      // Not pinned, so that recording new digests cannot approve a bug that has returned.
      expect(verdict).toBe('passed');
      check(`regressions/${basename(path)}`, result.digest);
    });
  }
});

afterAll(() => {
  if (isRecording) writeFileSync(file, `${JSON.stringify(found, undefined, 2)}\n`);
});

it.skipIf(isRecording)('pins nothing that is no longer shipped', () => {
  expect(Object.keys(pinned).sort()).toEqual(Object.keys(found).sort());
});

it('every counted fault of the catalogue happens in the scenario that it names', () => {
  expect([...shown].sort()).toEqual(counted.map(({ name }) => name).sort());
});
