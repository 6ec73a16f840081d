import { readFileSync } from 'node:fs';
import { knownNamesOf, protocolSystem, type RunOptions } from '../../src/run/index.ts';
import { caseOf, parseScenario } from '../../src/scenario/index.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';

/** A shipped scenario with its own protocol and seed 1, changed as `--set` would. */
export function optionsOf(file: string, set: readonly string[]): RunOptions {
  const parsed = parseScenario(readFileSync(file, 'utf8'), file, knownNamesOf(registry.values()), { set });
  if ('errors' in parsed) throw new Error(parsed.errors.map(({ message }) => message).join('\n'));
  const { scenario } = parsed;
  const protocol = registry.get(scenario.protocol);
  if (protocol === undefined) throw new Error(`no protocol ${scenario.protocol}`);
  return { system: { code: protocolSystem(protocol), scenario }, case: caseOf(scenario, '1') };
}
