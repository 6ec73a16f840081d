/** `tutti init` in a Node project whose compose file has only the database. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const project = {
  'compose.yaml': 'services: { postgres: { image: "postgres:16", environment: { POSTGRES_PASSWORD: example } } }',
  'package.json': '{ "scripts": { "start": "node server.mjs" } }',
  'server.mjs': '',
};
const yamlIn = (folder: string, file: string) => parse(readFileSync(join(folder, file), 'utf8'));

describeLinux('init beside a compose file', ['docker-compose'], () => {
  it.each([[[]], [['--client', 'sse']]])('with %j starts from the application', async (options) => {
    const folder = temporaryFolder(project);
    expect((await tuttiIn(folder, ['init', ...options])).out).toContain('The application is server.mjs');
    expect(yamlIn(folder, 'tutti.yaml')).toMatchObject({
      compose: './compose.yaml',
      programs: {
        app: { run: './server.mjs', after: ['postgres'] },
        client: { run: './tutti/client.mjs', after: ['app'], env: { SERVER: 'http://app:3000' } },
      },
    });
    expect(await tuttiIn(folder, ['explore'])).toMatchObject({ code: 2, err: expect.stringContaining('to do: adapt') });
  });

  it('needs --app if package.json names no file', async () => {
    const folder = temporaryFolder({ ...project, 'package.json': '{}' });
    expect(await tuttiIn(folder, ['init'])).toMatchObject({ code: 2, err: expect.stringContaining('--app') });
    expect(readdirSync(folder).sort()).toEqual(Object.keys(project));
    await tuttiIn(folder, ['init', '--app', 'server.mjs']);
    expect(yamlIn(folder, 'tutti.yaml').programs.app.run).toBe('./server.mjs');
  });
});

it.each([
  ['tutti.yaml', 'tutti.yaml'],
  ['chat.yaml', 'chat.yaml'],
  ['tutti/tutti.yaml', 'tutti/tutti.yaml'],
  ['scenarios/chat.yaml', 'scenarios'],
])('an existing %s wins', async (file, path) => {
  const scenario = 'programs: {}\nchaos: everything\n';
  const folder = temporaryFolder({ ...project, '.git': '', [file]: scenario });
  expect(await tuttiIn(folder, ['init'])).toMatchObject({ code: 2, err: expect.stringContaining(path) });
  expect(await tuttiIn(folder, ['init', '--ci', 'github'])).toMatchObject({ code: 0 });
  const { defaults, jobs } = yamlIn(folder, '.github/workflows/tutti.yml');
  expect(defaults.run['working-directory']).toBe('.');
  expect(JSON.stringify(jobs['pull-request'])).toContain(`tutti explore ${path} `);
  expect(readFileSync(join(folder, file), 'utf8')).toBe(scenario);
  expect(existsSync(join(folder, 'tutti/client.mjs'))).toBe(false);
});

it('a new folder in a project gets the example of a protocol', async () => {
  const folder = temporaryFolder(project);
  await tuttiIn(folder, ['init', 'my-room']);
  expect(yamlIn(folder, 'my-room/tutti.yaml').protocol).toBe('./echo-room.ts');
});
