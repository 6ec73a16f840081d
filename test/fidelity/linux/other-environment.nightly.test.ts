import { chmodSync, cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { replay, simulate } from '../../../src/api/index.ts';
import { findBinary } from '../../../src/programs/binaries.ts';
import { tutti } from '../../support/command.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

const realPath = process.env.PATH;
afterEach(() => void vi.unstubAllEnvs());

/** Copies a binary to `path` in a new folder, and puts it first on the PATH. Returns that new folder. */
function install(name: string, path: string, files = {}): string {
  vi.stubEnv('PATH', realPath);
  const folder = temporaryFolder(files);
  cpSync(findBinary(name, '.')!, join(folder, path), { dereference: true });
  vi.stubEnv('PATH', `${dirname(join(folder, path))}:${realPath}`);
  return folder;
}

function projectWith(main: object, files = {}): string {
  const operations = [{ at: '1s', node: 'main', command: 'end' }];
  const scenario = { name: 'x', programs: { main }, workload: { broadcasts: 0 }, operations };
  return temporaryFolder({ ...files, 'package.json': '{}', 'tutti.yaml': JSON.stringify(scenario) });
}

describeLinux('a run with binaries in other folders', ['node'], () => {
  const script = `const { ino, mtimeMs } = require('fs').statSync(process.execPath, { throwIfNoEntry: false }) ?? {};
    console.log(process.argv, process.env, ino, mtimeMs, performance.now());
    process.exitCode = 1;`;

  it.each([{ run: './main.js' }, { exec: 'node main.js' }])('has the same digest: %j', (main) => {
    const digest = () => simulate(join(projectWith(main, { 'main.js': script }), 'tutti.yaml')).digest;
    const expected = digest();
    install('node', 'node');
    expect(digest()).toBe(expected);
    vi.stubEnv('HOME', install('node', '.nvm/v20/bin/node', { '.nvm/v20/lib/x': '' }));
    expect(digest()).toBe(expected);
  });

  it('finds the files and commands of an installation', () => {
    const files = {
      'lib/text': 'found\n',
      'bin/start': '#!/usr/bin/env tool\necho $0; cat $(dirname $0)/../lib/link; other',
    };
    const prefix = install('sh', 'bin/tool', { ...files, 'bin/other': '#!/bin/sh\necho other' });
    for (const name of ['start', 'other']) chmodSync(join(prefix, 'bin', name), 0o755);
    symlinkSync(join(prefix, 'lib/text'), join(prefix, 'lib/link'));
    const { lines } = runAlone(temporaryFolder(), '', { key: 'exec', program: { exec: 'true; start' } });
    expect(lines).toEqual(['/installed/start/bin/start', 'found', 'other']);
  });
});

describeLinux('a replay in another environment', [], () => {
  async function recordFailure(change: object) {
    const folder = projectWith({ exec: 'sleep 5.5; server 9', ready: 'true' });
    const command = (...words: string[]) => tutti(folder, words, { environment: process.env });
    install('false', 'server');
    await command('run');
    const name = readdirSync(join(folder, 'failures')).find((each) => each.endsWith('.json'))!;
    const failure = JSON.parse(readFileSync(join(folder, 'failures', name), 'utf8'));
    writeFileSync(join(folder, 'old.json'), JSON.stringify({ ...failure, scenario: 'tutti.yaml', ...change }));
    return command;
  }

  it('is no fix, and names the command that restores the recorded one', async () => {
    const command = await recordFailure({ releases: { server: 'server=1.2-3' } });
    install('sleep', 'server');
    for (const name of ['replay', 'keep']) {
      const { code, out } = await command(name, 'old.json');
      expect(out).toMatch(/sudo apt-get install server=1\.2-3.*only the environment/s);
      expect(code).toBe(3);
    }
  });

  it('names what differs, and still shows the finding', async () => {
    const command = await recordFailure({ machine: 'Plan 9', binaries: { 'Node.js': 'v1.2.3' } });
    expect(JSON.parse((await command('replay', 'old.json', '--json')).out)).toMatchObject({
      exitCode: 1,
      answer: 'occurs',
      changes: {
        changed: 'environment',
        otherMachine: { recorded: 'Plan 9' },
        changedBinaries: [{ recorded: 'v1.2.3' }],
      },
    });
  });

  it('counts a change of the source as a possible fix', () => {
    const folder = projectWith({ exec: 'sh main.sh' }, { 'main.sh': 'echo *; . ./part', part: 'exit 1' });
    const scenario = join(folder, 'tutti.yaml');
    const failure = { ...simulate(scenario).failure()!, machine: 'Plan 9' };
    expect(replay(failure, { scenario }).changes.changed).toBe('environment');
    writeFileSync(join(folder, 'notes.txt'), '');
    const { machine: _, ...local } = failure;
    expect(replay({ ...local, binaries: { sh: 'other' } }, { scenario }).changes.changed).toBe('environment');
    writeFileSync(join(folder, 'part'), 'false');
    expect(replay(failure, { scenario }).changes.changed).toBe('system');
  });
});
