import { expect, it } from 'vitest';
import { transfersOf } from '../../../src/explain/trace/transfers.ts';
import { type Focus, type RunDetails, runCase, traceOf, withDescribingTrace } from '../../../src/run/index.ts';
import { TraceRecorder } from '../../../src/run/trace-recorder.ts';
import { forgetfulServer, inlineScenario } from '../../support/inline-scenario.ts';
import { statedOptions } from '../../support/run-options.ts';
import { entryWith, type PartialEntry } from '../../support/trace.ts';

const { code: system } = inlineScenario(forgetfulServer);

function focusAt(event: number, runEvents = event): Focus {
  return { event, runEvents, ids: [], rooms: [], nodes: [], isNamedIn: () => false };
}

const bytes = new Uint8Array(2 ** 20);

it.each<PartialEntry>([
  { what: 'socket', name: 'write', detail: { connection: '1.1', bytes } },
  { what: 'send', detail: { kind: 'udp', bytes } },
  { what: 'disk', name: 'write', diskArguments: ['log', 0, bytes] },
  { what: 'output', detail: 'x'.repeat(bytes.length) },
  { what: 'observe', name: 'delivered', detail: ['general', 0, { id: 'c1-1', bytes }] },
])('a trace ends after a gigabyte in entries of the kind $what', (entry) => {
  const recorder = new TraceRecorder({ cost: system.cost }, []);
  for (let event = 1; event <= 2_000; event++) recorder.record(entryWith({ ...entry, event }));
  expect(recorder.lastEvent).toBeGreaterThan(500);
  expect(recorder.lastEvent).toBeLessThanOrEqual(1_025);
});

function traceWith(focusEvent: number, entries: readonly PartialEntry[]) {
  const recorder = new TraceRecorder({ cost: system.cost }, [], focusAt(focusEvent));
  for (const entry of entries) recorder.record(entryWith(entry));
  return recorder.traceOf({ nodes: [], standbyNodes: [] });
}

const call = { what: 'socket', other: 2, detail: { connection: '1.1', bytes: Buffer.from('ten bytes.') } } as const;

it('a trace drops old payloads to reach its finding', () => {
  const write = { ...call, name: 'write', detail: { connection: '1.1', bytes } };
  const trace = traceWith(
    1_500,
    Array.from({ length: 3_000 }, (_, event) => ({ ...write, event })),
  );
  expect(trace.entries.length).toBeLessThan(520);
  expect(trace.entries[0]?.event).toBe(trace.firstEvent);
  expect(trace.entries.map(({ event }) => event)).toContain(1_500);
});

it('a late trace keeps earlier faults, and pairs the reads of an earlier connection with their writes', () => {
  const read = { ...call, name: 'read', node: 2, other: 1, detail: { connection: '1.1', length: 5 } };
  const write = { ...call, name: 'write' };
  const late = [write, read, read, read].map((entry) => ({ ...entry, event: 900_000 }));
  const { entries } = traceWith(900_000, [{ what: 'crash' }, { ...call, name: 'connect' }, write, read, ...late]);
  expect(entries[0]?.what).toBe('crash');
  expect(transfersOf(entries, new Map(), () => false)).toMatchObject([
    { isRequest: true, reads: [4, 5], readIndex: 5 },
  ]);
});

it('one repetition gives the events that a trace lacks', () => {
  const options = statedOptions(inlineScenario(forgetfulServer));
  const runAt = (event: number) => runCase({ ...options, keepsTrace: true, focuses: [focusAt(event)] }).details;
  const eventsIn = (details: RunDetails) => traceOf(details).entries.filter(({ what }) => what !== 'state').length;
  const late = runAt(900_000);
  expect(eventsIn(late)).toBeLessThan(eventsIn(runAt(0)));
  expect(eventsIn(withDescribingTrace(options, late, focusAt(100)))).toBe(eventsIn(runAt(0)));
});
