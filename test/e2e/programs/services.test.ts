import { expect, it } from 'vitest';
import { simulate } from '../../../src/index.ts';
import { services } from '../../support/services.ts';

it.each(services)('a service with %s keeps its guarantees, and runs the same again', (name, file) => {
  const first = simulate(file);
  expect(first).toMatchObject({ verdict: 'held', violations: [] });
  // Postgres takes seconds to start. services.slow.test.ts repeats it.
  if (name !== 'postgres') expect(simulate(file).digest).toBe(first.digest);
});
