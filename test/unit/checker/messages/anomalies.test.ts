/** A finding may be waived, so it must hide only its own consequences. */
import { expect, it } from 'vitest';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';

function kindsOf(events: readonly object[]) {
  const joins = ['c1', 'c2'].map((node) => ({ event: 'joined', node }));
  const lines = [{ event: 'options', complete: true }, ...joins, ...events].map((line) => JSON.stringify(line));
  const recording = new Recording();
  recording.read('log', lines);
  expect(recording.errors).toEqual([]);
  const { findings } = checkHistory(recording, {});
  return findings.map(({ kind }) => kind).sort();
}

const sent = (messages: string) =>
  [...messages].flatMap((message) =>
    ['broadcast', 'acknowledged', 'delivered'].map((event) => ({ event, node: 'c1', message })),
  );

const got = (messages: string) => [...messages].map((message) => ({ event: 'delivered', node: 'c2', message }));

it('reports the disorder of duplicated messages', () => {
  expect([...new Set(kindsOf([...sent('ab'), ...got('bbaa')]))]).toEqual(['duplicated', 'out-of-order']);
});

it('takes no miss for the consequence of a loss, since a log shows no cursor', () => {
  const crash = ['fault', 'recovered'].map((event) => ({ event, scope: 'crash', node: 'server' }));
  const read = { event: 'read', node: 'c1', messages: [...'bcd'] };
  expect(kindsOf([...sent('a'), ...got('a'), ...crash, ...sent('bcd'), ...got('cd'), read])).toEqual([
    'lost',
    'not-delivered',
  ]);
});
