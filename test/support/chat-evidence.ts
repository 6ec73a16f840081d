/** Collects the evidence for a finding in a trace of `chat-trace.ts`. */
import { completeGuarantees } from '../../src/contract/index.ts';
import { explainFinding } from '../../src/explain/index.ts';
import type { Finding } from '../../src/judge/index.ts';
import type { Evidence, FailureReport } from '../../src/run/index.ts';
import type { Trace } from '../../src/run/trace.ts';
import { factsOf } from './block.ts';
import { c2, nodes, reader, start } from './chat-trace.ts';
import { reportedFacts, violationOf } from './results.ts';
import { entryWith, type PartialEntry } from './trace.ts';

export type Steps = readonly (PartialEntry | readonly PartialEntry[])[];

export const missed = { kind: 'not-delivered', messageId: 'c1-2', nodes: [c2] } as const;
export const lost = { kind: 'lost', property: 'persisted', messageId: 'c1-2', nodes: [reader] } as const;
export const stuck = { kind: 'stuck', property: 'liveness', check: 'cannot-receive', nodes: [c2] } as const;

/**
 * The steps follow `start`. Each entry is an event, 10 ms after the one before. The finding occurs in the last event.
 * A call to the disk has its index as its source line, and all other entries have line 1.
 */
export function reportOf(steps: Steps, given: Partial<Finding>, ofTrace: Partial<Trace> = {}): FailureReport {
  const entries = [start, ...steps].flat().map((entry, index) => {
    const source = { file: 'app.js', line: entry.diskArguments ? index : 1 };
    return entryWith({ event: index + 1, cause: index, atUs: index * 10_000, source, ...entry });
  });
  const { event, atUs } = entries.at(-1)!;
  const sources = { textOf: () => 'code\n'.repeat(entries.length) };
  const trace = {
    entries,
    nodes,
    firstEvent: 0,
    lastEvent: event,
    sendsBytes: true,
    printsStream: true,
    sources,
    ...ofTrace,
  };
  const key = { name: given.kind ?? 'exit' };
  const finding = { ...violationOf('all-or-nothing/undelivered', 'it fails'), key, event, atUs, ...given };
  const facts = { ...reportedFacts, guarantees: completeGuarantees({}), backlogs: [] };
  return explainFinding(trace, facts, { ...finding, faults: given.faults ?? [], test: null, waiver: null });
}

export function evidenceOf(...given: Parameters<typeof reportOf>): Evidence {
  return reportOf(...given).evidence!;
}

export function factsAfter(...given: Parameters<typeof reportOf>): string {
  return factsOf(evidenceOf(...given));
}
