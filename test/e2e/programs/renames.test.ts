/** A failure file and a regression still find their bug after a program, its file or a function got another name. */

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure, replay, simulate } from '../../../src/api/index.ts';
import type { Failure } from '../../../src/search/failures/failure.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { asRegression } from '../../../src/search/failures/regressions.ts';
import { tutti } from '../../support/command.ts';
import { knownLineOf } from '../../support/results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const server = `
const fs = require('node:fs');
function recover() {
  if (process.env.BUG && fs.existsSync('lock')) throw new Error('locked');
  fs.writeFileSync('lock', '');
}
recover();
require('node:net').createServer().listen(80);`;

const scenario = `
programs:
  web: { run: ./old.cjs, count: 2, env: { BUG: '' } }
  db: { run: ./old.cjs, after: [web] }
workload: { broadcasts: 0 }
faults: [{ at: 1s, crash: web2, restart: 1s }]
`;

function scheduleOn(node: string, key: string): Failure['schedule'] {
  const fault = { verb: 'crash', target: node, nth: 1 };
  return {
    base: 'defaults',
    overrides: [
      { decision: { about: 'fault', fault, what: 'target' }, value: node },
      { decision: { about: 'clock', node, what: 'skew' }, value: 5 },
      { decision: { about: 'packet', from: 'db', to: node, kind: 'data', key, nth: 1, what: 'loss' }, value: 1 },
    ],
    faults: [{ fault, when: { after: `${node} receives data from ${node} #1`, delayUs: 0 } }],
  };
}

function project(change = (failure: Failure) => failure) {
  const folder = temporaryFolder({ 'package.json': '{}', 'old.cjs': server, 'tutti.yaml': scenario });
  const yaml = join(folder, 'tutti.yaml');
  const file = join(folder, 'failure.json');
  writeFileSync(file, failureText(change(simulate(yaml, { set: ['programs.web.env.BUG=1'] }).failure()!)));
  const edit = (from: string, to: string) => writeFileSync(yaml, readFileSync(yaml, 'utf8').replaceAll(from, to));
  const moveFile = (text = server) => {
    rmSync(join(folder, 'old.cjs'));
    writeFileSync(join(folder, 'new.cjs'), text);
    edit('old.cjs', 'new.cjs');
  };
  return { folder, yaml, file, edit, moveFile };
}

it('a failure follows its program and its entry file, and keeps its own settings', () => {
  const { file, edit, moveFile } = project();
  edit('web', 'edge');
  expect(replay(file).isReproduced).toBe(true);
  moveFile();
  expect(replay(file)).toMatchObject({
    hasRecordedFinding: true,
    violation: { key: { program: 'edge' }, file: 'new.cjs' },
  });
});

it('a regression follows one rename, and says what to do about two', () => {
  const { file, edit, moveFile } = project(asRegression);
  edit('web', 'edge');
  edit("BUG: ''", 'BUG: 1');
  moveFile();
  expect(replay(file).hasRecordedFinding).toBe(true);
  edit('db', 'store');
  expect(() => replay(file)).toThrow('replace the old name in this file');
});

it('the decisions and faults of a shrunk failure get the new names', () => {
  const { file, edit } = project((failure) => asRegression({ ...failure, schedule: scheduleOn('web2', '1.4') }));
  // The id of db changes from 1 to 3.
  edit('web', 'api');
  expect(loadFailure(file)).toMatchObject({ schedule: scheduleOn('api2', '3.4'), injectedRules: ['crash-api2'] });
});

it('a renamed function is no fix, even if its error is known', () => {
  const { file, edit, moveFile } = project();
  const finding = { ...loadFailure(file).violation.key, function: 'restore' };
  edit('workload:', `known: ${JSON.stringify([knownLineOf(finding)])}\nworkload:`);
  expect(loadFailure(file).scenario.known).toHaveLength(1);
  moveFile(server.replaceAll('recover', 'restore'));
  expect(replay(file)).toMatchObject({ verdict: 'failed', violation: { key: finding } });
});

it('`accept` writes the new names', async () => {
  // The command runs in the project, so the recorded paths must start there, and not at this checkout.
  const asIfRunInProject = (failure: Failure) => ({ ...failure, folder: '.', scenarioFile: 'tutti.yaml' });
  const { folder, yaml, file, edit, moveFile } = project(asIfRunInProject);
  edit('web', 'edge');
  edit("BUG: ''", 'BUG: 1');
  moveFile();
  const { code, err } = await tutti(folder, ['accept', file, '--reason', 'later']);
  expect(code, err).toBe(0);
  expect(readFileSync(yaml, 'utf8')).toMatch(/known:.*program: edge.*function: recover/s);
});

it('a regression does not fall back on its old settings if its scenario is renamed', () => {
  const { folder, yaml, file } = project(asRegression);
  const kept = join(folder, 'regressions/locked.json');
  mkdirSync(join(folder, 'regressions'));
  renameSync(file, kept);
  renameSync(yaml, join(folder, 'chat.yaml'));
  expect(() => replay(kept)).toThrow('`scenarioFile`');
});
