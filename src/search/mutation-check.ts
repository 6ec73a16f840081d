/**
 * Mutation testing of the checker. Before the exploration, one mutant of each protocol runs in a scenario where it is
 * known to fail. If the checker does not catch this deliberate bug, it would miss others too.
 */
import { readFileSync } from 'node:fs';
import type { PreparedScenario, ScenarioInput } from '../harness/prepare.ts';
import { shippedScenarios } from '../installation/shipped-scenarios.ts';
import { type RunResult, violatedPropertiesOf } from '../run/index.ts';
import { errorAt } from '../scenario/errors.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { didYouMean } from '../values/wording.ts';
import type { MutationCheck } from './results.ts';

export interface ExploredScenario {
  readonly input: ScenarioInput;
  readonly prepared: PreparedScenario;
}

export interface PlannedMutationCheck {
  readonly mutationCheck: MutationCheck;
  /** Its scenario, and an explored one that has the protocol. Undefined if the mutation check cannot run. */
  readonly source: ExploredScenario | undefined;
  /** At least one of these properties must be violated. */
  readonly breaks: readonly string[];
  /** Set if the scenario does not exist. */
  readonly error?: ScenarioError;
}

/** One for each protocol: its first mutant with `failsIn`. */
export function planMutationChecks(explored: readonly ExploredScenario[]): readonly PlannedMutationCheck[] {
  const protocols = new Map(explored.map(({ prepared }) => [prepared.system.name, prepared]));
  return [...protocols.values()].map((prepared) => planMutationCheck(prepared, explored));
}

function planMutationCheck(prepared: PreparedScenario, explored: readonly ExploredScenario[]): PlannedMutationCheck {
  const { system: protocol, protocolSpecifier } = prepared;
  const mutants = Object.entries(protocol.mutants ?? {});
  const [name, mutant] = mutants.find(([, { failsIn }]) => failsIn !== undefined) ?? [];
  if (name === undefined || mutant?.failsIn === undefined) {
    const description = mutants.length === 0 ? 'it has no mutants' : 'none of its mutants has `failsIn`';
    const none = { protocol: protocol.name, mutant: null, scenario: null, seed: null, isCaught: false, description };
    return { mutationCheck: none, source: undefined, breaks: [] };
  }
  const { scenario, seed } = mutant.failsIn;
  const text = scenarioText(scenario, explored);
  const mutationCheck = { protocol: protocol.name, mutant: name, scenario, seed, isCaught: false };
  const { breaks } = mutant;
  if (text === undefined) {
    const description = `there is no scenario "${scenario}"${didYouMean(scenario, scenarioNames(explored))}`;
    const location = { file: protocolSpecifier ?? protocol.name, line: 0, column: 0 };
    const remedy = 'use a scenario that is explored now, or one that comes with tutti';
    const error = errorAt(location, `the mutation check "${name}" cannot be run: ${description}`, remedy);
    return { mutationCheck: { ...mutationCheck, description }, source: undefined, breaks, error };
  }
  const source = { input: { ...text, mutant: name }, prepared };
  return { mutationCheck: { ...mutationCheck, description: 'it was not run' }, source, breaks };
}

function scenarioNames(explored: readonly ExploredScenario[]): readonly string[] {
  return [...explored.map(({ prepared }) => prepared.scenario.name), ...shippedScenarios().keys()];
}

export function evaluateMutationCheck(
  { mutationCheck, breaks }: PlannedMutationCheck,
  result: RunResult,
): MutationCheck {
  const violated = [...new Set(violatedPropertiesOf(result))];
  const caughtBy = violated.find((property) => breaks.includes(property));
  if (caughtBy !== undefined) return { ...mutationCheck, isCaught: true, description: `caught by ${caughtBy}` };
  const found = violated.length === 0 ? `the run is ${result.verdict}` : `only ${violated.join(', ')} was violated`;
  return { ...mutationCheck, description: `${breaks.join(' or ')} should be violated, but ${found}` };
}

/** False for protocols without a mutation check. */
export function isMissed({ mutant, isCaught }: MutationCheck): boolean {
  return mutant !== null && !isCaught;
}

/** Looks among the explored scenarios, then among those that come with tutti. */
function scenarioText(
  name: string,
  explored: readonly ExploredScenario[],
): { readonly file: string; readonly text: string } | undefined {
  const exploredInput = explored.find(({ prepared }) => prepared.scenario.name === name)?.input;
  if (exploredInput !== undefined) return { file: exploredInput.file, text: exploredInput.text };
  const shipped = shippedScenarios().get(name);
  return shipped === undefined ? undefined : { file: `${name}.yaml`, text: readFileSync(shipped, 'utf8') };
}
