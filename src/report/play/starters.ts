/**
 * The default scenario of `tutti play` if only a protocol is given: a short conversation on slow links, without faults.
 */

import { defined } from '../../base/assert.ts';
import { readText } from '../../base/files/read.ts';
import { shippedScenarios } from '../../base/installation/shipped-scenarios.ts';
import { InputError } from '../../scenario/errors.ts';
import { registry } from '../../search/load/built-in-protocols.ts';
import { caseOfSeed } from '../../search/load/generated.ts';
import { chooseProtocol, type PreparedScenario, prepare } from '../../search/load/prepare.ts';
import { baseRunOf } from './base-run.ts';
import type { MenuEntry } from './scene.ts';

const healAtUs = 4_500_000;

/** @throws InputError */
export function prepareStarter(
  protocolSpecifier: string,
  set: readonly string[] = [],
  mutant?: string,
): PreparedScenario {
  const file = defined(shippedScenarios().get('conversation'), 'the scenario of tutti play');
  // The probe messages at the end of a run are sent simultaneously, so gossip would violate total order without any
  // fault. Claim only per-sender order, so that the run passes until the user injects a fault.
  const claims = protocolSpecifier === 'newsfeed' ? ['guarantees.order=per-sender'] : [];
  const prepared = prepare(
    { file, text: readText(file), set: [...claims, ...set], mutant },
    chooseProtocol(protocolSpecifier),
  );
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return prepared;
}

export function starterSetupOf(prepared: PreparedScenario): MenuEntry {
  const given = { ...caseOfSeed(prepared, prepared.scenario.seed), healAtUs };
  const summary = 'Can you break a guarantee? Select a node or a packet, inject a fault, and press Play.';
  return { name: prepared.code.name, summary, runs: [baseRunOf(prepared, given)] };
}

export function shippedSetups(set?: readonly string[]): readonly MenuEntry[] {
  const singles = Array.from(registry.keys(), (name) => starterSetupOf(prepareStarter(name, set)));
  const pair: MenuEntry = {
    name: 'newsfeed and raft-chat',
    summary: 'Both chats get the same faults. Select gw2, crash it, and press Play.',
    runs: singles.filter(({ name }) => name === 'newsfeed' || name === 'raft-chat').flatMap(({ runs }) => runs),
  };
  return [pair, ...singles];
}
