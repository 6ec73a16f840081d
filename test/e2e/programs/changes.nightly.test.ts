/** Edits, deletions, removals and `state`, from the plan to the report. Each correct design passes. */

import { cpSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { expectInOrder, factsOf } from '../../support/block.ts';
import { tutti } from '../../support/command.ts';
import { parseReport, reportOf, scenarioOf } from '../../support/json-report.ts';
import { inRotation } from '../../support/rotation.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scenario = resolve('test/detection/seeded-bugs/editable-chat/tutti.yaml');

/** `env` goes to the server and to the clients. */
function explore(tests: readonly string[], env: string, ...options: string[]) {
  const sets = ['server', 'client'].flatMap((name) => ['--set', `programs.${name}.env={ ${env} }`]);
  const chosen = tests.flatMap((name) => ['--test', name]);
  const quick = ['--workers', '0', '--no-shrink', '--verbose'];
  return tutti(temporaryFolder({}), ['explore', scenario, ...chosen, ...quick, ...sets, ...options]);
}

it.each(
  inRotation(4, [
    ['an optimistic change that is rejected', 'rejects-some', []],
    ['placeholders for deleted messages', 'placeholders', []],
    ['edits that are merged into one', 'merges-edits', []],
    ['a bounded list', 'bounded-list', ['--set', 'guarantees.history=8']],
  ]),
)('a chat with %s passes', async (_, style, options) => {
  const { code, out } = await explore(['crashes+changes', 'all-send-at-once+changes'], `STYLE: ${style}`, ...options);
  expect(out).toMatch(/acknowledged changes: \d+ edits, \d+ deletions/);
  expect(code, out).toBe(0);
});

it.each(
  inRotation(5, [
    ['MISTAKE: forgets-edit', 'edit-lost'],
    ['MISTAKE: forgets-delete', 'deletion-lost'],
    ['MISTAKE: undoes-edit', 'edit-reverted'],
    ['MISTAKE: counts-edits', 'state-differs'],
    ['MISTAKE: keeps-optimistic, STYLE: rejects-some', 'change-not-made'],
  ]),
)('%s fails the check %s', async (env, check) => {
  const { out } = await explore(['all-send-at-once+changes'], env, '--json');
  expect(scenarioOf(parseReport(out)).entries.flatMap(({ checks }) => checks)).toContain(check);
});

it('follows a missed edit in the block, and shrinks to one message and its change', async () => {
  const folder = temporaryFolder({ '.git': '' });
  cpSync(dirname(scenario), folder, { recursive: true });
  const mistake = ['--set', 'programs.server.env.MISTAKE=changes'];
  const { entries } = scenarioOf(await reportOf(folder, 'run', '--test', 'is-away+changes', ...mistake));
  const entry = entries.find(({ key }) => key.name === 'diverged');
  const edit = /but \S+ shows the edit (\S+)/.exec(entry?.sentences[0] ?? '')?.[1];
  expectInOrder(
    factsOf(entry),
    new RegExp(`→ server .*${edit}`),
    /^server → .* never$/,
    new RegExp(`asked to edit .*${edit}`),
  );
  const file = entry?.file ?? '';
  const { counterexample, out: shrunkFile } = JSON.parse(
    (await tutti(folder, ['replay', file, ...mistake, '--shrink', '--json'])).out,
  );
  expect(JSON.stringify(counterexample.elements)).toMatch(/is asked to (edit|delete)/);
  expect(JSON.parse(readFileSync(resolve(folder, shrunkFile), 'utf8')).scenario).not.toHaveProperty('phases');
  expect((await tutti(folder, ['replay', file, ...mistake])).code).toBe(1);
});

const source = (name: string) => resolve(`test/detection/seeded-bugs/editable-chat/${name}.mjs`);
const client = { run: source('client'), role: 'client', count: 3, after: ['server'] };

function run(clients: object, operations: readonly object[], files: Record<string, string> = {}) {
  const programs = { server: { run: source('server') }, ...clients };
  const written = JSON.stringify({ programs, topology: { rooms: ['general'] }, operations });
  return tutti(temporaryFolder({ ...files, 'tutti.yaml': written }), ['run', 'tutti.yaml', '--verbose']);
}

it('does not pass a written change that the service has never acknowledged', async () => {
  const { code, out } = await run({ client }, [
    { at: '0s', client: 'c1', broadcast: 'general', name: 'hello' },
    { at: '1s', client: 'c3', kick: 'c1', room: 'general' },
    { at: '2s', client: 'c1', edit: 'hello' },
  ]);
  expect(out).toContain('no edit was acknowledged');
  expect(code).toBe(3);
});

it('reads the history with the program that reports lists', async () => {
  const bot = `
    import { request } from 'node:http';
    import { createInterface } from 'node:readline';
    import { defineClient } from 'tutti/user';
    defineClient({
      async *receive(_, { after }) {
        const body = JSON.stringify({ kind: 'follow', after });
        const input = await new Promise((resolve) => request('http://server:3000', { method: 'POST' }, resolve).end(body));
        for await (const line of createInterface({ input })) if (JSON.parse(line).kind === 'send') yield JSON.parse(line);
      },
    });`;
  const operations = [
    { at: '0s', client: 'c1', broadcast: 'general', name: 'hello' },
    { at: '1s', client: 'c1', edit: 'hello' },
  ];
  const clients = { bot: { ...client, run: './bot.mjs', count: 1 }, client };
  const { code, out } = await run(clients, operations, { 'bot.mjs': bot });
  expect(code, out).toBe(0);
});

it('compares no state of a room that the first device of a user has left', async () => {
  const { code, out } = await run({ client: { ...client, count: 2, users: 4, devices: 2 } }, [
    { at: '0s', client: 'c3', broadcast: 'general' },
    { at: '1s', client: 'c1', leave: 'general' },
  ]);
  expect(out).toContain('state compared between devices');
  expect(code, out).toBe(0);
});
