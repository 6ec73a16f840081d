/** Clients that report lists: the shipped example, with mistakes from public bug reports. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { factsOf } from '../../support/block.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { inRotation } from '../../support/rotation.ts';
import { unwrapped } from '../../support/summary.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

type Edit = readonly [before: string, after: string];

function chatWith(edits: readonly Edit[], keys: object): string {
  const files = ['client.mjs', 'server.mjs'].map((name) =>
    readFileSync(`scenarios/examples/node/paged-chat/${name}`, 'utf8'),
  );
  for (const [before] of edits) expect(files.join()).toContain(before);
  const [client = '', server = ''] = files.map((file) => edits.reduce((text, edit) => text.replace(...edit), file));
  const programs = {
    server: { run: './server.mjs' },
    client: { run: './client.mjs', role: 'client', count: 3, after: ['server'] },
  };
  const scenario = JSON.stringify({ programs, topology: { rooms: ['general'] }, ...keys });
  return temporaryFolder({ 'client.mjs': client, 'server.mjs': server, 'tutti.yaml': scenario });
}

const mistakes: readonly (readonly [name: string, test: string, edits: readonly Edit[], output: RegExp])[] = [
  [
    // https://github.com/mattermost/mattermost-mobile/pull/1430
    'a pending post that races with its stored copy',
    'single-messages',
    [
      ['=> text === message.text);', '=> text === message.text && !(message.isLive && !position));'],
      ['find(({ text })', 'find(({ text, position })'],
      ['[JSON.parse(line)]', '[{ ...JSON.parse(line), isLive: true }]'],
    ],
    /^duplicated .* twice: .*\(pending\)\].* shows \[.*\(pending\)\]/m,
  ],
  [
    // https://github.com/element-hq/element-x-ios/issues/479
    "a local echo that keeps its place after the server's echo",
    'all-send-at-once',
    [
      [
        'this.entries.push(message);',
        'this.entries.splice(this.entries.findLastIndex((each) => !(each.position > message.position)) + 1, 0, message);',
      ],
      ['this.entries.sort(', '[].sort('],
    ],
    /^out-of-order .* shows \S+ below /m,
  ],
  [
    // https://github.com/element-hq/element-x-ios/issues/3769
    'older pages that are joined above the cached ones',
    'is-away-with-a-backlog',
    [
      ['add(page)', 'add(page.map((each) => ({ ...each, block: before < Infinity ? -1 : 0 })))'],
      ['(a, b) => ', '(a, b) => (a.block ?? 0) - (b.block ?? 0) || '],
    ],
    /^out-of-order .* shows \S+ below /m,
  ],
];

it.each(inRotation(3, mistakes))('the plan finds %s', async (_, test, edits, output) => {
  const folder = chatWith(edits, { chaos: ['disconnects'], workload: { size: '40B' } });
  const { entries } = scenarioOf(await reportOf(folder, 'explore', '--test', test, '--no-shrink', '--stop-on-first'));
  const lines = entries.map((entry) => `${entry.key.name} ${unwrapped(factsOf(entry))}`);
  expect(lines.join('\n')).toMatch(output);
});

const withoutStart: Edit = [', fromStart: this.entries[0]?.position === 1', ''];
const onlyNewestPage: Edit = ['before = page[0]?.position ?? 1;', 'break;'];
const forgets: Edit = ["appendFileSync('log', line, { flush: true });", ''];

function runWith(edits: readonly Edit[], crashAt: string, guarantees = {}) {
  const faults = [{ at: crashAt, crash: 'server', restart: '100ms' }];
  const folder = chatWith(edits, {
    guarantees,
    faults,
    workload: { broadcasts: 12, every: '100ms' },
    heal: { within: '5s' },
  });
  return simulate(join(folder, 'tutti.yaml'));
}

it('the newest page checks only a history that fits into it', () => {
  expect(runWith([onlyNewestPage], '2s').finalReads?.isHistoryUnchecked).toBe(true);
  expect(runWith([onlyNewestPage], '850ms', { history: 5 }).verdict).toBe('passed');
});

it('a wiped history is lost if the list says that it is whole, and else no pass', () => {
  const numbersByTime: Edit = ['messages.length + 1', 'Date.now()'];
  expect(runWith([forgets], '2s').findings).toContainEqual(expect.objectContaining({ check: 'acknowledged-lost' }));
  const pagesByTime: Edit = [
    "slice(0, searchParams.get('before') - 1)",
    "filter((each) => each.position < searchParams.get('before'))",
  ];
  expect(runWith([forgets, numbersByTime, pagesByTime, withoutStart], '2s').verdict).toBe('inconclusive');
});
