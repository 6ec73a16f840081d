/** The faults of pages, with a client that speaks the requests and reports of a page, and needs no browser. */
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => resolve(`test/support/fixtures/programs/${name}.mjs`);

function run(faults: readonly object[], env: object = {}) {
  const client = { role: 'client', after: ['server'] };
  const programs = {
    server: { run: fixture('feed/server') },
    page: { ...client, run: fixture('feed/page'), env },
    plain: { ...client, run: fixture('feed/client') },
  };
  const workload = { broadcasts: 6, every: '1s', senders: ['plain'] };
  const scenario = { programs, topology: { rooms: ['general'] }, guarantees: { to: 'connected' }, workload, faults };
  return simulate(resolve(temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) }), 'tutti.yaml'));
}

it('a page gets the actions of each fault, one fault at a time', () => {
  const faults = [
    { at: '0s', reload: 'client' },
    { at: '1s', 'second-tab': 'page', for: '1s' },
    { at: '1500ms', reload: 'page', 'at-least': 0 },
    { at: '3s', 'hide-tab': 'page', for: '1s' },
    { at: '5s', 'restart-browser': 'page', for: '1s' },
  ];
  const result = run(faults);
  expect(result.verdict).toBe('passed');
  expect(Object.fromEntries(result.faults)).toEqual({
    reload: 1,
    'second-tab': 1,
    'hide-tab': 1,
    'restart-browser': 1,
  });
  expect(Object.fromEntries(result.sometimes)).toEqual({
    reload: 1,
    open: 1,
    close: 1,
    hide: 1,
    show: 1,
    quit: 1,
    launch: 1,
  });
});

it('a fault that the page refuses does not count as injected', () => {
  const result = run([{ at: '1s', 'second-tab': 'page', for: '1s' }], { REFUSES: 'open' });
  expect(result).toMatchObject({ verdict: 'inconclusive', unmet: [{ kind: 'fault-rule', name: 'second-tab-page' }] });
});

it('a crash of the client ends its fault', () => {
  const result = run([
    { at: '1s', 'hide-tab': 'page', for: '3s' },
    { at: '2s', crash: 'page', restart: '100ms' },
    { at: '3s', reload: 'page' },
  ]);
  expect(result.verdict).toBe('passed');
  expect([...result.sometimes.keys()].sort()).toEqual(['hide', 'reload']);
});

it.each(['plain1', 'server'])('%s is no page', (name) => {
  expect(() => run([{ at: '1s', reload: name }])).toThrow(
    `reload needs a browser client (definePage), but ${name} is not one`,
  );
});
