/** Edits, deletions, removals and `state`, from the plan to the report. Each correct design holds. */
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { unwaivedSignatures } from '../../../src/judge/index.ts';
import { reportSchema } from '../../../src/report/index.ts';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scenario = resolve('test/witnesses/editable-chat/tutti.yaml');

/** `env` goes to the server and to the clients. */
function explore(situations: readonly string[], env: string, ...options: string[]) {
  const sets = ['server', 'client'].flatMap((name) => ['--set', `programs.${name}.env={ ${env} }`]);
  const chosen = situations.flatMap((name) => ['--situation', name]);
  const quick = ['--workers', '0', '--no-shrink', '--self-check', '0'];
  return tutti(temporaryFolder({}), ['explore', scenario, ...chosen, ...quick, ...sets, ...options]);
}

it.each([
  ['an optimistic change that is refused', 'refuses-some', []],
  ['placeholders for deleted messages', 'placeholders', []],
  ['edits that are merged into one', 'merges-edits', []],
  ['a bounded list', 'bounded-list', ['--set', 'guarantees.history=8']],
])('a chat with %s holds', async (_, style, options) => {
  const { code, out } = await explore(['crashes+changes', 'all-send-at-once+changes'], `STYLE: ${style}`, ...options);
  expect(out).toMatch(/confirmed changes: \d+ edits, \d+ deletions/);
  expect(code, out).toBe(0);
});

it.each([
  ['MISTAKE: forgets-edit', 'a new reader misses a confirmed edit'],
  ['MISTAKE: forgets-delete', 'a new reader gets a deleted message'],
  ['MISTAKE: undoes-edit', 'a client goes back to an older text'],
  ['MISTAKE: counts-edits', 'two devices of a user end with different states'],
  [
    'MISTAKE: keeps-optimistic, STYLE: refuses-some',
    'a client shows a change that has not taken effect (its own message)',
  ],
])('%s is reported as "%s"', async (env, signature) => {
  const { out } = await explore(['all-send-at-once+changes'], env, '--json');
  expect(reportSchema.parse(JSON.parse(out)).scenarios.flatMap(unwaivedSignatures)).toContain(signature);
});

it('follows a missed edit in the timeline, and shrinks to one message and its edit', async () => {
  const folder = temporaryFolder({});
  const mistake = ['--set', 'programs.server.env.MISTAKE=changes'];
  const { out } = await tutti(folder, ['run', scenario, '--situation', 'is-away+changes', ...mistake]);
  expect(out).toMatch(
    /is asked to edit (c\d-s\d+) \((c\d-edit-s\d+)\)[^#]*sends \1, \2 to server[^#]*still shows that version/,
  );
  const [file = ''] = /\S+-diverged-\w+\.json/.exec(out) ?? [];
  const shrunk = await tutti(folder, ['shrink', file]);
  expect(shrunk.out).toMatch(/is asked to edit/);
  expect((await tutti(folder, ['replay', file])).code).toBe(1);
});

it('does not pass a written change that the service has never confirmed', async () => {
  const run = (name: string) => resolve(`test/witnesses/editable-chat/${name}.mjs`);
  const programs = {
    server: { run: run('server') },
    client: { run: run('client'), role: 'client', count: 3, after: ['server'] },
  };
  const operations = [
    { at: '0s', client: 'c1', broadcast: 'general', name: 'hello' },
    { at: '1s', client: 'c3', kick: 'c1', room: 'general' },
    { at: '2s', client: 'c1', edit: 'hello' },
  ];
  const folder = temporaryFolder({
    'tutti.yaml': JSON.stringify({ programs, topology: { rooms: ['general'] }, operations }),
  });
  const { code, out } = await tutti(folder, ['run', 'tutti.yaml']);
  expect(out).toContain('no edit was confirmed');
  expect(code).toBe(3);
});
