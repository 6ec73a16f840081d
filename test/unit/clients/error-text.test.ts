import { expect, it } from 'vitest';
import { errorTextOf } from '../../../src/clients/user/error-text.ts';

it.each<[string, unknown, string]>([
  ['an error with a cause', new Error('fetch failed', { cause: new Error('reset') }), 'fetch failed: reset'],
  ['an aggregate of errors', new AggregateError([new Error('connect ECONNREFUSED')]), 'connect ECONNREFUSED'],
  ['a plain object', { status: 503 }, '{"status":503}'],
  ['a string', 'no room', 'no room'],
])('describes %s', (_, reason, text) => {
  expect(errorTextOf(reason)).toBe(text);
});
