import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { shippedScenarios } from '../../../src/base/installation/shipped-scenarios.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const head = `import { explore, loadProtocol, loadScenario, simulate } from 'tutti';
import type { Protocol } from 'tutti/contract';
import { scenarios } from 'tutti/fast-check';
declare const typed: Protocol<{ kind: 'data'; count: number } | { kind: 'ack' }>;
`;

const validCalls = [
  'simulate({ protocol: typed })',
  "simulate({ protocol: loadProtocol('./a.ts') })",
  'simulate({ workload: { broadcasts: 5 } }, { protocol: typed })',
  "explore([{ protocol: typed }, loadScenario('a.yaml'), 'b.yaml'])",
  ...[...shippedScenarios().values()].map((file) => `simulate(${JSON.stringify(parse(readFileSync(file, 'utf8')))})`),
];

const mistakes = [
  ["simulate({ protocol: 'raft-chat', topolgy: { clients: 3 } })", "'topolgy' does not exist"],
  ["simulate({ protocol: 'raft-chat', topology: { clients: 'many' } })", "not assignable to type 'number'"],
  ["simulate({ protocol: 'raft-chat', faults: [{ at: true, crash: 'leader' }] })", "type 'Duration"],
  [
    "simulate({ protocol: 'raft-chat', faults: [{ at: '1s', crsh: 'leader' }] })",
    "'crsh' does not exist in type 'ScenarioFault'",
  ],
  ["explore([{ protocol: 'raft-chat', network: { loss: '1 percent' } }])", '1 percent'],
  ["scenarios({ protocol: 'raft-chat', chaos: ['crashs'] })", 'crashes'],
] as const;

it('the compiler takes each shipped scenario as an object, and explains mistakes', () => {
  const files = {
    'valid.mts': head + validCalls.join('\n'),
    ...Object.fromEntries(mistakes.map(([call], index) => [`mistake${index}.mts`, head + call])),
  };
  const folder = temporaryFolder(files);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(resolve('.'), join(folder, 'node_modules/tutti'), 'junction');
  const words = ['--strict', '--noEmit', '--pretty', 'false', ...Object.keys(files)];
  const { stdout } = spawnSync(process.execPath, [resolve('node_modules/typescript/bin/tsc'), ...words], {
    cwd: folder,
    encoding: 'utf8',
  });
  const errors = stdout.split(/^(?=\S)/m);
  expect(errors).toEqual(mistakes.map(([, text]) => expect.stringContaining(text)));
});
