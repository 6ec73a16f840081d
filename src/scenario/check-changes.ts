/** Validates the scripted edit, delete and kick operations, and the message names that edits and deletes refer to. */

import { errorAt, type ScenarioError } from './errors.ts';
import type { Source } from './stated.ts';
import type { PlannedOperation } from './types.ts';
import { didYouMean } from './values/wording.ts';

/**
 * A message's name is visible only within its own test. Operations that failed to parse are undefined in `operations`.
 */
export function checkChanges(
  operations: readonly (PlannedOperation | undefined)[],
  source: Source,
): readonly ScenarioError[] {
  const named = operations.flatMap((planned, index) => {
    const name = planned?.operation.kind === 'broadcast' ? planned.operation.name : undefined;
    return planned === undefined || name === undefined ? [] : { ...planned, name, index };
  });
  return operations.flatMap((planned, index) => {
    if (planned === undefined) return [];
    const { operation, node, atUs, test, phase = 1, trips = 0 } = planned;
    const error = (key: string, message: string, remedy: string) =>
      errorAt(source.locationOf(['operations', index, key]), message, remedy);
    const { kind } = operation;
    if (kind === 'kick' && operation.member === node)
      return error(kind, `${node} cannot kick itself`, 'name another member, or use leave');
    const name = kind !== 'command' && 'name' in operation ? operation.name : undefined;
    if (name === undefined) return [];
    const inTest = named.filter((each) => each.test === test);
    const message = inTest.find((each) => each.name === name);
    if (message === undefined) {
      const names = inTest.map((each) => each.name);
      return error(kind, `no broadcast has the name "${name}"${didYouMean(name, names)}`, 'add `name` to a broadcast');
    }
    if (kind === 'broadcast')
      return message.index === index ? [] : error('name', `two messages have the name "${name}"`, 'rename one');
    if (message.node !== node)
      return error('client', `only ${message.node} can change its message "${name}"`, `write client: ${message.node}`);
    const leads = [
      phase - (message.phase ?? 1),
      atUs - message.atUs,
      trips - (message.trips ?? 0),
      index - message.index,
    ];
    const isSentLater = (leads.find((lead) => lead !== 0) ?? 0) < 0;
    return isSentLater ? error('at', `the message "${name}" is not sent yet`, 'change it after its broadcast') : [];
  });
}
