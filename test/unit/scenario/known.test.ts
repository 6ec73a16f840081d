import { expect, it } from 'vitest';
import { parseScenario } from '../../../src/scenario/parse.ts';
import { names } from './known-names.ts';

const programs = 'programs: { api: { run: ./api.mjs }, client: { run: ./client.mjs, role: client } }';

const parse = (line: string) => parseScenario(`${programs}\nknown:\n  - { ${line}, reason: x }`, 'tutti.yaml', names);

it.each([
  ['finding: lost, after: no-fault', { name: 'lost' }, []],
  ['finding: lost, after: power-loss+network', { name: 'lost' }, ['network', 'power-loss']],
  ['finding: threw, program: api, status: 1, after: any', { name: 'threw', program: 'api', status: 1 }, 'any'],
])('reads the known finding %s', (line, key, faults) => {
  expect(parse(line)).toMatchObject({ scenario: { known: [{ key, faults, reason: 'x' }] } });
});

it.each([
  ['finding: lots, after: any', 'did you mean "lost"?'],
  ['finding: threw, program: server, after: any', 'unknown program "server"'],
  ['finding: lost, program: api, after: any', 'only the failure of a program'],
  ['finding: lost, after: no-faults', 'did you mean "no-fault"?'],
  ['finding: lost, after: network+clock', 'did you mean "clocks"?'],
  ['finding: lost, after: any+crashes', 'on each side of +'],
  ['finding: lost, after: [crashes]', 'joined by +'],
  ['finding: lost', 'after'],
  ['finding: lost, after: any, at: [client, apj]', 'unknown program "apj"; did you mean "api"?'],
  ['finding: lost, after: any, at: api', 'expected a list of programs or tiers'],
  ['finding: lost, after: any, at: []', 'at least one'],
  ['finding: lost, after: no-fault, at: [api]', 'after: no-fault'],
  ['finding: lost, after: any, served: some', 'only the finding "stuck"'],
  ['finding: stuck, after: any, served: sme', 'did you mean "some"?'],
])('rejects the known finding %s', (line, message) => {
  expect(parse(line)).toMatchObject({
    errors: [{ line: 3, message: expect.stringContaining(message) }],
  });
});
