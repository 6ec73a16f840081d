import { expect, it } from 'vitest';
import { knownNamesOf } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';

function parse(...keys: string[]) {
  const text = ['protocol: raft-chat', 'guarantees:', ...keys.map((key) => `  ${key}`)].join('\n');
  return parseScenario(text, 'chat.yaml', knownNamesOf(registry.values()));
}

it.each([
  [
    '',
    {
      delivery: 'exactly-once',
      order: ['total', 'per-sender', 'causal', 'real-time'],
      uniform: true,
      to: 'members',
      persisted: true,
    },
  ],
  ['order: total', { order: ['total'] }],
  ['order: [real-time, causal]', { order: ['per-sender', 'causal', 'real-time'] }],
  ['order: none', { order: [] }],
  ['uniform: false', { uniform: false }],
  ['to: one', { order: [], persisted: true, history: 'none' }],
  ['history: 2s', { history: { ageUs: 2_000_000 } }],
  ['to: connected', { order: ['total', 'per-sender', 'causal', 'real-time'], persisted: false }],
  ['delivery: at-most-once', { persisted: false }],
])('completes the guarantees "%s"', (key, guarantees) => {
  expect(parse(key)).toMatchObject({ scenario: { guarantees } });
});

it.each([
  ['to: one', 'order: total', 'contradicts `to: one`'],
  ['to: one', 'order: per-sender', 'contradicts `to: one`'],
  ['to: one', 'history: 5', 'contradicts `to: one`'],
  ['to: connected', 'persisted: true', 'contradicts `to: connected`'],
  ['delivery: at-most-once', 'persisted: true', 'contradicts `delivery: at-most-once`'],
  ['to: one', 'delivery: at-least-one', 'at-least-once'],
  ['to: one', 'ordered: none', 'ordered'],
])('after "%s", reports "%s" with its line', (first, second, text) => {
  expect(parse(first, second)).toMatchObject({ errors: [{ line: 4, message: expect.stringContaining(text) }] });
});
