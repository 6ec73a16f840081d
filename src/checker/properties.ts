/** The built-in properties by name, each with its checks: those of the message checker and of the invariants. */
import { itemAt } from '../base/lists.ts';
import type { ContractViolation, PropertyFactory } from '../contract/index.ts';
import { invariants } from './invariants/index.ts';
import { storedFirstChecks } from './invariants/stored-first.ts';
import { type Check, messageChecks } from './messages/checks.ts';

export type PropertyDescription = Pick<PropertyFactory, 'name' | 'summary' | 'checks'>;

const summaries = new Map([
  ['ordered', 'everyone applies and delivers the messages in one order'],
  ['exactly-once', 'a message is delivered once and unchanged, and a join or leave takes effect once'],
  ['all-or-nothing', 'a message is applied and delivered everywhere it is expected, or nowhere'],
  ['persisted', 'acknowledged, applied and delivered messages survive every crash'],
  ['no-stale-reads', 'a read returns the messages of the room, up to the newest that was known when it began'],
  ['liveness', 'every request is answered in time, and every room works after the faults have ended'],
  ['bounded-latency', 'clients get connected in time, and connected clients get each message in time'],
  ['one-leader', 'at most one node leads a shard in an epoch'],
]);

const contractChecks: Record<ContractViolation['check'], string> = {
  asserted: 'what a program asserts is true',
  threw: 'protocol code does not throw',
  'limit-exceeded': 'protocol code returns in time',
  flood: 'packets and timers do not multiply without bound',
  'not-quiescent': 'while nothing is requested or broken, disks stop growing and only heartbeats are sent',
  asynchronous: 'protocol code uses no promise that tutti cannot schedule',
  banned: 'protocol code calls nothing that makes a run depend on more than its seed',
  misused: 'protocol code uses its Host only within its own handlers, and as the contract says',
  impure:
    'packets are plain data; packets do not change after they were sent, and messages do not change after the protocol has reported them to tutti',
  misread:
    'a disk reader gives the same answers whether it parses the disk after each fsync or all at once; a codec reads back what it wrote, and rejects corrupted packets',
};

const checks = [messageChecks, ...invariants.map((each) => each.checks), storedFirstChecks].flatMap((table) =>
  Object.entries<Check>(table),
);

export const builtInProperties: readonly PropertyDescription[] = [
  ...[...new Set([...summaries.keys(), ...checks.map(([, { property }]) => property)])].map((name) => {
    const own = checks
      .filter(([, { property }]) => property === name)
      .map(([check, { rule }]) => [check, rule] as const);
    return { name, summary: summaries.get(name) ?? itemAt(own, 0)[1], checks: Object.fromEntries(own) };
  }),
  { name: 'contract', summary: 'protocol code keeps the rules of the contract', checks: contractChecks },
];
