import type { Protocol } from '../../../src/contract/index.ts';
import { knownNamesOf, protocolSystem, type RunResult } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { run } from '../../support/run.ts';
import { optionsOf } from '../../support/run-options.ts';

/** Runs a scenario, told without its name, over some seeds. */
export function runSeeds(protocol: Protocol, scenario: string, seeds: number): readonly RunResult[] {
  const text = `name: contrast\nsummary: A contrast.\nprotocol: ${protocol.name}\n${scenario}`;
  const parsed = parseScenario(text, 'contrast.yaml', knownNamesOf([protocol]));
  if (!('scenario' in parsed)) throw new Error(parsed.errors.map(({ message }) => message).join('\n'));
  return Array.from({ length: seeds }, (_, index) =>
    run(optionsOf(protocolSystem(protocol), parsed.scenario, `${index + 1}`)),
  );
}

/** Verdicts, each once, sorted. */
export function verdicts(results: readonly RunResult[]): readonly string[] {
  return [...new Set(results.map(({ verdict }) => verdict))].sort();
}

/** `property/check` of all violations, each once, sorted. */
export function violatedRules(results: readonly RunResult[]): readonly string[] {
  const all = results.flatMap(({ findings }) => findings.map(({ property, check }) => `${property}/${check}`));
  return [...new Set(all)].sort();
}
