import { expect, it } from 'vitest';
import { TraceRecorder } from '../../../src/run/trace.ts';
import { entryWith, type PartialEntry } from '../../support/trace.ts';

const bytes = new Uint8Array(2 ** 20);

it.each<PartialEntry>([
  { what: 'socket', name: 'write', detail: { connection: '1.1', bytes } },
  { what: 'send', detail: { kind: 'udp', bytes } },
  { what: 'disk', name: 'write', diskArguments: ['log', 0, bytes] },
  { what: 'output', detail: 'x'.repeat(bytes.length) },
  { what: 'observe', name: 'delivered', detail: ['general', 0, { id: 'c1-1', bytes }] },
])('a trace ends after a gigabyte in entries of the kind $what', (entry) => {
  const recorder = new TraceRecorder();
  for (let event = 1; event <= 2_000; event++) recorder.record(entryWith({ ...entry, event }));
  expect(recorder.lastEvent).toBeGreaterThan(500);
  expect(recorder.lastEvent).toBeLessThanOrEqual(1_025);
});
