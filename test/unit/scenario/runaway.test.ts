/** Inputs that grow without bound. Each ends with a sentence that names the cause. */

import { describe, expect, it } from 'vitest';
import { inputLimits } from '../../../src/base/limits.ts';
import { caseSchema } from '../../../src/scenario/case-data.ts';
import { formatError, parseScenario } from '../../../src/scenario/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { run } from '../../support/run.ts';
import { statedOptions } from '../../support/run-options.ts';
import { head, names } from './known-names.ts';

function errorsOf(text: string): readonly string[] {
  const result = parseScenario(`${head}${text}`, 'x.yaml', names);
  return 'errors' in result ? result.errors.map((error) => formatError(error).split('\n')[0]!) : [];
}

const lines = (count: number, line: (nth: number) => string) =>
  Array.from({ length: count }, (_, nth) => `${line(nth)}\n`).join('');

describe('a scenario file', () => {
  it('may have many anchors and aliases, but not without end', () => {
    const fault = (nth: number) => `  - &f${nth} { at: 1s, crash: server }\n  - *f${nth}`;
    expect(errorsOf(`faults:\n${lines(300, fault)}`)).toEqual([]);
    expect(errorsOf(`faults:\n${lines(3_000, fault)}`)).toEqual(['x.yaml:2005:5: the file has more than 1000 aliases']);
  });

  it('may use one anchor as often as it may have aliases', () => {
    const aliases = lines(inputLimits.yamlAliases, () => '  - *f');
    expect(errorsOf(`faults:\n  - &f { at: 1s, crash: server }\n${aliases}`)).toEqual([]);
  });

  it('cannot have aliases that expand exponentially, or to a great depth', () => {
    const wide = lines(30, (nth) => `a${nth + 1}: &a${nth + 1} [${Array(9).fill(`*a${nth}`)}]`);
    expect(errorsOf(`a0: &a0 [x]\n${wide}`)).toEqual(['x.yaml:9:18: the aliases expand to more than 500000 values']);
    const deep = lines(200, (nth) => `a${nth + 1}: &a${nth + 1} [*a${nth}]`);
    expect(errorsOf(`a0: &a0 [x]\n${deep}`)).toEqual(['x.yaml:104:14: more than 100 lists or mappings are nested']);
  });

  it('has a limited depth', () => {
    const nested = (depth: number) => `mutant: ${'['.repeat(depth - 1)}x${']'.repeat(depth - 1)}`;
    expect(errorsOf(nested(inputLimits.yamlDepth))).toEqual(['x.yaml:3:9: expected text, found a list']);
    expect(errorsOf(nested(inputLimits.yamlDepth + 1))).toEqual([
      'x.yaml:3:108: more than 100 lists or mappings are nested',
    ]);
  });

  it('may end its lines with carriage returns', () => {
    expect(errorsOf('# a comment\rtopology:\r  clients: x\r')).toEqual([
      'x.yaml:5:12: expected a whole number, found "x"',
    ]);
  });

  it.each([
    [
      `topology:\n  members: none\n  rooms:\n${lines(10_001, (nth) => `    - r${nth}`)}`,
      '6:5: 10001 rooms; the limit is 10000',
    ],
    [
      'workload: { broadcasts: 10000000 }\noperations: [{ at: 1s, client: c1, broadcast: general }]',
      '4:14: the workload and the operations have more than 10000000 messages',
    ],
    ['workload: { broadcasts: 1001, size: 8MB }', '3:37: all messages together are larger than the limit of 8 GB'],
    [
      'operations: [{ at: 1s, client: c1, broadcast: general, count: 1001, size: 8MB }]',
      '3:14: all messages together are larger than the limit of 8 GB',
    ],
    [
      'network: { regions: { a: { nodes: [c1..c999999999] } } }',
      '3:21: the regions name 999999999 nodes; the limit is 2000000',
    ],
  ])('has limits on its sums (%#)', (text, error) => {
    expect(errorsOf(text)).toEqual([`x.yaml:${error}`]);
  });

  it.each(['workload: { broadcasts: 10000000 }', 'workload: { broadcasts: 1000, size: 8MB }'])(
    'may have %s',
    (text) => {
      expect(errorsOf(text)).toEqual([]);
    },
  );

  const client = (name: string, keys: string) => `  ${name}: { run: ./c.mjs, role: client, ${keys} }`;

  it.each([
    [client('a', 'users: 1000000, devices: 10'), '2:3: expected at most 1000000 devices of all users together'],
    [
      lines(2, (nth) => client(`a${nth}x`, 'users: 600000')),
      '3:3: expected at most 1000000 devices of all users together',
    ],
    [
      lines(11, (nth) => client(`a${nth + 10}x`, 'count: 100')),
      '12:3: the programs have more than 1000 instances together',
    ],
    [
      `${client('a', 'users: 1000')}\nworkload:\n  senders: [${Array(1_001).fill('a')}]`,
      '4:12: the list stands for 1001000 senders; the limit is 1000000',
    ],
  ])('has limits on all its programs together (%#)', (programs, error) => {
    const result = parseScenario(`programs:\n${programs}`, 'x.yaml', names);
    expect('errors' in result && result.errors.map(formatError)).toEqual([
      expect.stringContaining(`x.yaml:${error}\n  `),
    ]);
  });

  it('counts thousands of unknown settings', () => {
    expect(errorsOf(`settings:\n${lines(3_000, (nth) => `  x${nth}: 1`)}`).at(-1)).toMatch(/: and 2980 more$/);
  });

  it('has a limited length', () => {
    expect(errorsOf(`settings:\n${lines(100_000, (nth) => `  x${nth}: 1`)}`)).toEqual([
      expect.stringMatching(/^x.yaml:1:1: the file has \d+ characters; the limit is 500000$/),
    ]);
  });

  it('is quoted in part if a name is long', () => {
    const [error = ''] = errorsOf(`faults: [{ at: 1s, crash: server, "${'x'.repeat(100_000)}": 1 }]`);
    expect(error).toContain('unknown key "xxx');
    expect(error.length).toBeLessThan(600);
  });

  it('cannot have more members than fit into memory', () => {
    expect(errorsOf('topology: { clients: 1000000, rooms: 10000, members: 1000000 }')).toEqual([
      'x.yaml:3:38: 10000000000 memberships in all rooms; the limit is 10000000',
    ]);
  });
});

it('a fault cannot happen every microsecond', () => {
  const options = inlineScenario('protocol: chat-server, faults: [{ every: 1us, crash: client, restart: 1ms }]');
  expect(() => run(statedOptions(options))).toThrow(
    /^this fault would happen \d+ times in .*s; the limit is 100000\. Write a longer time after `every`$/,
  );
});

it('all faults together have a limit', () => {
  const faults = Array(20).fill('{ every: 1ms, crash: client, restart: 1ms }');
  const options = inlineScenario(`protocol: chat-server, workload: { broadcasts: 90, every: 1s }, faults: [${faults}]`);
  expect(() => run(statedOptions(options))).toThrow(/^this fault and those above it .* the limit is 1000000\./);
});

it.each([
  [{ workload: { broadcasts: 100_000, size: '16MB' } }, /larger than the limit of 8 GB/],
  [
    { topology: { clients: 1_000_000, rooms: Array.from({ length: 11 }, (_, nth) => ({ name: `r${nth}` })) } },
    /^11000000 memberships/,
  ],
])('the case of a failure file has the limits of a scenario (%#)', (data, message) => {
  expect(caseSchema.safeParse(data).error?.issues).toMatchObject([{ message: expect.stringMatching(message) }]);
});
