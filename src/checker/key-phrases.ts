/**
 * Describes the deduplication key of a finding in plain words. The phrases are only for display, but `describeKey` and
 * `describeKeyUnder` replace words in them, such as "a client" and "message".
 */
import type { ErrorOrigin, FindingKey } from '../contract/finding-key.ts';
import type { ContractViolation, Guarantees, PropertyFactory } from '../contract/index.ts';
import { invariants } from './invariants/index.ts';
import type { MessageCheck } from './messages/checks.ts';

const phrasesOfMessages: Readonly<Record<string, string>> = {
  'total-order': 'clients get messages in different orders',
  'sender-order': 'a client gets the messages of one sender in the wrong order',
  'causal-order': 'a client gets a message before its cause',
  'real-time': 'a message overtakes one that was already acknowledged or delivered',
  'delivered-twice': 'a client gets a message twice',
  'never-broadcast': 'a client gets a message that nobody sent in its room',
  'bytes-changed': 'a message arrives with an altered text',
  lost: 'a client misses a delivered message',
  undelivered: 'a client misses a message',
  uniformity: 'only clients that crash get a message',
  'delivered-to-non-member': 'a client gets a message of a room that it is not in',
  'rejected-yet-delivered': 'a rejected message is delivered',
  'acknowledged-and-rejected': 'a message is both acknowledged and rejected',
  stale: 'a read misses a message that existed before the read began',
  late: 'a message arrives after its deadline',
  overdue: 'a message is delayed although no fault is active',
  unresolved: 'a sender never learns the outcome of a message',
  'edit-missed': 'a client misses an edit',
  'deletion-missed': 'a client keeps a deleted message',
  'change-not-made': 'a client shows an edit or deletion that the system never applied',
  'state-differs': 'two devices of a user end with different states',
  'edit-reverted': 'a client goes back to an older version of a message',
  'deletion-reverted': 'a deleted message returns at a client',
  'edit-lost': 'a fresh client misses an acknowledged edit',
  'deletion-lost': 'a fresh client gets a deleted message',
  excluded: 'a removed member still gets messages',
  stuck: 'a client can no longer send, or no longer receive',
} satisfies Record<Exclude<MessageCheck, 'validity' | 'acknowledged-lost'> | 'lost' | 'stuck', string>;

const verbsOfContract: Readonly<Record<ContractViolation['check'], string>> = {
  threw: 'crashes',
  asserted: 'fails an assertion',
  'limit-exceeded': 'does not return in time',
  flood: 'causes a flood of events',
  'not-quiescent': 'does not become idle',
  asynchronous: 'creates a promise',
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

/** A final read has shown these, but the finding may name any client that saw the same. */
const phrasesOfHistory: Readonly<Record<string, string>> = {
  'delivered-twice': 'a read of the history returns a message twice',
  undelivered: 'a read of the history misses a message',
  lost: 'a delivered message is lost',
};

/** Each phrase must be true for all findings that `messages/keys.ts` gives this viewpoint. */
function phraseAt({ check, at }: FindingKey, phrase: string): string {
  const withSubject = (subject: string) => phrase.replace(/^a (client|read)/, subject);
  switch (at) {
    case 'sender':
      return withSubject('the sender');
    case 'connected-client':
      return withSubject('a connected client');
    // The client's connection may have survived the outage, and the client may never come back.
    case 'reconnected-client':
      return `${phrase} around an outage or a join`;
    case 'fresh-client':
      return phrasesOfHistory[check] ?? phrase;
    case 'one-instance':
      return withSubject('a reader of one instance');
    case undefined:
      return phrase;
  }
}

/** Returns all values that `check` can have in a finding's key, given the protocol's custom properties. */
export function checksOfKeys(properties: readonly PropertyFactory[]): readonly string[] {
  const own = properties.flatMap(({ name, checks }) => Object.keys(checks).map((check) => `${name}/${check}`));
  const tables = [phrasesOfMessages, verbsOfFailures, ...invariants.map(({ checks }) => checks)];
  return [...tables.flatMap((table) => Object.keys(table)), ...own];
}

/** Describes a finding's key: `a connected client misses a message`, `api crashes in parse of log.js`. */
export function describeKey(key: FindingKey): string {
  const { check, at, acknowledged, program = 'a node' } = key;
  if (acknowledged !== undefined)
    return `no recipient gets ${acknowledged ? 'an acknowledged' : 'an unacknowledged'} message`;
  if (check === 'stuck' && at !== undefined) return 'a read of the history does not complete';
  if (Object.hasOwn(verbsOfFailures, check)) return `${program} ${verbsOfFailures[check]}${describeOrigin(key)}`;
  const phrase = Object.hasOwn(phrasesOfMessages, check) ? phrasesOfMessages[check] : undefined;
  if (phrase !== undefined) return phraseAt(key, phrase);
  const property = invariants.find(({ checks }) => Object.hasOwn(checks, check))?.checks[check]?.property;
  return `a node violates ${property === undefined ? check : `${property}/${check}`}`;
}

/**
 * Like `describeKey`, but for a work queue (`to: one`) it says "worker" and "job" instead of "client" and "message".
 */
export function describeKeyUnder(to: Guarantees['to'], key: FindingKey): string {
  const phrase = describeKey(key);
  const isOfDelivery = Object.hasOwn(phrasesOfMessages, key.check) && key.check !== 'stuck';
  if (to !== 'one' || !isOfDelivery) return phrase;
  if (key.check === 'undelivered') return 'no worker completes a job';
  if (key.check === 'delivered-twice') return 'a job is delivered twice';
  return phrase.replace('client', 'worker').replace('message', 'job');
}

function describeOrigin({ status, function: name, file }: ErrorOrigin): string {
  if (file !== undefined) return name === undefined ? ` in ${file}` : ` in ${name} of ${file}`;
  if (status === undefined) return '';
  return typeof status === 'number' ? ` with exit code ${status}` : ` with ${status}`;
}
