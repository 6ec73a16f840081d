import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import type { Failure } from '../../../../src/search/failures/failure.ts';
import { runText } from '../../../../src/search/failures/file-data.ts';
import { allowedExitProperty } from '../../../../src/simulator/diagnosis.ts';
import { ackBeforeSync, failing, powerLoss } from '../../../support/failures.ts';
import { isWindows } from '../../../support/platform.ts';
import { tuttiHere } from '../../../support/scenario-folder.ts';
import { temporaryFolder, workIn } from '../../../support/temporary-folder.ts';

const scenario = '# Our chat.\nprotocol: chat-server\ntopology: { clients: 2, rooms: 1 }\nchaos: everything\n';
const found: Failure = { ...failing(powerLoss, '1', ackBeforeSync).failure, scenario: '../chat.yaml' };
const withKey = (check: string) => ({ finding: { ...found.finding, key: { name: check } } });

function project(...changes: readonly Partial<Failure>[]) {
  const failures = changes.map((change, index) => [`failures/${index}.json`, runText({ ...found, ...change })]);
  const folder = temporaryFolder({
    '.git/HEAD': '',
    'package.json': '{}',
    'chat.yaml': scenario,
    'chat.ts': 'export default {};',
    'node_modules/other/chat.yaml': scenario,
    ...Object.fromEntries(failures),
  });
  workIn(folder);
  const files = failures.map(([name = '']) => join(folder, name));
  return {
    folder,
    accept: (reason = 'ticket 1') => tuttiHere('accept', ...files, '--reason', reason),
    text: () => readFileSync(join(folder, 'chat.yaml'), 'utf8'),
  };
}

it('writes one line for files that it covers, prints it, and changes nothing the second time', async () => {
  const { accept, text } = project({}, {});
  const first = await accept();
  const line = '  - { finding: lost, after: power-loss, at: [replica], reason: ticket 1 }\n';
  expect(first.out).toContain(`chat.yaml has a new known finding:\n${line}`);
  const written = `${scenario}known:\n${line}`;
  expect([first.code, text()]).toEqual([0, written]);
  const second = await accept('another reason');
  expect([second.code, second.out, text()]).toEqual([0, expect.stringContaining('already'), written]);
});

it.each([' ', 'a\nb', 'a\u001b[2J'])('rejects the reason %j', async (reason) => {
  expect(await project({}).accept(reason)).toMatchObject({ code: 2, err: expect.stringContaining('--reason: ') });
});

it.each<[string, Partial<Failure>]>([
  ['the finding in this file no longer occurs', { ...withKey('twice'), format: 12 }],
  ['is a regression', { expect: 'passed' }],
  ['is not a single line', withKey('a\nprograms: {}')],
  ['is not a single line', withKey('a\u202eb')],
  ['there is no scenario', { scenario: '../gone.yaml' }],
  ['in its node_modules', { scenario: '../node_modules/other/chat.yaml' }],
  ['is not a file of your project', { scenario: `tutti:${powerLoss}` }],
  ['package.json', { scenario: '../package.json' }],
  ['is a protocol', { scenario: '../chat.ts' }],
])('writes nothing if one file %s', async (message, change) => {
  const { accept, text } = project({}, change);
  expect(await accept()).toMatchObject({ code: 2, err: expect.stringContaining(message) });
  expect(text()).toBe(scenario);
});

it('skips the file of an allowed exit, unless it is the only one', async () => {
  const exit = { finding: { ...found.finding, key: { name: 'an exit' }, property: allowedExitProperty } };
  const { accept, text } = project({}, exit);
  expect([(await accept()).code, text().includes('an exit')]).toEqual([0, false]);
  expect(await project(exit).accept()).toMatchObject({
    code: 2,
    err: expect.stringContaining('allowed after the injected fault'),
  });
});

it.skipIf(isWindows)('writes no file outside the project, also through a link', async () => {
  const outside = join(temporaryFolder({ 'chat.yaml': scenario }), 'chat.yaml');
  const { folder, accept } = project({});
  symlinkSync(outside, join(folder, 'link.yaml'));
  for (const path of [outside, relative(join(folder, 'failures'), outside), '../link.yaml']) {
    writeFileSync(join(folder, 'failures/0.json'), runText({ ...found, scenario: path }));
    expect(await accept()).toMatchObject({ code: 2, err: expect.stringContaining('outside the project') });
  }
  expect(readFileSync(outside, 'utf8')).toBe(scenario);
});
