import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadFailure } from '../../../../src/api/index.ts';
import type { Failure } from '../../../../src/search/failures/failure.ts';
import { failureText } from '../../../../src/search/failures/file-text.ts';
import { asRegression } from '../../../../src/search/failures/regressions.ts';
import { failureWith, findingOf } from '../../../support/exploration-results.ts';
import { preparedOf } from '../../../support/failures.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

/** A failure file of the scenario, without a run. */
function project(text: string, set: readonly string[] = [], change = (failure: Failure) => failure) {
  const root = temporaryFolder({ 'package.json': '{}', 'a.js': '', 'tutti.yaml': text });
  const scenarioFile = join(root, 'tutti.yaml');
  const file = join(root, 'failure.json');
  const { data: scenario, mergeBase, folder } = preparedOf(scenarioFile, { set });
  const failure = failureWith(findingOf('lost'));
  const recorded = { ...failure, scenario, scenarioFile, mergeBase: mergeBase!, ...(folder && { folder }) };
  writeFileSync(file, failureText(change(recorded)));
  const loadWith = (edited: string) => {
    writeFileSync(scenarioFile, edited);
    return loadFailure(file);
  };
  return { file, scenarioFile, scenario, loadWith };
}

const web = (keys = '') => `workload: { broadcasts: 0 }\nprograms:\n  web: { run: a.js, ${keys} }\n`;

describe.each([
  ['a failure', undefined],
  ['a regression', asRegression],
])('%s', (_, change) => {
  it.each([
    ['takes added, changed and removed keys', [], 'env: { A: x, C: c }', { env: { A: 'x', C: 'c' } }],
    ['drops a removed mapping', [], '', {}],
    ['keeps --set beside an edit', ['B=s'], 'env: { A: x, B: b }', { env: { A: 'x', B: 's' } }],
    ['keeps --set against an edit', ['A=s'], 'env: { A: x }', { env: { A: 's' } }],
    ['keeps --set that had the value of the file', ['A=a'], 'env: { A: x }', { env: { A: 'a' } }],
    ['keeps --set in a removed mapping', ['C=s'], '', { env: { C: 's' } }],
  ])('%s', (_, variables, edited, expected) => {
    const set = variables.map((each) => `programs.web.env.${each}`);
    const { scenario } = project(web('env: { A: a, B: b }'), set, change).loadWith(web(edited));
    expect(scenario.programs).toEqual({ web: { run: 'a.js', ...expected } });
  });

  it('takes a new program, and drops a removed one with its --set values', () => {
    const both = `${web()}  db: { run: a.js }`;
    expect(project(web(), [], change).loadWith(both).scenario.programs).toHaveProperty('db');
    const { scenario, edits } = project(both, ['programs.db.env.A=s'], change).loadWith(web());
    expect([scenario.programs, edits?.applied]).toEqual([{ web: { run: 'a.js' } }, ['programs.db']]);
  });
});

it('keeps drawn settings, and applies the edit of a setting that shrinking has removed', () => {
  const { settings = {} } = preparedOf('test/fixtures/scenarios/resends.yaml').system;
  const [stated = '', drawn = ''] = Object.keys(settings).filter(
    (name) => settings[name]!.min < settings[name]!.default,
  );
  const usual = (name: string) => ({ [name]: settings[name]!.default });
  const least = (name: string) => ({ [name]: settings[name]!.min });
  const rooms = (values: object) => JSON.stringify({ protocol: 'rooms', settings: values });
  const shrunk = ({ scenario, schedule, violation, ...failure }: Failure): Failure => ({
    ...failure,
    schedule,
    violation,
    scenario: { ...scenario, settings: least(drawn) },
    found: { schedule, violation, scenario: { ...scenario, settings: { ...usual(stated), ...least(drawn) } } },
  });
  const { loadWith } = project(rooms(usual(stated)), [], shrunk);
  const { scenario, edits } = loadWith(rooms({ ...least(stated), ...usual(drawn) }));
  expect(scenario.settings).toEqual({ ...least(stated), ...least(drawn) });
  expect(edits).toMatchObject({ applied: [`settings.${stated}`], conflicts: [`settings.${drawn}`] });
});

it('ignores comments, and edits of the faults', () => {
  const { loadWith, scenario } = project(web());
  const loaded = loadWith(`# New.\n${web()}faults: [{ at: 1s, crash: web }]`);
  expect([loaded.scenario, loaded.edits]).toEqual([scenario, undefined]);
});

it.each(['programs: [', 'protocol: rooms', web('evn: {}'), `${web()}limits: { absence: x }`])(
  'uses the recorded scenario in place of %j',
  (edited) => {
    const { loadWith, scenario } = project(web());
    const loaded = loadWith(edited);
    expect([loaded.scenario, loaded.edits?.problem]).toEqual([scenario, expect.any(String)]);
  },
);

it.each([
  ['env: { PASSWORD: hunter2 }', 'env.PASSWORD=dummy'],
  ['args: [--password, hunter2]', 'args.1=dummy'],
])('stores no value of %j that --set has replaced', (keys, set) => {
  const { file, loadWith } = project(web(keys), [`programs.web.${set}`]);
  const loaded = loadWith(web(keys));
  expect(readFileSync(file, 'utf8') + failureText(loaded)).not.toContain('hunter2');
  expect(loaded.edits).toBeUndefined();
});

it('needs no scenario file', () => {
  const { file, scenarioFile, scenario } = project(web());
  rmSync(scenarioFile);
  expect(loadFailure(file).scenario).toEqual(scenario);
});
