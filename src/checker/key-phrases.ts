/** Describes the key of a finding in plain words. Each phrase must be true for every check with that key. */
import type { FindingKey } from '../contract/finding-key.ts';
import {
  type ContractViolation,
  type FindingKind,
  findingKinds,
  type Guarantees,
  type PropertyFactory,
} from '../contract/index.ts';
import { invariants } from './invariants/index.ts';

const phrasesOfKinds: Readonly<Record<FindingKind, string>> = {
  lost: 'a message is lost',
  'not-delivered': 'a client misses a message',
  duplicated: 'a message is duplicated',
  'out-of-order': 'messages are out of order',
  altered: 'the text of a message is altered',
  unexpected: 'an unexpected message or outcome appears',
  'not-durable': 'a message takes effect before it is durable',
  late: 'a client waits too long',
  unresolved: 'a sender never learns the outcome of a message',
  'send-failed': 'a send fails',
  'still-pending': 'a message stays pending',
  stuck: 'the system stops making progress',
  'lost-update': 'an acknowledged edit or deletion is lost',
  diverged: 'a device does not converge with the others',
  reverted: 'a client goes back to an older version of a message',
};

/** The checks of the kind `unexpected` have too little in common for one title. */
const phrasesOfUnexpected: Readonly<Record<string, string>> = {
  'never-broadcast': 'a message appears that nobody sent to that room',
  'delivered-to-non-member': 'a non-member delivers a message',
  'rejected-yet-delivered': 'a rejected message appears',
  'acknowledged-and-rejected': 'a message is both acknowledged and rejected',
  excluded: 'a removed member delivers a message',
  'restored-unapplied': 'a replica restores a position that nobody applied',
  misplaced: 'a message has the wrong position',
  'membership-unasked': 'a join or leave happens without a request',
  'membership-twice': 'a join or leave happens twice',
  'membership-out-of-place': 'a join or leave happens at the wrong position',
};

const verbsOfContract: Readonly<Record<ContractViolation['check'], string>> = {
  threw: 'crashes',
  asserted: 'fails an assertion',
  'limit-exceeded': 'does not return in time',
  flood: 'causes a flood of events',
  'not-quiescent': 'does not become idle',
  asynchronous: 'uses a real promise',
  banned: 'makes a banned call',
  misused: 'misuses the API of tutti',
  impure: 'sends non-plain data, or modifies data that it has sent',
  misread: 'misreads its own format',
};

const verbsOfFailures: Readonly<Record<string, string>> = {
  ...verbsOfContract,
  'crash-loop': 'keeps crashing',
  'not-ready': 'does not become ready',
  'exit-at-startup': 'exits at its start',
  'exit-after-fault': 'exits after a fault',
};

/** A program that ends with exit code 0 may be a finding, but it has not crashed. */
const verbsOfPlainExits: typeof verbsOfFailures = { ...verbsOfFailures, threw: 'ends', 'crash-loop': 'keeps exiting' };

/** Returns all names that a key can have, given the protocol's custom properties. */
export function namesOfKeys(properties: readonly PropertyFactory[]): readonly string[] {
  const own = properties.flatMap(({ name, checks }) => Object.keys(checks).map((check) => `${name}/${check}`));
  const withoutKind = invariants.flatMap(({ checks }) => Object.keys(checks).filter((check) => !checks[check]?.kind));
  return [...findingKinds, ...Object.keys(verbsOfFailures), ...withoutKind, ...own];
}

/** Describes a finding's key: `a client misses a message`, `api crashes in parse`. */
export function describeKey(key: FindingKey): string {
  const { name, program = 'a node' } = key;
  if (isKind(name)) return phrasesOfKinds[name];
  const isPlainExit = key.status === 0 && key.function === undefined;
  const verbs = isPlainExit ? verbsOfPlainExits : verbsOfFailures;
  if (Object.hasOwn(verbs, name)) return `${program} ${verbs[name]}${describeOrigin(key)}`;
  const property = invariants.find(({ checks }) => Object.hasOwn(checks, name))?.checks[name]?.property;
  return `a node violates ${property === undefined ? name : `${property}/${name}`}`;
}

/**
 * Like `describeKey`, but for a work queue (`to: one`) it says "worker" and "job" instead of "client" and "message".
 * With the finding's `check`, the phrase may be more exact.
 */
export function describeKeyUnder(to: Guarantees['to'], key: FindingKey, check = ''): string {
  const hasOwnPhrase = key.name === 'unexpected' && Object.hasOwn(phrasesOfUnexpected, check);
  const phrase = (hasOwnPhrase ? phrasesOfUnexpected[check] : undefined) ?? describeKey(key);
  if (to !== 'one' || !isKind(key.name)) return phrase;
  if (key.name === 'not-delivered') return 'no worker completes a job';
  return phrase.replace('client', 'worker').replace('message', 'job');
}

function isKind(name: string): name is FindingKind {
  return Object.hasOwn(phrasesOfKinds, name);
}

function describeOrigin({ status, function: name }: FindingKey): string {
  if (name !== undefined) return ` in ${name}`;
  return status === undefined ? '' : ` ${describeStatus(status)}`;
}

export function describeStatus(status: number | string): string {
  return typeof status === 'number' ? `with exit code ${status}` : `with ${status}`;
}
