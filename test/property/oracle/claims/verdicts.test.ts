/**
 * Compares the verdict of `tutti check` with the textbook's definitions, on complete and incomplete logs. No good history
 * fails, and only a lost message of a crashed client leaves one in doubt. A bad history passes only if the report lists
 * each of its violations as unchecked.
 */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { completeGuarantees, type Guarantees } from '../../../../src/contract/index.ts';
import type { CheckResult } from '../../../../src/run/logs/check.ts';
import { checkLogs } from '../../../support/history-shorthand.ts';
import { runs } from '../../runs.ts';
import { Choices } from '../choices.ts';
import { peers as nodes, type Step, violatedChecks } from './oracle.ts';

/** Histories are short and mostly correct, so that a violation that the checker finds rarely hides one that it misses. */
function historyOf(choices: Choices): readonly Step[] {
  const steps: Step[] = [];
  const inboxes = new Map(nodes.map((node) => [node, [] as string[]]));
  const deaf = choices.once(6) ? choices.pick(nodes) : undefined;
  const deliver = (node: string, inbox: string[]) => {
    const [message] = inbox.splice(choices.once(8) ? choices.below(inbox.length) : 0, 1);
    if (node !== deaf) steps.push({ event: 'delivered', node, message: message! });
  };
  for (let count = 2 + choices.below(10); count > 0; count--) {
    const [node, inbox] = choices.pick([...inboxes])!;
    if (inboxes.size > 2 && choices.once(12)) {
      inboxes.delete(node);
      steps.push({ event: 'stopped', node, message: '' });
    } else if (inbox.length > 0 && !choices.once(4)) deliver(node, inbox);
    else {
      const message = `m${steps.length}`;
      const receivers = choices.once(6) ? choices.pick([[], [node], nodes.filter(() => choices.once(2))])! : nodes;
      steps.push({ event: 'broadcast', node, message });
      for (const receiver of receivers) inboxes.get(receiver)?.push(message);
    }
  }
  for (const [node, inbox] of inboxes) while (inbox.length > 0) deliver(node, inbox);
  return steps;
}

function guaranteesOf(choices: Choices): Guarantees {
  const order = (['total', 'per-sender', 'causal', 'real-time'] as const).filter(() => choices.once(3));
  return completeGuarantees({ order, uniform: choices.once(2) });
}

const forms = ['complete', 'without joins', 'without broadcasts', 'one file for each node'] as const;

function filesOf(steps: readonly Step[], role: 'peer' | 'client', form: (typeof forms)[number]): readonly string[] {
  const declarations = [...(role === 'peer' ? ['peer'] : []), ...(form === 'complete' ? ['joined'] : [])];
  const logged = steps.filter(({ event }) => form !== 'without broadcasts' || event !== 'broadcast');
  const lines = [
    ...nodes.flatMap((node) => declarations.map((event) => `${node} ${event}`)),
    ...logged.map(({ node, event, message }) => `${node} ${event} ${message}`),
  ];
  if (form !== 'one file for each node') return [lines.join('\n')];
  return nodes.map((node) => lines.filter((line) => line.startsWith(node)).join('\n'));
}

const withoutSends = /anyone sent/;
const withoutReceivers = [/messages reach [a-d]\b/];
const withoutCauses = [withoutSends, /without an earlier one/];

/** The unchecked lines that can hide a violation of each check. */
const admissions: Readonly<Record<string, readonly RegExp[]>> = {
  validity: [withoutSends],
  undelivered: withoutReceivers,
  uniformity: withoutReceivers,
  'sender-order': withoutCauses,
  'causal-order': withoutCauses,
  'total-order': [/without an earlier one/],
  'real-time': [withoutSends, /real-time order/],
};

function isAdmitted(check: string, { skippedChecks }: CheckResult): boolean {
  return skippedChecks.some((line) => admissions[check]!.some((pattern) => pattern.test(line)));
}

function hasPartialMessageOfStopped(steps: readonly Step[]): boolean {
  const isStopped = (name: string) => steps.some(({ event, node }) => event === 'stopped' && node === name);
  const isComplete = (id: string) =>
    steps.filter(({ event, message }) => event === 'delivered' && message === id).length === nodes.length;
  return steps.some(({ event, node, message }) => event === 'broadcast' && isStopped(node) && !isComplete(message));
}

describe.each(['peer', 'client'] as const)('a log of %ss', (role) => {
  it.each(forms)('%s', (form) => {
    const verdicts = new Set<string>();
    for (let seed = 0; seed < runs(3_000, 300); seed++) {
      const choices = new Choices(createHash('shake128', { outputLength: 512 }).update(`${seed}`).digest());
      const guarantees = guaranteesOf(choices);
      const steps = historyOf(choices);
      const files = filesOf(steps, role, form);
      const lines = files.flatMap((file) => file.split('\n'));
      // No checker can know of a node that has no line.
      if (!nodes.every((node) => lines.some((line) => line.startsWith(node)))) continue;
      const violated = violatedChecks(steps, guarantees);
      const result = checkLogs(files, { guarantees, isComplete: form === 'complete' });
      const label = `order ${guarantees.order}, uniform ${guarantees.uniform}: ${lines.join('; ')}`;
      const hidden = violated.filter((check) => !isAdmitted(check, result));
      // tutti is stricter in one case: in a complete log, only a `fault` line excuses the lost message of a client.
      const isStricter = role === 'client' && form === 'complete' && steps.some(({ event }) => event === 'stopped');
      const alarms = result.findings.filter(({ check }) => !isStricter || check !== 'validity');
      // Without acknowledgements, the log does not show whether a crashed client's message had to survive.
      const mayBeLost = role === 'client' && hasPartialMessageOfStopped(steps);
      const doubts = result.questions.filter(({ kind }) => kind !== 'no-delivery' && !mayBeLost);
      if (violated.length === 0) expect([...alarms, ...doubts], label).toEqual([]);
      if (result.verdict === 'passed') expect(hidden, label).toEqual([]);
      verdicts.add(result.verdict);
    }
    expect([...verdicts]).toEqual(expect.arrayContaining(['passed', 'failed']));
  });
});
