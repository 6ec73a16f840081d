/** Services as their users write them, with real frameworks. Each has a bug that the variable BUG turns on. */

import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { inRotation } from '../../support/rotation.ts';

const services = [
  ['express', 'off-by-one', 'lost'],
  ['fastify', 'forgets-streams', 'lost'],
  ['nest', 'extra-echo', 'duplicated'],
  ['postgres', 'no-adapter', 'not-delivered'],
  ['redis', 'extra-echo', 'duplicated'],
  ['socket.io', 'only-sender', 'not-delivered'],
  ['ws', 'late-to-others', 'out-of-order'],
] as const;

const fileOf = (service: string) => `test/support/fixtures/services/${service}/chat.yaml`;

it.each(inRotation(4, services))('a service with %s passes, and repeats its digest', (name) => {
  const { verdict, digest } = simulate(fileOf(name));
  expect({ verdict, digest }).toEqual({ verdict: 'passed', digest: simulate(fileOf(name)).digest });
});

it.each(inRotation(4, services))('a service with %s and the bug %s fails as %s', (name, bug, kind) => {
  const { findings } = simulate(fileOf(name), { set: [`programs.server.env={ BUG: ${bug} }`] });
  expect(findings.map(({ kind }) => kind)).toContain(kind);
});

it('every service is listed', () => {
  expect(services.map(([name]) => name)).toEqual(readdirSync('test/support/fixtures/services').sort());
});
