/** Laws of the checker, on random histories and on whole runs. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import type { HistoryEvent } from '../../src/checker/index.ts';
import { invariants } from '../../src/checker/invariants/index.ts';
import { isLivenessKind } from '../../src/contract/guarantees.ts';
import { completeGuarantees, type FindingKind, type StatedGuarantees } from '../../src/contract/index.ts';
import { type RunOptions, runCase } from '../../src/run/index.ts';
import { caseOfSeed } from '../../src/search/load/generated.ts';
import { Choices } from './oracle/choices.ts';
import { combinations, verdictOf, withAnomalies } from './oracle/messages/histories.ts';
import { System } from './oracle/messages/system.ts';
import { runs } from './runs.ts';

const choiceBytes = fc.uint8Array({ minLength: 300, maxLength: 600 });

/** Systems that fail in many ways: the first by what clients see, the others mostly by their invariants. */
const brokenSystems = [
  { protocol: 'newsfeed', mutant: undefined },
  { protocol: 'chat-server', mutant: 'ack-before-sync' },
  ...['resume-from-newest', 'short-page-is-end', 'old-link-delivers', 'failover-forgets', 'applies-repeats'].map(
    (mutant) => ({ protocol: 'raft-chat', mutant }),
  ),
];

const brokenRuns = fc.record({ system: fc.constantFrom(...brokenSystems), seed: fc.integer({ min: 1, max: 1_000 }) });

type BrokenRun = typeof brokenRuns extends fc.Arbitrary<infer Value> ? Value : never;

function runOf({ system: { protocol, mutant }, seed }: BrokenRun, guarantees = {}, extra: Partial<RunOptions> = {}) {
  const prepared = prepareScenario({ protocol, chaos: 'everything' }, {});
  const drawn = { ...caseOfSeed(prepared, String(seed)), guarantees: completeGuarantees(guarantees) };
  return runCase({ system: { ...prepared, mutant }, case: drawn, ...extra });
}

const resultOf = (...inputs: Parameters<typeof runOf>) => runOf(...inputs).result;

describe('findings and counts are the same with and without the compressed storage', () => {
  it('in any history', async () => {
    const law = fc.property(
      fc.constantFrom(...combinations),
      choiceBytes,
      fc.boolean(),
      (guarantees, bytes, isFinished) => {
        const choices = new Choices(bytes);
        const events = withAnomalies(new System(guarantees, choices).run(), choices, choices.below(5));
        const verdict = (isCompressed: boolean) => {
          const { sightings, ...others } = verdictOf(events, guarantees, { isFinished, isCompressed });
          return { ...others, sightings: sightings() };
        };
        expect(verdict(true)).toEqual(verdict(false));
      },
    );
    await fc.assert(law, { numRuns: runs(4_000, 600), seed: 1 });
  });

  it('in any run', async () => {
    const law = fc.property(brokenRuns, (run) => {
      expect(resultOf(run)).toEqual(resultOf(run, {}, { compressesDeliveries: false }));
    });
    await fc.assert(law, { numRuns: runs(12, 6), seed: 1 });
  });
});

interface Weakening {
  readonly guarantees: StatedGuarantees;
  /** The kinds of findings that it may exempt. */
  readonly kinds: readonly FindingKind[];
  /** The invariants that it may remove. */
  readonly checks: readonly string[];
}

const missing: readonly FindingKind[] = ['lost', 'not-delivered', 'send-failed'];
const durability = ['applied-before-durable', 'delivered-before-durable', 'acknowledged-before-durable'];
/** After a crash, replicas without persistence may have forgotten a part of the log. */
const ofLog = ['overwritten', 'restored-unapplied', 'membership-twice', 'membership-out-of-place'];

const weakenings: readonly Weakening[] = [
  { guarantees: { delivery: 'at-least-once' }, kinds: ['duplicated'], checks: ['twice-in-log'] },
  {
    guarantees: { delivery: 'at-most-once' },
    kinds: [...missing, 'unresolved', 'stuck'],
    checks: [...durability, ...ofLog],
  },
  { guarantees: { order: 'per-sender' }, kinds: ['out-of-order'], checks: [] },
  { guarantees: { order: 'none' }, kinds: ['out-of-order'], checks: [] },
  { guarantees: { to: 'subscribed' }, kinds: missing, checks: [] },
  { guarantees: { to: 'connected' }, kinds: [...missing, 'unresolved', 'stuck'], checks: [...durability, ...ofLog] },
  { guarantees: { persisted: false }, kinds: missing, checks: [...durability, ...ofLog] },
];

const atomicBroadcast = completeGuarantees({});

describe.each(weakenings)('$guarantees removes only the checks that it names', ({ guarantees, kinds, checks }) => {
  it('in any history, and counts what it exempts', async () => {
    const law = fc.property(choiceBytes, (bytes) => {
      const choices = new Choices(bytes);
      const events = withAnomalies(new System(atomicBroadcast, choices).run(), choices, 1);
      const strong = verdictOf(events, atomicBroadcast);
      const weak = verdictOf(events, completeGuarantees(guarantees));
      if (strong.findings.length === 0) expect(weak.findings).toEqual([]);
      for (const finding of strong.findings) {
        if (weak.findings.some(({ kind }) => kind === finding.kind)) continue;
        if (guarantees.order !== undefined && needsTotalOrder({ messageId: '', ...finding }, events)) continue;
        const mayBeHit = guarantees.order !== undefined && sentSinceFault(finding.nodes[0], events);
        expect(mayBeHit ? [...kinds, 'late'] : kinds).toContain(finding.kind);
        // Systems that may miss messages need neither outcomes nor a history to read.
        const isUnchecked =
          finding.kind === 'stuck' || finding.kind === 'unresolved' || events[finding.event]?.type === 'read';
        // A loss that a fault exempts only after the latency limit stays a finding.
        const isLate = weak.findings.some(
          ({ kind, affectedMessageIds }) => kind === 'late' && affectedMessageIds?.includes(finding.messageId!),
        );
        const counted = finding.kind === 'send-failed' ? 'lost' : finding.kind;
        if (!isUnchecked && !isLate) expect(weak.counts.exempted.map(({ kind }) => kind)).toContain(counted);
      }
    });
    await fc.assert(law, { numRuns: runs(1_000, 200), seed: 1 });
  });

  it('of the invariants of replicas', async () => {
    const isSafety = (check: string) =>
      invariants.some(({ checks: { [check]: found } }) => found && !found.isSymptom && !isLivenessKind(found.kind));
    const law = fc.property(brokenRuns, (run) => {
      const { result, details } = runOf(run);
      const planned = details.operations.flatMap(({ operation }) =>
        'message' in operation ? operation.message.id : [],
      );
      const broken = result.findings.find(({ check }) => isSafety(check));
      if (broken === undefined || checks.includes(broken.check)) return;
      // After the heal, the guarantees decide when probes are sent, so the runs may differ.
      if (broken.related !== undefined && !planned.includes(broken.related)) return;
      const { check, event, description } = broken;
      expect(resultOf(run, guarantees).findings).toContainEqual(expect.objectContaining({ check, event, description }));
    });
    await fc.assert(law, { numRuns: runs(8, 2), seed: 1 });
  });
});

/** Without a total order, the client's own message may be a local echo, which does not show that the fault is over. */
function sentSinceFault(node: number | undefined, events: readonly HistoryEvent[]): boolean {
  const faultSeq = events.findIndex(({ type }) => type === 'fault');
  return faultSeq >= 0 && events.slice(faultSeq).some((event) => event.type === 'sent' && event.node === node);
}

/**
 * Only a total order shows that a sender's own copy is no local echo, and that a client must get a message from before
 * its join or shortly before its leave. Client 4 is the one that joins and leaves.
 */
function needsTotalOrder(
  { messageId, nodes }: { messageId: string; nodes: readonly number[] },
  events: readonly HistoryEvent[],
): boolean {
  const sender = events.find((event) => event.type === 'sent' && event.message === messageId);
  const others = events.filter(
    (event) =>
      event.type === 'delivered' &&
      event.message === messageId &&
      event.node !== (sender?.type === 'sent' && sender.node),
  );
  return nodes[0] === 4 || others.length === 0 || (sender?.type === 'sent' && sender.node === nodes[0]);
}
