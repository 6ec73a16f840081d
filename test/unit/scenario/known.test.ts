import { expect, it } from 'vitest';
import { parseScenario } from '../../../src/scenario/parse.ts';
import { names } from './known-names.ts';

const programs = 'programs: { api: { run: ./api.mjs }, client: { run: ./client.mjs, role: client } }';

it.each([
  ['{ check: lots }', 'unknown check "lots"'],
  ['{ check: threw, program: server }', 'unknown program "server"'],
  ['{ check: lost, at: fresh }', 'fresh-client'],
  ['a client misses a message', 'expected a mapping'],
])('rejects the known finding %s', (key, message) => {
  const text = `${programs}\nknown:\n  - { finding: ${key}, faults: any, reason: a ticket }`;
  expect(parseScenario(text, 'tutti.yaml', names)).toMatchObject({
    errors: [{ line: 3, message: expect.stringContaining(message) }],
  });
});
