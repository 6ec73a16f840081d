/** Failures for tests, found by running a scenario until a seed fails. */

import { readFileSync } from 'node:fs';
import type { Protocol } from '../../src/contract/index.ts';
import { type Failure, failureOf } from '../../src/search/failures/failure.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';
import { caseOfSeed } from '../../src/search/load/generated.ts';
import {
  type ChosenProtocol,
  type PreparedScenario,
  prepare,
  type ScenarioInput,
} from '../../src/search/load/prepare.ts';
import { shippedFile } from './shipped.ts';

export interface PrepareOptions {
  readonly protocol?: string;
  readonly mutant?: string;
  readonly set?: readonly string[];
}

/** Two people use the chat server, and nothing fails. */
export const twoPeople = 'test/support/fixtures/scenarios/two-people.yaml';
/** The chat server loses power right after an acknowledgement. It passes, but not with `ackBeforeSync`. */
export const powerLoss = 'test/support/fixtures/scenarios/power-loss.yaml';
export const ackBeforeSync = { mutant: 'ack-before-sync' };
/** The same with `ackBeforeSync`, and expected to fail. */
export const forgets = 'test/support/fixtures/scenarios/forgets.yaml';
/** Rooms with the mutant `new-id-on-resend`: a message that is sent again is there twice. */
export const resends = 'test/support/fixtures/scenarios/resends.yaml';

/** A scenario with the protocol that tries it. Shipped ones are given by name, others by file. */
export function preparedOf(scenario: string, tried: PrepareOptions = {}): PreparedScenario {
  const file = scenario.endsWith('.yaml') ? scenario : shippedFile(scenario);
  return prepareText({ file, text: readFileSync(file, 'utf8') }, tried).prepared;
}

/** A scenario with the protocol that tries it, in text and ready to run. */
export function prepareText(
  scenario: { readonly file: string; readonly text: string },
  { protocol, mutant, set }: PrepareOptions = {},
): { readonly input: ScenarioInput; readonly prepared: PreparedScenario } {
  const chosen = protocol === undefined ? undefined : chosenOf(registry.get(protocol));
  const input = { ...scenario, mutant, set };
  const prepared = prepare(input, chosen);
  if ('errors' in prepared) throw new Error(prepared.errors[0]?.message);
  return { input, prepared };
}

const maxSeeds = 30;

/** The first failure from `firstSeed` on, with what it takes to run it again. */
export function failing(
  name: string,
  firstSeed: string,
  tried?: PrepareOptions,
): { prepared: PreparedScenario; failure: Failure } {
  const prepared = preparedOf(name, tried);
  for (let nth = 0; nth < maxSeeds; nth++) {
    const failure = failureOfSeed(prepared, String(Number(firstSeed) + nth));
    if (failure !== undefined) return { prepared, failure };
  }
  throw new Error(`${name} passes with ${maxSeeds} seeds from ${firstSeed}`);
}

export function protocolOfScenario({ chosen, scenario }: PreparedScenario): Protocol {
  return chosen?.protocol ?? registry.get(scenario.protocol)!;
}

/** The scenario's mutant as a protocol, so that a test can change it further. */
export function mutantAsProtocol(prepared: PreparedScenario): Protocol {
  const protocol = protocolOfScenario(prepared);
  const applied = protocol.mutants?.[prepared.mutant ?? '']?.apply(protocol);
  if (applied === undefined) throw new Error(`${protocol.name} has no mutant "${prepared.mutant}"`);
  return applied;
}

function chosenOf(protocol: Protocol | undefined): ChosenProtocol {
  if (protocol === undefined) throw new Error('there is no such protocol');
  return { protocolSpecifier: protocol.name, protocol, contractViolations: [] };
}

export function failureOfSeed(prepared: PreparedScenario, seed: string): Failure | undefined {
  return failureOf(prepared, caseOfSeed(prepared, seed));
}
