import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { shippedScenarios } from '../../../src/base/installation/shipped-scenarios.ts';
import { runCommandLine } from '../../../src/cli/commands.ts';
import { findScenarioFiles, orOwnScenarios, planScenarios, prepareSeed } from '../../../src/cli/inputs.ts';
import { nameOfScenario } from '../../../src/scenario/parse.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function enterFolder(files: Readonly<Record<string, string>>): void {
  const before = process.cwd();
  process.chdir(temporaryFolder(files));
  // This runs before the removal of the folder, which Windows refuses for a working directory.
  onTestFinished(() => process.chdir(before));
}

describe('the name of a scenario', () => {
  it('is the name of its file, for each one that comes with tutti', () => {
    const { files } = findScenarioFiles(['scenarios']);
    const names = files.map((file) => nameOfScenario(readFileSync(file, 'utf8'), file));
    expect(names.toSorted()).toEqual([...shippedScenarios().keys()].toSorted());
  });

  it('runs a large scenario from any folder', () => {
    enterFolder({ 'tutti.yaml': '{ broken' });
    expect(planScenarios(['raft-100k'], {}).scenarios[0]?.prepared.scenario.name).toBe('raft-100k');
  });

  it.each([
    [{ steady: '', 'scenarios/steady.yaml': '' }, 'steady'],
    [{ 'steady/a.yaml': '' }, 'steady/a.yaml'],
    [{ 'scenarios/deep/steady.yaml': '' }, 'scenarios/deep/steady.yaml'],
    [{ 'tutti.yaml': 'name: steady' }, 'tutti.yaml'],
  ])('means a local file first: %j', (files, expected) => {
    enterFolder(files);
    expect(findScenarioFiles(['steady']).files).toEqual([join(expected)]);
  });

  it('takes a mutant and a seed', () => {
    const { prepared, seed } = prepareSeed('chat-server+ack-before-sync:7', {});
    expect([prepared.scenario.name, prepared.mutant, seed]).toEqual(['chat-server', 'ack-before-sync', '7']);
  });

  it.each([
    ['newsfed', 'did you mean newsfeed?'],
    ['twice', `give one file: tutti.yaml, ${join('scenarios', 'twice.yaml')}`],
  ])('%s is an error: %s', (name, remedy) => {
    enterFolder({ 'tutti.yaml': 'name: twice', 'scenarios/twice.yaml': 'protocol: raft-chat' });
    expect(findScenarioFiles([name]).errors).toMatchObject([{ remedy }]);
  });
});

describe('scenario files', () => {
  it('of the examples that need npm packages are skipped in a folder above them', () => {
    const { scenarios, skippedNote } = planScenarios(['scenarios/examples/protocol'], {});
    expect(scenarios.map(({ prepared }) => prepared.scenario.name)).toEqual(['gateways-first', 'server-first']);
    expect(skippedNote).toBe('skipped examples/protocol/packages; to run one, name its file');
  });

  it('of a folder come before those of its subfolders; single files keep their order', () => {
    const folder = temporaryFolder({
      's/b.yaml': '',
      's/a.yml': '',
      's/readme.md': '',
      's/deep/c.yaml': '',
      's/.git/d.yaml': '',
      's/node_modules/e/e.yaml': '',
      'x.txt': '',
    });
    const given = [join(folder, 'x.txt'), join(folder, 's')];
    expect(findScenarioFiles(given)).toEqual({
      files: ['x.txt', 's/a.yml', 's/b.yaml', 's/deep/c.yaml'].map((path) => join(folder, path)),
      inFolders: new Set(['s/a.yml', 's/b.yaml', 's/deep/c.yaml'].map((path) => join(folder, path))),
      regressions: [],
      errors: [],
    });
  });

  it('of a folder include its regressions, which can also be given alone', () => {
    const folder = temporaryFolder({
      's/a.yaml': '',
      's/regressions/b.json': '',
      's/regressions/a.json': '',
      's/regressions/notes.txt': '',
      's/deep/regressions/c.json': '',
      's/c.json': '',
    });
    const kept = ['s/regressions/a.json', 's/regressions/b.json'].map((path) => join(folder, path));
    expect(findScenarioFiles([join(folder, 's')])).toMatchObject({
      files: [join(folder, 's/a.yaml')],
      regressions: [join(folder, 's/deep/regressions/c.json'), ...kept],
    });
    expect(findScenarioFiles([join(folder, 's/regressions')])).toMatchObject({
      files: [],
      regressions: kept,
      errors: [],
    });
  });

  it.each([
    ['s/leader-crsh.yaml', 's/leader-crash.yaml'],
    ['s/leader-crash', 's/leader-crash.yaml'],
    ['scenario', 'scenarios'],
  ])('that are missing: for %s, the error suggests %s', (given, meant) => {
    const folder = temporaryFolder({ 's/leader-crash.yaml': '', 's/other.yaml': '', 'scenarios/x.yaml': '' });
    const [error] = findScenarioFiles([join(folder, given)]).errors;
    expect(error).toMatchObject({
      message: 'there is no such file or folder',
      remedy: `did you mean ${join(folder, meant)}?`,
    });
  });

  it.each([
    ['scenarios/power-loss.yaml', 'scenarios/protocols/disk/power-loss.yaml'],
    ['power-loss.yaml', 'scenarios/protocols/disk/power-loss.yaml'],
    ['scenarios', 'scenarios'],
  ])('that are missing, but ship with tutti: %s', (given, own) => {
    const folder = temporaryFolder({ 'power-losses.yaml': '', 'scenario/x.yaml': '' });
    const [error] = findScenarioFiles([join(folder, given)]).errors;
    expect(error?.remedy).toBe(`tutti comes with one: ${join(own)}`);
  });

  it('that are missing and resemble no other file', () => {
    const folder = temporaryFolder({ 's/leader-crash.yaml': '' });
    const [error] = findScenarioFiles([join(folder, 'nowhere/at/all.yaml')]).errors;
    expect(error).not.toHaveProperty('remedy');
  });

  it('are missing in an empty folder', () => {
    const folder = temporaryFolder({ 'a.txt': '' });
    expect(findScenarioFiles([folder]).errors[0]?.message).toContain('there is no scenario');
  });

  it('are all checked before an error is reported', () => {
    const folder = temporaryFolder({ 'a.yaml': '' });
    const { files, errors } = findScenarioFiles([join(folder, 'x'), join(folder, 'a.yaml'), join(folder, 'y')]);
    expect([files.length, errors.length]).toEqual([1, 2]);
  });
});

it('the shipped scenarios run without the Linux examples', () => {
  const { scenarios, skippedNote } = planScenarios(['scenarios'], {});
  expect(scenarios.filter(({ input }) => input.text.includes('exec:'))).toEqual([]);
  expect(skippedNote).toContain('linux');
});

it('a path in a missing folder is an error of the input', () => {
  expect(() => planScenarios(['missing/a.yaml'], {})).toThrow(/^missing\/a.yaml/);
});

describe('the default scenarios', () => {
  it.each([
    [{ 'tutti.yaml': '', 'scenarios/regressions/a.json': '' }, ['tutti.yaml', 'scenarios']],
    [{ 'tutti.yaml': '', 'scenarios/notes.md': '' }, ['tutti.yaml']],
    [{ 'scenarios/a.yaml': '' }, ['scenarios']],
  ])('of %j are %j', (files, expected) => {
    enterFolder(files);
    expect(orOwnScenarios([])).toEqual(expected);
  });
});

describe.each(['run', 'explore'])('tutti %s without a scenario', (command) => {
  async function expectRefusal(remedy: string): Promise<void> {
    const { terminal, printed, logged } = fakeTerminal();
    expect(await runCommandLine([command], terminal)).toBe(2);
    expect(printed).toEqual([]);
    expect(logged.join()).toContain(remedy);
  }

  it.each([
    [{ 'compose.yaml': 'services: {}', 'mine.yaml': 'protocol: newsfeed' }, '.', 'mine.yaml'],
    [{ 'chat/tutti.yaml': '' }, '.', 'chat/tutti.yaml'],
    [{ 'tutti.yaml': '', 'src/server.js': '' }, 'src', '../tutti.yaml'],
  ])('exits with 2, and suggests one nearby: %j', async (files, folder, nearby) => {
    enterFolder(files);
    process.chdir(folder);
    await expectRefusal(`did you mean ${nearby}?`);
  });

  it('does not run the shipped scenarios, even beside their folder', () => expectRefusal('there is no scenario'));
});
