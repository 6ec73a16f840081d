import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { causesOf } from '../../support/results.ts';
import { inRotation } from '../../support/rotation.ts';

const passed = { verdict: 'passed', findings: [], questions: [] };
const withCause = (start: RegExp, cause: object = {}) => ({
  causes: [{ ...cause, description: expect.stringMatching(start) }],
});

const pages = [
  {
    name: 'a virtualized list with markup loses and alters nothing, and a fresh client scrolls through all of it',
    file: 'pages/virtualized/virtualized.yaml',
    expected: passed,
  },
  {
    name: 'a virtualized list shows a hole in an older page',
    file: 'pages/virtualized/virtualized.yaml',
    bug: 'hole',
    expected: withCause(/^c1-3 /, { kind: 'lost' }),
  },
  { name: 'a page shares its room with a plain client', file: 'pages/virtualized/mixed.yaml', expected: passed },
  {
    name: 'a page that only one tab may use passes, because the user opens the room again',
    file: 'pages/one-tab/one-tab.yaml',
    bug: 'none',
    expected: { verdict: 'passed' },
  },
  {
    name: 'a page shows a history that is lost behind a full box',
    file: 'pages/one-tab/one-tab.yaml',
    bug: 'forgets',
    expected: withCause(/^c1-1 has vanished/),
  },
  {
    name: 'a page is not reloaded after it has gone blank',
    file: 'pages/one-tab/one-tab.yaml',
    bug: 'blank',
    expected: { verdict: 'failed' },
  },
  {
    name: 'a page passes with a rejection, and its notice counts as not checked',
    file: 'screens/rejection.yaml',
    expected: {
      verdict: 'passed',
      outcomes: { acknowledged: 2, rejected: 1, unknown: 0 },
      uncheckedEntries: { count: 1, example: 'Slow down' },
    },
  },
];

describeLinux('in Chromium', ['chromium'], () => {
  for (const { name, file, bug, expected } of inRotation(4, pages)) {
    it(name, () => {
      const set = bug === undefined ? [] : [`programs.server.env.BUG=${bug}`];
      const run = simulate(`test/support/fixtures/${file}`, { set });
      expect({ ...run, causes: causesOf(run.findings) }).toMatchObject(expected);
    });
  }
});
