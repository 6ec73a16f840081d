import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { diskLatencies, linkLatencies } from '../../../src/scenario/environment.ts';
import { parseScenario, scenarioSchema } from '../../../src/scenario/index.ts';
import { latencyPresetNames } from '../../../src/simulator/engine/latency.ts';
import { shippedFiles } from '../../support/shipped.ts';
import { contractViolations, understood, within, writtenOut } from './json-schema.ts';
import { head, names } from './known-names.ts';

const schema = writtenOut(scenarioSchema());
const shippedTexts = [...shippedFiles.values()].map((file) => [file, readFileSync(file, 'utf8')] as const);

function isValid(text: string): boolean {
  return contractViolations(schema, parse(text)).length === 0;
}

it('a scenario can name every latency that the simulator knows, and no other', () => {
  expect([...linkLatencies, ...diskLatencies].sort()).toEqual([...latencyPresetNames].sort());
});

describe('the JSON Schema of scenarios', () => {
  it('is up to date as it ships (UPDATE_TRANSCRIPTS=1 records it)', () => {
    const path = 'scenarios/scenario.schema.json';
    const generated = `${JSON.stringify(scenarioSchema(), undefined, 2)}\n`;
    if (process.env.UPDATE_TRANSCRIPTS === '1') writeFileSync(path, generated);
    expect(readFileSync(path, 'utf8')).toBe(generated);
  });

  it('is one to others, too, as it ships: takes every scenario, and refuses misspelt ones', () => {
    // Not by the rules of these tests, which see it with nothing shared. What is no schema throws.
    const shipped = z.fromJSONSchema(JSON.parse(readFileSync('scenarios/scenario.schema.json', 'utf8')));
    const issuesOf = (text: string) => shipped.safeParse(parse(text)).error?.issues ?? [];
    for (const [file, text] of shippedTexts) expect(issuesOf(text), file).toEqual([]);
    expect(issuesOf(`${head}network: { loss: 1% }\n`)).toEqual([]);
    for (const misspelt of ['lozz: 1%', 'network: { lozz: 1% }', 'faults: [ { every: 1s, crsh: q1 } ]']) {
      expect(issuesOf(`${head}${misspelt}\n`), misspelt).not.toEqual([]);
    }
  });

  it('uses no words but those that these tests understand', () => {
    const words = new Set(within(schema).flatMap((part) => Object.keys(part)));
    expect([...words].filter((word) => !understood.includes(word))).toEqual([]);
  });

  it('gives editors the form of a quantity, in the first alternative, because they report only that one', () => {
    const quantities = within(schema).filter(({ anyOf }) => anyOf?.some((each) => each.const === 0));
    const messages = new Set(quantities.map(({ anyOf }) => anyOf?.[0]?.errorMessage));
    expect(messages).not.toContain(undefined);
    expect([...messages]).toContainEqual(expect.stringMatching(/a duration.*1\.5s/));
  });

  it('describes every key', () => {
    const silent = within(schema).flatMap((part) =>
      Object.entries(part.properties ?? {}).flatMap(([key, value]) => (value.description === undefined ? [key] : [])),
    );
    expect(silent).toEqual([]);
  });

  it('writes every key in lower case, with hyphens between words', () => {
    const keys = within(schema).flatMap((part) => Object.keys(part.properties ?? {}));
    expect(keys).toContain('stop-grace');
    expect(keys.filter((key) => !/^([a-z][a-z0-9]*(-[a-z]+)*|p99\.9+)$/.test(key))).toEqual([]);
  });

  it('has defaults that are valid themselves', () => {
    const parts = within(schema).filter((part) => 'default' in part);
    expect(parts.length).toBeGreaterThan(20);
    expect(parts.flatMap((part) => contractViolations(part, part.default))).toEqual([]);
  });

  it('takes every scenario that ships', () => {
    expect(shippedTexts.length).toBeGreaterThan(10);
    for (const [file, text] of shippedTexts) expect(contractViolations(schema, parse(text)), file).toEqual([]);
  });

  it.each([
    'seed: 007',
    'topology: { replicas: 5, rooms: { a: , b: { members: [c1] }, c: { members: 3 } }, retention: 7 }',
    'network: { latency: { client-server: mobile }, loss: 1%, duplicate: { server-server: 200ppm } }',
    'network: { latency: { p50: 1ms, p90: 2ms, p99: 3ms, max: 4ms } }',
    'network: { straggle: 0%, straggle-delay: 1s..2s }',
    'workload: { every: 1ms..2.5ms, senders: [c1, c2], size: 0 }',
    'operations: [ { at: 1s, connect: c1 }, { at: 1s, node: q1, command: x, arguments: { a: true } } ]',
    'faults: [ { every: 1s, crash: [q1, q2] }, { at: 1s, partition: { from: q1, to: { leader: { shard: 1 } } } } ]',
    'at-least: { drop: 3, crash: { of: 50% } }',
    'expect: { violated: [persisted] }',
    'expect: stuck',
  ])('and the parser take %s', (text) => {
    expect(parseScenario(`${head}${text}\n`, 'x.yaml', names)).toHaveProperty('scenario');
    expect(isValid(`${head}${text}\n`)).toBe(true);
  });

  it.each([
    'lozz: 1%',
    'network: { lozz: 1% }',
    'network: { loss: 1 }',
    'network: { loss: 20 parsecs }',
    'network: { latency: zoo }',
    'topology: { replicas: 0 }',
    'topology: { shards: 1.5 }',
    'topology: { clients: -1 }',
    'topology: { rooms: { a: { members: [C1] } } }',
    'operations: [ { at: 1s, client: c1 } ]',
    'operations: [ { at: 1s, client: c1, join: general, leave: general } ]',
    'faults: [ { every: 1s, crsh: q1 } ]',
    'faults: [ { every: 1s, crash: q1, for: 1s } ]',
    'faults: [ { every: 1s, partition: { between: [q1] } } ]',
    'expect: pass',
    'expect: { violated: persisted }',
  ])('and the parser refuse %s', (text) => {
    expect(parseScenario(`${head}${text}\n`, 'x.yaml', names)).toHaveProperty('errors');
    expect(isValid(`${head}${text}\n`)).toBe(false);
  });
});
