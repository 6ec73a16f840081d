/** Finds the first program whose output shows a duplicate, a wrong order or an altered text. */
import { itemAt } from '../../base/lists.ts';
import type { Message, NodeId, Violation } from '../../contract/index.ts';
import { hasText } from '../trace/mentions.ts';
import { chainTo, type Transfer } from '../trace/transfers.ts';
import { type Evidence, type Explanation, withFacts } from './explanation.ts';
import { isRead, lastReadBy, type ReadTransfer, type Report, type Trail, type Trails } from './trails.ts';

export function explainDuplicate({ trails }: Evidence, violation: Violation, trail: Trail): Explanation {
  const { description, nodes, event } = violation;
  const { sender } = trail;
  const victim = itemAt(nodes, 0);
  const name = trails.nameOf(victim);
  const explanation = (fact: string) => ({ describe: () => withFacts(description, fact) });
  if (trails.isUnreadable) return {};
  const untilIndex = trails.endOf(event);
  const reports = trail.reports.filter(({ node, index }) => node === victim && index < untilIndex);
  const [first, second] = readsOfCopies(trail, reports.slice(-2));
  const isReadOnce = first !== undefined && first === second && isOnlyCopy(trail, first);
  const isInOneQueue = reports.length < 2;
  const isForAll = !isInOneQueue && isRepeatedForAll(trails, trail);
  const uploads = trails.uploadsOf(trail, untilIndex);
  const isRetried = uploads.length > 1 && (isForAll || isInOneQueue);
  // A sender has its first copy without a read.
  if (isReadOnce && !(isRetried && victim === sender)) return explanation(`${name} read it once`);
  if (isRetried) {
    const fact = `${trails.nameOf(sender)} sent it ${uploads.length} times`;
    return explanation(fact);
  }
  if (isInOneQueue) return {};
  if (first === undefined && victim === sender)
    return explanation(`${name} delivered it before any server had sent it back`);
  if (first === undefined || second === undefined) return {};
  const server = trails.nameOf(second.from);
  if (isForAll && trail.reports.some(({ node }) => trails.isNewReader(node))) {
    const ofReader = trails.isNewReader(victim) ? '' : ', and a new reader got it twice too';
    const fact = `${trails.nameOf(sender)} sent it once${ofReader}`;
    return explanation(fact);
  }
  // Another mention of the id, in this write or an earlier one, may be a copy or only a reference.
  if (first === second) return {};
  if (first.connection !== second.connection)
    return explanation(`${name} read it from ${server} on each of two connections`);
  return explanation(`${server} sent it twice on one connection`);
}

/** The writes that have brought the two copies of a message. One read may get two writes, and one list two reads. */
function readsOfCopies(trail: Trail, reports: readonly Report[]): readonly (ReadTransfer | undefined)[] {
  const reads = reports.map(({ node, index }) => lastReadBy(trail, node, index));
  const [first, second] = reads;
  if (second === undefined || first !== second || !namesOnce(second, trail.message)) return reads;
  const previous = previousRead(trail, second);
  const isOneRead = previous !== undefined && second.reads.includes(previous.readIndex);
  const isOneReport = reports[0]?.index === reports[1]?.index;
  return previous !== undefined && (isOneRead || isOneReport) ? [previous, second] : reads;
}

function previousRead(trail: Trail, read: ReadTransfer): ReadTransfer | undefined {
  const others = { ...trail, carriers: trail.carriers.filter((each) => each !== read) };
  return lastReadBy(others, read.to, read.readIndex + 1);
}

/** A client may read two copies before it reports the first. */
function isOnlyCopy(trail: Trail, read: ReadTransfer): boolean {
  return namesOnce(read, trail.message) && previousRead(trail, read) === undefined;
}

function namesOnce({ ids }: Transfer, message: Message): boolean {
  return ids.filter((id) => id === message.id).length === 1;
}

/** New readers decide, because all members may repeat a message when their server restarts. */
function isRepeatedForAll(trails: Trails, { reports }: Trail): boolean {
  const seen = new Set<string>();
  const withRepeat = new Set<NodeId>();
  for (const { node, pass } of reports) {
    if (seen.has(`${node} ${pass}`)) withRepeat.add(node);
    seen.add(`${node} ${pass}`);
  }
  const receivers = reports.map(({ node }) => node);
  const readers = receivers.filter((node) => trails.isNewReader(node));
  return readers.length > 0
    ? readers.some((node) => withRepeat.has(node))
    : receivers.every((node) => withRepeat.has(node));
}

/** The place at which two messages take the order that a client shows. */
interface Inversion {
  readonly node: NodeId;
  /**
   * - `swapped`: it has got both from one program, or from its user, and passes them on in the other order.
   * - `raced`: it has written them in the other order, but on two connections.
   * - `merged`: it has got them from two programs.
   */
  readonly cause: 'swapped' | 'raced' | 'merged';
}

/** `early` has overtaken `late` at the first node of the finding. A second node has the opposite order. */
export function explainOrder({ trails }: Evidence, violation: Violation, late: Trail, early: Trail): Explanation {
  const { description, nodes, check } = violation;
  const [victim = 0, witness] = nodes;
  const inversionAt = (client: NodeId, first: Trail, second: Trail) => {
    const inversion = findInversion(client, first, second);
    // The history for a list may begin with its newest message, so only the order in which a sender wrote is evidence.
    const isAtSender = inversion?.node === second.sender && second.sender !== client;
    return trails.showsList(client) && !isAtSender ? undefined : inversion;
  };
  const ofVictim = trails.isUnreadable ? undefined : inversionAt(victim, early, late);
  const ofWitness = witness === undefined ? undefined : inversionAt(witness, late, early);
  // Either client may be the one with the wrong order.
  const isAtWitness = ofVictim?.cause === 'merged' && ofWitness !== undefined && ofWitness.cause !== 'merged';
  const inversion = isAtWitness ? ofWitness : ofVictim;
  if (inversion === undefined) return {};
  const { node, cause } = inversion;
  const name = trails.nameOf(node);
  const [first, second] = (isAtWitness ? [late, early] : [early, late]).map(({ message }) => message.id);
  const explanation = (fact: string) => ({ describe: () => withFacts(description, fact) });
  if (cause === 'raced') {
    return explanation(`${name} wrote ${second} first, but ${first} overtook it on another connection`);
  }
  if (node === late.sender && check === 'sender-order' && cause === 'swapped' && wroteFirst(early, late)) {
    const swap = `${name} was asked for ${second} first, and wrote it after ${first}`;
    return { describe: () => `${trails.nameOf(victim)} got ${second} after ${first}: ${swap}` };
  }
  if (trails.isClient(node)) return explanation(`${name} read ${second} first`);
  const fact = `${name} is the first program that wrote ${first} before ${second}`;
  return explanation(fact);
}

function wroteFirst(one: Trail, other: Trail): boolean {
  const [ofOne, ofOther] = [one, other].map(({ carriers, sender }) =>
    carriers.find((each) => each.from === sender && isRead(each)),
  );
  return ofOne !== undefined && ofOther !== undefined && isWrittenBefore([ofOne, one], [ofOther, other]);
}

/** Walks upstream from a client that has reported `first` before `second`, as long as the input has that order too. */
function findInversion(client: NodeId, first: Trail, second: Trail): Inversion | undefined {
  let node = client;
  let [firstIndex, secondIndex] = [first, second].map(
    ({ reports }) => reports.findLast((each) => each.node === client)?.index,
  );
  while (firstIndex !== undefined && secondIndex !== undefined) {
    const source = lastReadBy(first, node, firstIndex)?.from;
    const lastOfSecond = lastReadBy(second, node, secondIndex);
    if (source === undefined || lastOfSecond === undefined) return undefined;
    if (source !== lastOfSecond.from) return node === client ? undefined : { node, cause: 'merged' };
    const one = firstReadOnHop(first, source, node);
    // The first mention of a client's own message may be its confirmation.
    const other = node === client ? lastOfSecond : firstReadOnHop(second, source, node);
    if (!isWrittenBefore([one, first], [other, second]))
      return one.readIndex < other.readIndex ? { node: source, cause: 'raced' } : { node, cause: 'swapped' };
    if (source === first.sender && source === second.sender) return { node: source, cause: 'swapped' };
    node = source;
    firstIndex = one.index;
    secondIndex = other.index;
  }
  return undefined;
}

function firstReadOnHop({ carriers }: Trail, from: NodeId, to: NodeId): ReadTransfer {
  const reads = carriers.filter(isRead).filter((each) => each.from === from && each.to === to);
  return itemAt(
    reads.sort((one, other) => one.readIndex - other.readIndex),
    0,
  );
}

type Mention = readonly [Transfer, Trail];

function isWrittenBefore([one, ofOne]: Mention, [other, ofOther]: Mention): boolean {
  if (one !== other) return one.index < other.index;
  return one.ids.indexOf(ofOne.message.id) < one.ids.indexOf(ofOther.message.id);
}

/** A program is named only if its input has the original text, and its output the altered one. */
export function explainAlteration({ trails }: Evidence, violation: Violation, trail: Trail): Explanation {
  const victim = itemAt(violation.nodes, 0);
  const untilIndex = trails.endOf(violation.event);
  const report = trail.reports.findLast(({ node, index }) => node === victim && index < untilIndex);
  const read = report && lastReadBy(trail, victim, report.index);
  if (report === undefined || read === undefined) return {};
  // A long text takes several writes, and only the first has the id.
  const has = (hop: Transfer, { bytes }: Message) =>
    hasText(trails.bytesFrom(hop, 2 * bytes.length, report.index), bytes);
  const chain = chainTo(read, trail.carriers);
  const lastIntact = chain.findLastIndex((hop) => has(hop, trail.message));
  const next = chain[lastIntact + 1];
  if (next !== undefined && !has(next, report.message)) return {};
  const node = next?.from ?? victim;
  const action = next === undefined ? 'read the original text' : 'is the first program that wrote the altered text';
  return { describe: () => withFacts(violation.description, `${trails.nameOf(node)} ${action}`) };
}
