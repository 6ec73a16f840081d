/** Random histories of peers, and the checker's verdict on them as logs. */
import { expect } from 'vitest';
import { completeGuarantees, type Guarantees } from '../../../../src/contract/index.ts';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { causesOf } from '../../../support/results.ts';
import { runs } from '../../runs.ts';
import { type Choices, choicesOf } from '../choices.ts';
import { peers, type Step } from './oracle.ts';

export const combinations = ([[], ['per-sender'], ['causal']] as const)
  .flatMap((order) => [order, [...order, 'total'] as const])
  .flatMap((order) => [order, [...order, 'real-time'] as const])
  .flatMap((order) => [true, false].map((uniform) => completeGuarantees({ order, uniform })));

/** Peers that send to all, over links that sometimes lose and reorder. */
function historyOf(choices: Choices): readonly Step[] {
  const steps: Step[] = [];
  const inboxes = new Map(peers.map((node) => [node, [] as string[]]));
  const disorder = 1 + choices.below(8);
  const deliver = (node: string, inbox: string[]) => {
    const [message] = inbox.splice(choices.once(disorder) ? choices.below(inbox.length) : 0, 1);
    steps.push({ event: 'delivered', node, message: message! });
  };
  for (let count = 5 + choices.below(30); count > 0; count--) {
    const [node, inbox] = choices.pick([...inboxes])!;
    if (inboxes.size > 2 && choices.once(10)) {
      inboxes.delete(node);
      steps.push({ event: 'stopped', node, message: '' });
    } else if (inbox.length > 0 && !choices.once(5)) deliver(node, inbox);
    else {
      const message = `m${steps.length}`;
      const isLossy = choices.once(4);
      steps.push({ event: 'broadcast', node, message });
      for (const each of inboxes.values()) if (!isLossy || choices.once(3)) each.push(message);
    }
  }
  for (const [node, inbox] of inboxes) while (inbox.length > 0) deliver(node, inbox);
  return steps;
}

export function* histories(guarantees: Guarantees, count = runs(600, 120)) {
  for (let seed = 0; seed < count; seed++) yield historyOf(choicesOf([guarantees, seed]));
}

export const start = peers.flatMap((node) => ['peer', 'joined'].map((event) => ({ event, node })));

/** A peer acknowledges its own message when it delivers it. */
function withAcknowledgements(steps: readonly Step[]) {
  const isOwn = ({ node, message }: Step) => steps.find((step) => step.message === message)!.node === node;
  return steps.flatMap((step) =>
    step.event === 'delivered' && isOwn(step) ? [step, { ...step, event: 'acknowledged' }] : step,
  );
}

export function oneLogOf(steps: readonly Step[]) {
  return [...start, ...withAcknowledgements(steps)];
}

export function verdictOf(files: readonly (readonly object[])[], guarantees: Guarantees) {
  const recording = new Recording();
  for (const [index, lines] of files.entries())
    recording.read(
      `${index}.jsonl`,
      lines.map((line) => JSON.stringify(line)),
    );
  expect(recording.errors).toEqual([]);
  const { findings, counts } = checkHistory(recording, { guarantees, isComplete: true });
  return { findings: causesOf(findings), counts };
}
