/** Only `programs/`, `scenario/` and the loader ask whether a protocol or programs are running. */
import { describe, expect, it } from 'vitest';
import { sourcesIn } from '../support/architecture.ts';
import { questionsIn } from '../support/system-questions.ts';

const mayAsk = /^src\/(programs\/|scenario\/|search\/load\/prepare\.ts$)/;

/** Each allows one question. Before you add one, try a field of `SystemUnderTest` or `SimNodeSpec`. */
const exceptions: readonly (readonly [path: string, question: string, reason: string])[] = [
  ['simulator/control/nodes.ts', 'spec.program === undefined', 'boots a node: either a process, or a kernel'],
  [
    'simulator/flood-detector.ts',
    'node?.spec.program !== undefined',
    'lists the nodes that may have a kernel, for speed',
  ],
  ['checker/checker.ts', 'program !== undefined', "leaves a field without a value out of a finding's key"],
  ['report/model-text.ts', "protocol === 'programs'", 'words a report, which may come from shards without a system'],
  [
    'report/replay-summary.ts',
    "result.protocol === 'programs'",
    'suggests a command, from a result without its system',
  ],
  ['report/play/base-run.ts', 'scenario.programs === undefined', 'tells the user that `play` takes only a protocol'],
  ['cli/inspect.ts', 'scenario.programs === undefined', 'tells the user that only a program can be selected by name'],
  ['cli/machines/exec.ts', 'spec.program === undefined', 'names the kind of code in an error'],
  ['cli/compare-scenario.ts', 'hasPrograms', 'rejects a protocol for programs, before it loads a system'],
  ['cli/inputs.ts', 'hasPrograms', 'skips the scenarios to which `--protocol` cannot apply, before it loads them'],
  ['cli/init/workflow-needs.ts', 'hasPrograms', 'lists the packages that programs need, and loads no system'],
];

it('no other code asks for the kind of system, and each exception is needed', () => {
  const asked = sourcesIn('src')
    .filter(({ path }) => !mayAsk.test(path))
    .flatMap(questionsIn)
    .map(({ path, text }) => `${path}: ${text}`);
  expect(asked.sort()).toEqual(exceptions.map(([path, question]) => `src/${path}: ${question}`).sort());
});

describe('a question about the kind of system', () => {
  const countIn = (text: string) => questionsIn({ path: 'src/run/x.ts', text }).length;

  it.each([
    'scenario.programs !== undefined',
    'undefined === programs',
    'programs != null',
    'if (scenario.programs) f()',
    '!system?.scenario.programs',
    'programs ? 1 : 2',
    'scenario.programs && f()',
    'Boolean(programs)',
    'Array.isArray(scenario.programs)',
    "typeof programs === 'object'",
    'scenario.programs?.length > 0',
    'programs?.reduce(f) ?? 5',
    'if (scenario.protocol) f()',
    "'protocol' in scenario",
    "system.kind === 'programs'",
    'code.name !== programsProtocol',
    "switch (result.protocol) { case 'programs': }",
    'const isProgram = f()',
    'trace.runsPrograms',
    'class A { #hasPrograms }',
    'node.spec.program === undefined',
    '!spec.powerOn',
    'nodes.filter(({ spec: { program } }) => program !== undefined)',
    'function f() { const { role, program } = node.spec; return program ? 1 : 2 }',
    'function f() { const program = node?.spec.program; return !program }',
  ])('is seen in %s', (text) => {
    expect(countIn(text)).toBe(1);
  });

  it.each([
    'system.endsRunAt(check)',
    'for (const program of scenario.programs ?? []) f(program)',
    'scenario.programs?.some(f)',
    'clientName(1, scenario.programs)',
    'spec.program?.isReady',
    'key.program !== undefined',
    'options.protocol === undefined',
    "section === 'programs'",
    'isProtocolFile(name)',
  ])('is not seen in %s', (text) => {
    expect(countIn(text)).toBe(0);
  });
});
