/** The bugs and mutants that the benchmark can search for, and its default selection. */

import { mutants } from '../../support/mutants.ts';
import { type Bug, catalogue, folderOf } from '../bugs/catalogue.ts';

export interface Target extends Pick<Bug, 'name' | 'checks' | 'only' | 'needs'> {
  readonly scenarioFile: string;
  /** The options of tutti that turn the bug on. */
  readonly buggy: readonly string[];
  /** The options that turn it off. Undefined if the bug has no fix. */
  readonly fixed: readonly string[] | undefined;
}

/** Each gets its packages from its own `package.json`. The last two also need `redis-server`. */
const cheapBugs = [
  'eventsource-108',
  'graphql-ws-99',
  'jsonl-db-189',
  'mqtt-2015',
  'nedb-235',
  'new-aedes-qos2',
  'reconnect-rewinds',
  'sharedb-327',
  'sio-5258',
  'sio-5282',
  'sonic-boom-139',
  'stream-stays-open',
  'trpc-2776',
  'ioredis-1718',
  'sio-5419',
];

const hardMutants = [
  'raft-chat/bad-frame-is-end',
  'raft-chat/commit-older-term-by-count',
  'raft-chat/drops-second-command',
  'raft-chat/epoch-before-history',
  'raft-chat/gateway-numbers-repeat',
  'raft-chat/nonce-from-wall-clock',
  'raft-chat/one-majority-while-joint',
  'raft-chat/stale-append-truncates',
  'raft-chat/takes-former-answer',
  'viewstamped-replication/truncates-before-state-transfer',
];

function setOptions(values: readonly string[]): string[] {
  return values.flatMap((value) => ['--set', value]);
}

const allBugs: readonly Target[] = Object.values(catalogue)
  .flatMap((groups) => Object.values(groups).flat())
  .map((bug) => ({
    ...bug,
    scenarioFile: `${folderOf(bug)}/tutti.yaml`,
    buggy: setOptions(bug.buggy ?? []),
    fixed: bug.fixed && setOptions(bug.fixed),
  }));

const allMutants: readonly Target[] = mutants.map(({ protocol, name }) => ({
  name: `${protocol.name}/${name}`,
  scenarioFile: 'scenarios/protocols/everything.yaml',
  buggy: ['--protocol', protocol.name, '--mutant', name],
  fixed: ['--protocol', protocol.name],
}));

const groups = new Map([
  ['bugs', cheapBugs],
  ['mutants', hardMutants],
  ['all-mutants', allMutants.map(({ name }) => name)],
]);

export function selectTargets(names: readonly string[]): readonly Target[] {
  const wanted = names.length > 0 ? names : ['bugs', 'mutants'];
  return wanted.flatMap((name) => groups.get(name) ?? name).map(targetNamed);
}

function targetNamed(name: string): Target {
  const all = [...allBugs, ...allMutants];
  const target = all.find((each) => each.name === name);
  if (target !== undefined) return target;
  const names = [...groups.keys(), ...all.map((each) => each.name)];
  throw new Error(`there is no group, bug or mutant "${name}"; the names are ${names.join(', ')}`);
}
