/**
 * Canaries: before the exploration, one mutant (a variant with a known bug) of each protocol runs in a scenario where
 * it is known to fail. If the checks do not catch this known bug, they would miss others too. A protocol is a system
 * under test that is written against tutti's own API.
 */
import { readFileSync } from 'node:fs';
import type { PreparedScenario } from '../loader/prepare.ts';
import { shippedScenarios } from '../loader/shipped-scenarios.ts';
import { type RunResult, violatedPropertiesOf } from '../run/index.ts';
import { errorAt } from '../scenario/errors.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { didYouMean } from '../scenario/wording.ts';
import type { SystemUnderTest } from '../simulator/index.ts';
import type { Canary } from './results.ts';
import type { SubjectSource } from './workers/tasks.ts';

/** A subject is what an exploration runs: a scenario, or a saved failure. */
type ScenarioSubjectSource = Extract<SubjectSource, { kind: 'scenario' }>;

export interface ExploredScenario {
  readonly source: ScenarioSubjectSource;
  readonly prepared: PreparedScenario;
}

/** `source` is the scenario as a worker loads it. Without it, the canary cannot run. */
export interface PlannedCanary {
  readonly canary: Canary;
  readonly source: ScenarioSubjectSource | undefined;
  /** At least one of these properties must be violated. */
  readonly breaks: readonly string[];
  /** Set if the scenario does not exist. */
  readonly error?: ScenarioError;
}

/** One for each protocol: its first mutant with a `canary`. */
export function planCanaries(explored: readonly ExploredScenario[]): readonly PlannedCanary[] {
  const protocols = new Map(explored.map(({ prepared, source }) => [prepared.protocol.name, { prepared, source }]));
  return [...protocols.values()].map(({ prepared, source }) => planCanary(prepared.protocol, source, explored));
}

function planCanary(
  protocol: SystemUnderTest,
  { protocolSpecifier }: ScenarioSubjectSource,
  explored: readonly ExploredScenario[],
): PlannedCanary {
  const mutants = Object.entries(protocol.mutants ?? {});
  const [name, mutant] = mutants.find(([, { canary }]) => canary !== undefined) ?? [];
  if (name === undefined || mutant?.canary === undefined) {
    const description = mutants.length === 0 ? 'it has no mutants' : 'none of its mutants has a `canary`';
    const none = { protocol: protocol.name, mutant: null, scenario: null, seed: null, isCaught: false, description };
    return { canary: none, source: undefined, breaks: [] };
  }
  const { scenario, seed } = mutant.canary;
  const text = scenarioText(scenario, explored);
  const canary = { protocol: protocol.name, mutant: name, scenario, seed, isCaught: false };
  const { breaks } = mutant;
  if (text === undefined) {
    const description = `there is no scenario "${scenario}"${didYouMean(scenario, scenarioNames(explored))}`;
    const location = { file: protocolSpecifier ?? protocol.name, line: 0, column: 0 };
    const remedy = 'use a scenario that is explored now, or one that comes with tutti';
    const error = errorAt(location, `the canary "${name}" cannot be run: ${description}`, remedy);
    return { canary: { ...canary, description }, source: undefined, breaks, error };
  }
  const source = { kind: 'scenario', input: { ...text, mutant: name }, protocolSpecifier } as const;
  return { canary: { ...canary, description: 'it was not run' }, source, breaks };
}

function scenarioNames(explored: readonly ExploredScenario[]): readonly string[] {
  return [...explored.map(({ prepared }) => prepared.scenario.name), ...shippedScenarios().keys()];
}

export function evaluateCanary({ canary, breaks }: PlannedCanary, result: RunResult): Canary {
  const violated = [...new Set(violatedPropertiesOf(result))];
  const caughtBy = violated.find((property) => breaks.includes(property));
  if (caughtBy !== undefined) return { ...canary, isCaught: true, description: `caught by ${caughtBy}` };
  const found = violated.length === 0 ? `the run is ${result.verdict}` : `only ${violated.join(', ')} was violated`;
  return { ...canary, description: `${breaks.join(' or ')} should be violated, but ${found}` };
}

/** False for protocols without a canary. */
export function isMissed({ mutant, isCaught }: Canary): boolean {
  return mutant !== null && !isCaught;
}

/** Looks among the explored scenarios, then among those that come with tutti. */
function scenarioText(
  name: string,
  explored: readonly ExploredScenario[],
): { readonly file: string; readonly text: string } | undefined {
  const exploredInput = explored.find(({ prepared }) => prepared.scenario.name === name)?.source.input;
  if (exploredInput !== undefined) return { file: exploredInput.file, text: exploredInput.text };
  const shipped = shippedScenarios().get(name);
  return shipped === undefined ? undefined : { file: `${name}.yaml`, text: readFileSync(shipped, 'utf8') };
}
