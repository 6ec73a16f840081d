/** The files of `tutti init --with` run as they are, and the change that their comment names keeps the messages. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

describeLinux('init --with', ['redis-server', 'postgres', 'nats-server'], () => {
  it.each([
    ['redis', 'lost', '--appendfsync everysec', '--appendfsync always'],
    ['postgres', 'not-delivered', "LOCK: 'no'", "LOCK: 'yes'"],
    ['nats', 'lost', 'power-loss: [nats1, nats2, nats3]', 'crash: nats'],
  ])('%s writes a service whose messages are %s', async (server, kind, bug, fix) => {
    const folder = temporaryFolder({ 'package.json': '{}' });
    symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
    await tutti(folder, ['init', '--with', server]);
    const file = join(folder, 'tutti.yaml');
    const text = readFileSync(file, 'utf8');
    expect(text).toMatch(/^ {2}server: \{ run: \.\/server\.mjs/m);
    expect(simulate(file).violations[0]?.kind).toBe(kind);
    writeFileSync(file, text.replace(bug, fix));
    expect(simulate(file).verdict).toBe('held');
  });
});
