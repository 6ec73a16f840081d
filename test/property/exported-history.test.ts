/**
 * The message checker reads only the history. So `tutti check --complete` gives a run's export the findings, the counts,
 * the exemptions and the ledger of that run.
 */

import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../src/api/inputs.ts';
import { caseOfSeed } from '../../src/search/load/generated.ts';
import { tutti } from '../support/command.ts';
import { expectSameFindings } from '../support/exported-history.ts';
import { chatProgram } from '../support/fixture-chat.ts';
import { mutants } from '../support/mutants.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { type Choices, choicesOf } from './oracle/choices.ts';
import { runs } from './runs.ts';

/** The keys of a scenario, and the bug to plant. */
type Keys = { readonly mutant?: string | undefined } & Readonly<Record<string, unknown>>;

interface Family {
  readonly seeds: number;
  keysOf(choices: Choices, seed: number): Keys;
  /** Each of these must match a line of some export, or the family would not test what its name says. */
  readonly reaches: readonly string[];
}

function fileOf(keys: object): string {
  return join(temporaryFolder({ 'tutti.yaml': JSON.stringify(keys) }), 'tutti.yaml');
}

function compare({ mutant, ...keys }: Keys, seed: number) {
  const prepared = prepareScenario(fileOf(keys), {});
  return expectSameFindings({ system: { ...prepared, mutant }, case: caseOfSeed(prepared, String(seed)) });
}

function expectSameInFamily(name: string, { seeds, keysOf, reaches }: Family): void {
  const unreached = new Set(reaches);
  for (let seed = 1; seed <= seeds; seed++) {
    const keys = keysOf(choicesOf([name, seed]), seed);
    try {
      const { lines } = compare(keys, seed);
      for (const text of unreached) if (lines.some((line) => line.includes(text))) unreached.delete(text);
    } catch (error) {
      if (error instanceof Error) error.message = `seed ${seed} of ${JSON.stringify(keys)}: ${error.message}`;
      throw error;
    }
  }
  expect([...unreached]).toEqual([]);
}

/** Takes the items in turn, so that few seeds reach all. */
const inTurn = <Item>(items: readonly Item[], seed: number) => items[seed % items.length]!;

const ofServers = ['raft-chat', 'channel-servers', 'chat-server', 'newsfeed'];
const ofPeers = ['best-effort', 'eager-reliable', 'uniform-reliable', 'causal', 'fixed-sequencer', 'skeen'];
const chaos = 'everything';

const protocols: Readonly<Record<string, Family>> = {
  'correct protocols, with default and drawn deadlines': {
    seeds: runs(200, 8),
    keysOf: (_, seed) => ({ protocol: inTurn(ofServers, seed), chaos }),
    reaches: ['"from-commit"', '"disconnected"', '"applied"', '"lost-power"'],
  },
  mutants: {
    seeds: runs(300, 10),
    keysOf(choices) {
      const { protocol, name } = choices.pick(mutants)!;
      return { protocol: protocol.name, mutant: name, chaos };
    },
    reaches: [],
  },
  'stated deadlines': {
    seeds: runs(200, 10),
    keysOf: (choices, seed) => ({
      protocol: inTurn([...ofServers, 'causal'], seed),
      deadlines: { delivery: choices.pick(['30ms', '300ms', '2s']) },
      chaos,
    }),
    reaches: ['"while-reachable"', '"from-send"', '"room-reachable"'],
  },
  capacities: {
    seeds: runs(40, 4),
    keysOf: (choices, seed) => ({
      protocol: 'channel-servers',
      topology: { gateways: 2, clients: 20, rooms: 1, capacity: { gateway: choices.pick([40, 80]) } },
      workload: { broadcasts: 20, every: '50ms', from: '2s' },
      deadlines: inTurn([{}, { delivery: '1s' }], seed),
      faults: [{ at: `${2_000 + 10 * choices.below(200)}ms`, crash: 'gw1', restart: choices.pick(['1s', 'never']) }],
    }),
    reaches: ['"node-overloaded"'],
  },
  'damage beyond the model': {
    seeds: runs(40, 4),
    keysOf: (choices, seed) => ({
      protocol: 'raft-chat',
      topology: { shards: 1, replicas: 3, clients: 3, rooms: 1 },
      workload: { broadcasts: 20, every: '100ms' },
      faults: ['s1r1', 's1r2'].map((replica) => ({
        at: `${500 + 5 * choices.below(200)}ms`,
        ...inTurn([{ wipe: replica }, { crash: replica, restart: 'never' }], seed),
      })),
    }),
    reaches: ['"outside-model"', '"server-retired"'],
  },
  'peers, also under a harsher model than they claim': {
    seeds: runs(300, 18),
    keysOf: (choices, seed) => ({
      protocol: inTurn(ofPeers, seed),
      model: choices.once(2) ? { links: 'fair-loss', failures: 'crash-recovery', detector: 'none' } : undefined,
      chaos,
    }),
    reaches: ['"peer"', '"stopped"', '"crashStop"'],
  },
};

const fixture = (path: string, env: object) => ({ run: resolve(`test/${path}.mjs`), env, restart: '200ms' });

/** A dozen messages in 1.2 s, and `fault` somewhere among them. */
function withPrograms(choices: Choices, [server, client]: readonly object[], fault: object, keys: object = {}): Keys {
  return {
    programs: { server, client: { role: 'client', count: 2, after: ['server'], ...client } },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 12, every: '100ms' },
    faults: [{ at: `${100 + 4 * choices.below(250)}ms`, ...fault }],
    heal: { within: '5s' },
    ...keys,
  };
}

const pairOf = (folder: string, env: object) => ['server', 'client'].map((name) => fixture(`${folder}/${name}`, env));
const chatWith = (traits: string) => ['server', 'client'].map((name) => chatProgram(name, traits));
const crash = { crash: 'server', restart: '100ms' };

const programs: Readonly<Record<string, Family>> = {
  'virtual users': {
    seeds: runs(8, 1),
    keysOf(choices) {
      const [server, client] = pairOf('support/fixtures/virtual-users', { BUG: 'c4-misses-one' });
      const fault = { disconnect: `c${1 + choices.below(6)}`, for: '300ms' };
      return withPrograms(choices, [server!, { ...client, users: 6 }], fault, { guarantees: { to: 'connected' } });
    },
    reaches: ['"machine"'],
  },
  'devices with lists and changes': {
    seeds: runs(8, 1),
    keysOf(choices) {
      const MISTAKE = choices.pick(['forgets-edit', 'forgets-delete', 'undoes-edit', 'counts-edits']);
      const [server, client] = pairOf('detection/seeded-bugs/editable-chat', { MISTAKE });
      const operations = [
        { at: '0s', client: 'c1', broadcast: 'general', name: 'one' },
        { at: '0s', client: 'c3', broadcast: 'general', name: 'other' },
        { at: '500ms', client: 'c1', edit: 'one' },
        { at: '700ms', client: 'c3', delete: 'other' },
      ];
      return withPrograms(choices, [server!, { ...client, users: 2, devices: 2 }], crash, { operations });
    },
    reaches: ['"listed"', '"user"', '"compared"', '"edit"'],
  },
  'handler errors': {
    seeds: runs(12, 2),
    keysOf(choices, seed) {
      const LIBRARY = inTurn(['drops-next', 'ignores', 'repeats-later', 'repeats-previous', 'reconnects'], seed);
      const keys = { guarantees: { to: 'connected', order: 'per-sender' } };
      const pair = pairOf('support/fixtures/programs/handlers', { LIBRARY });
      return withPrograms(choices, pair, { 'handler-error': 'c2' }, keys);
    },
    reaches: ['"failedMessage"', '"exit"'],
  },
  'exits of a server': {
    seeds: runs(4, 1),
    keysOf: (choices) => withPrograms(choices, chatWith('reboot-error'), crash),
    reaches: ['"exit"'],
  },
  'the final crash': {
    seeds: runs(4, 1),
    keysOf: (choices) =>
      withPrograms(choices, chatWith('memory'), { disconnect: 'c2', for: '300ms' }, { 'final-reads': { crash: true } }),
    reaches: ['"final-crash"'],
  },
  'clock steps': {
    seeds: runs(4, 1),
    keysOf: (choices) =>
      withPrograms(choices, chatWith('skip'), { 'clock-step': 'server', by: '7d' }, { guarantees: { history: '1d' } }),
    reaches: ['"stepMs"'],
  },
  'reads of single instances': {
    seeds: runs(6, 1),
    keysOf(choices, seed) {
      const TRAITS = inTurn(['differs', 'lags'], seed);
      const [server, client] = pairOf('support/fixtures/programs/instances', { TRAITS });
      const programs = {
        chat: { ...server, count: 3 },
        client: { ...client, role: 'client', count: 2, after: ['chat'] },
      };
      return withPrograms(choices, [], { disconnect: 'c2', for: '300ms' }, { programs });
    },
    reaches: ['"instance"'],
  },
};

describe('a run and its export have the same findings about messages', () => {
  it.each(Object.entries({ ...protocols, ...programs }))('%s', expectSameInFamily);

  it('through the commands and a file', async () => {
    const keys = { protocol: 'channel-servers', deadlines: { delivery: '2ms' }, chaos };
    const { logged } = compare(keys, 1);
    const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify(keys) });
    const run = await tutti(folder, ['replay', 'tutti.yaml', '--seed', '1', '--history', 'run.jsonl']);
    const checked = await tutti(folder, ['check', 'run.jsonl', '--complete', '--json']);
    expect([run.code, checked.code], run.err + checked.err).toEqual([1, 1]);
    const { findings, counts } = JSON.parse(checked.out);
    expect(counts).toEqual(logged.counts);
    expect(findings).toMatchObject(logged.findings.map(({ check, description }) => ({ check, description })));
  });
});
