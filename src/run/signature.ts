/**
 * The signature of a finding: the facts that tell one bug from another, as a phrase without ids, times, counts, line
 * numbers or numbers of copies. Users paste it into `known`, so a change of a phrase breaks their scenarios.
 *
 * Each check has a phrase. For programs, `evidence/` replaces it by a more exact one, and adds facts to the headline.
 */

import type { MessageCheck } from '../checker/index.ts';
import type { ContractViolation, NodeId, Violation } from '../contract/index.ts';
import { explainDivergence } from '../explain/evidence/changes.ts';
import { followUpsOf, type TakenUsOf } from '../explain/evidence/cursors.ts';
import type { Disks, StoredFile } from '../explain/evidence/disks.ts';
import { Evidence, type Explanation } from '../explain/evidence/explanation.ts';
import { explainByLoss, explainMissing } from '../explain/evidence/missing.ts';
import { explainExit, explainStall } from '../explain/evidence/stalls.ts';
import { explainAlteration, explainDuplicate, explainOrder } from '../explain/evidence/wrong-output.ts';
import { allowedExitProperty } from '../simulator/diagnosis.ts';
import type { Simulator } from '../simulator/index.ts';
import type { Execution } from './execution.ts';
import type { StuckCause } from './result.ts';
import type { Trace } from './trace.ts';

const lost = 'a message is lost';
const waits = 'a message waits although no fault is active';

const phrasesOfMessages: Readonly<Record<MessageCheck, string>> = {
  'total-order': 'clients get messages in different orders',
  'sender-order': 'a client gets the messages of one sender in the wrong order',
  'causal-order': 'a client gets a message before its cause',
  'real-time': 'a message overtakes one that was already confirmed or delivered',
  'delivered-twice': 'a client gets a message twice',
  'never-broadcast': 'a client gets a message that nobody sent in its room',
  'bytes-changed': 'a message arrives with an altered text',
  validity: lost,
  'accepted-lost': lost,
  undelivered: 'a client misses a message',
  uniformity: 'only clients that crash get a message',
  'delivered-to-non-member': 'a client gets a message of a room that it is not in',
  'refused-yet-delivered': 'a refused message is delivered',
  'accepted-and-refused': 'a message is both confirmed and refused',
  stale: 'a read lacks a message from before its start',
  late: 'a message arrives after its deadline',
  overdue: waits,
  unresolved: 'a sender never learns the outcome of a message',
  'edit-missed': 'a client misses an edit',
  'deletion-missed': 'a client keeps a deleted message',
  'change-not-made': 'a client shows a change that has not taken effect',
  'state-differs': 'two devices of a user end with different states',
  'edit-reverted': 'a client goes back to an older text',
  'deletion-reverted': 'a deleted message returns at a client',
  'edit-lost': 'a new reader misses a confirmed edit',
  'deletion-lost': 'a new reader gets a deleted message',
  excluded: 'a removed member still gets messages',
};

/** `one` and `other` are the first two nodes of the finding. */
const phrasesOfStalls: Readonly<Record<StuckCause, (one: string, other: string) => string>> = {
  'crash-loop': (one) => `${one} keeps crashing`,
  exited: (one) => `${one} ends for good`,
  'unknown-host': (one) => `${one} looks up an unknown host`,
  'dead-connection': (one, other) => `${one} waits on a dead connection to ${other}`,
  'not-ready': (one) => `${one} does not become ready`,
  loop: () => 'programs are busy without progress',
  overloaded: (one) => `${one} stays overloaded`,
  'not-resubscribed': (one) => `${one} does not subscribe again`,
  'cannot-receive': (one) => `${one} receives no more messages`,
  'cannot-send': (one) => `${one} can send no more messages`,
  stranded: () => waits,
  'probe-unaccepted': () => 'a room takes no more messages',
  'read-unanswered': () => 'a read gets no answer',
  'read-back-short': () => 'a read of the history does not complete',
};

const verbsOfContract: Readonly<Record<ContractViolation['check'], string>> = {
  threw: 'crashes',
  asserted: 'fails an assertion',
  'limit-exceeded': 'does not return in time',
  flood: 'causes a flood of events',
  'not-quiescent': 'does not become idle',
  asynchronous: 'creates a promise',
  banned: 'makes a banned call',
  misused: 'misuses the API of tutti',
  impure: 'changes or sends data that must be plain and constant',
  misread: 'misreads its own format',
};

export function signatureOfFinding(violation: Violation, execution: Execution): string {
  return explain(violation, execution).signature ?? phraseOf(violation, execution.simulator);
}

/** The description of a finding, with the facts that only the trace shows. */
export function headlineOfFinding(violation: Violation, execution: Execution): string {
  return explain(violation, execution).describe?.() ?? violation.description;
}

function phraseOf({ property, check, kind, nodes, origin }: Violation, simulator: Simulator): string {
  const one = subjectOf(nodes[0], simulator);
  const withOrigin = (phrase: string) => (origin === undefined ? phrase : `${phrase} ${origin}`);
  if (property === allowedExitProperty)
    return withOrigin(`${one} exits ${check.endsWith('-at-startup') ? 'at its start' : 'after a fault'}`);
  if (property === 'contract' && isKeyOf(verbsOfContract, check)) return withOrigin(`${one} ${verbsOfContract[check]}`);
  if (kind === 'stuck' && isKeyOf(phrasesOfStalls, check))
    return withOrigin(phrasesOfStalls[check](one, subjectOf(nodes[1], simulator)));
  if (kind !== undefined && isKeyOf(phrasesOfMessages, check)) return phrasesOfMessages[check];
  return `${one} violates ${property}/${check}`;
}

function isKeyOf<Key extends string>(table: Readonly<Record<Key, unknown>>, key: string): key is Key {
  return Object.hasOwn(table, key);
}

/** The name of its program, or its role in a protocol. */
function subjectOf(node: NodeId | undefined, simulator: Simulator): string {
  const spec = node === undefined ? undefined : simulator.nodes[node]?.spec;
  return spec === undefined ? 'the system' : (spec.program?.name ?? `a ${spec.role}`);
}

function explain(violation: Violation, execution: Execution): Explanation {
  const evidence = evidenceOf(execution);
  const isTraced = evidence !== undefined && violation.event <= evidence.trace.lastEvent;
  return isTraced && violation.nodes.length > 0 ? explainFinding(evidence, violation) : {};
}

/** Maps the findings that only follow from another one to that one. All are about single messages. */
export function followUpsAmong(
  findings: readonly Violation[],
  execution: Execution,
  takenUsOf: TakenUsOf,
): ReadonlyMap<Violation, Violation> {
  const evidence = evidenceOf(execution);
  const traced = findings.filter(({ event }) => event <= (evidence?.trace.lastEvent ?? -1));
  return evidence === undefined ? new Map() : followUpsOf(evidence, traced, takenUsOf);
}

/** Undefined without a trace. */
export function disksOf(execution: Execution): Disks | undefined {
  return evidenceOf(execution)?.disks;
}

export function explainFinding(evidence: Evidence, violation: Violation): Explanation {
  const { kind, check, messageId = '', related = '' } = violation;
  if (kind === undefined) return explainExit(evidence, violation);
  if (kind === 'stuck') return explainStall(evidence, violation);
  const trail = evidence.trails.byId.get(messageId);
  const other = evidence.trails.byId.get(related);
  if (trail === undefined || check === 'uniformity') return {};
  if (kind === 'lost' || kind === 'not-delivered') return explainMissing(evidence, violation, trail);
  if (kind === 'diverged' && isKeyOf(phrasesOfMessages, check))
    return explainDivergence(evidence, violation, trail, phrasesOfMessages[check]);
  if (kind === 'altered') return explainAlteration(evidence, violation, trail);
  if (kind === 'duplicated')
    return explainByLoss(evidence, violation, trail) ?? explainDuplicate(evidence, violation, trail);
  if (kind !== 'out-of-order' || other === undefined) return {};
  const loss = explainByLoss(evidence, violation, trail) ?? explainByLoss(evidence, violation, other);
  return loss ?? explainOrder(evidence, violation, trail, other);
}

const evidenceByTrace = new WeakMap<Trace, Evidence>();

/** Only some runs of a protocol keep their trace, so its findings must not depend on it. */
function evidenceOf({ trace, system, simulator }: Execution): Evidence | undefined {
  if (trace === undefined || !system.cost.keepsTrace) return undefined;
  const evidence = evidenceByTrace.get(trace) ?? new Evidence(trace, simulator.events, filesOfServers(simulator));
  evidenceByTrace.set(trace, evidence);
  return evidence;
}

function* filesOfServers({ participants }: Simulator): Iterable<StoredFile> {
  for (const { id: node, spec, disk, retired } of participants) {
    if (spec.role === 'client' || retired) continue;
    for (const [file, bytes] of disk.cached()) yield { node, file, bytes };
  }
}
