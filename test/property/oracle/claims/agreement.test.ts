/** The checker names exactly the claims that a random history of peers violates, under each combination of claims. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { completeGuarantees, type Guarantees } from '../../../../src/contract/index.ts';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { runs } from '../../runs.ts';
import { Choices } from '../choices.ts';
import { peers, type Step, violatedChecks } from './oracle.ts';

const combinations = ([[], ['per-sender'], ['causal']] as const)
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

function* histories(guarantees: Guarantees, count: number) {
  for (let seed = 0; seed < count; seed++) {
    const hash = createHash('shake128', { outputLength: 1_024 }).update(JSON.stringify([guarantees, seed]));
    yield historyOf(new Choices(hash.digest()));
  }
}

const start = peers.flatMap((node) => ['peer', 'joined'].map((event) => ({ event, node })));

/** A peer acknowledges its own message when it delivers it. */
function withAcknowledgements(steps: readonly Step[]) {
  const isOwn = ({ node, message }: Step) => steps.find((step) => step.message === message)!.node === node;
  return steps.flatMap((step) =>
    step.event === 'delivered' && isOwn(step) ? [step, { ...step, event: 'acknowledged' }] : step,
  );
}

function asLists(steps: readonly Step[]): readonly object[] {
  return steps.map((step, index) => {
    if (step.event !== 'delivered') return step;
    const above = steps.slice(0, index).filter(({ event, node }) => event === 'delivered' && node === step.node);
    return { event: 'listed', node: step.node, keptAbove: above.length, messages: [step.message], fromStart: true };
  });
}

function checksOf(files: readonly (readonly object[])[], guarantees: Guarantees): readonly string[] {
  const recording = new Recording();
  for (const [index, lines] of files.entries())
    recording.read(
      `${index}.jsonl`,
      lines.map((line) => JSON.stringify(line)),
    );
  expect(recording.errors).toEqual([]);
  const { findings } = checkHistory(recording, { guarantees, isComplete: true });
  const causes = findings.filter(({ causedBy }) => causedBy === undefined);
  return [...new Set(causes.map(({ check }) => check))].sort();
}

const textOf = (steps: readonly Step[]) =>
  steps.map(({ node, event, message }) => `${node} ${event} ${message}`).join('; ');

describe.each(combinations)('order $order, uniform $uniform', (guarantees) => {
  it('in one log', () => {
    const seen = new Set<string>();
    for (const steps of histories(guarantees, runs(600, 120))) {
      const expected = violatedChecks(steps, guarantees);
      expect(checksOf([[...start, ...withAcknowledgements(steps)]], guarantees), textOf(steps)).toEqual(expected);
      for (const check of expected) seen.add(check);
    }
    // Validity and agreement are always claimed.
    expect(seen.size).toBe(2 + guarantees.order.length + Number(guarantees.uniform));
  });

  it('in lists, which may still fill any gap', () => {
    for (const steps of histories(guarantees, runs(200, 30)))
      expect(checksOf([[...start, ...asLists(steps)]], guarantees), textOf(steps)).toEqual(
        violatedChecks(steps, guarantees, false),
      );
  });

  it('in one log for each peer, for the orders that need no common clock', () => {
    const needsNoClock = (check: string) => check.endsWith('-order');
    for (const steps of histories(guarantees, runs(200, 30))) {
      const files = peers.map((peer) => [...start, ...withAcknowledgements(steps)].filter(({ node }) => node === peer));
      const found = checksOf(files, guarantees);
      expect(found).not.toContain('real-time');
      expect(found.filter(needsNoClock), textOf(steps)).toEqual(
        violatedChecks(steps, guarantees, false).filter(needsNoClock),
      );
    }
  });
});
