/** Records and describes the anomalies that a single event shows, such as a duplicate or an altered message. */

import { escapeInvisible } from '../../base/escape.ts';
import { countTimes } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { Anomalies, Anomaly } from './anomalies.ts';
import { ruleAgainstDuplicates } from './checks.ts';
import { describeDifference, firstDifference } from './difference.ts';
import type { MessageCopy, Receipt } from './events.ts';
import { exemptionOfRepeat } from './exempt/table.ts';
import type { Facts } from './facts.ts';
import { type MessageName, type MessageRecord, nameOfMessage, never } from './records.ts';

/** The client that observed an anomaly, and the server instance that it read from if its read was pinned to one. */
interface AnomalyObserver {
  readonly node: NodeId | undefined;
  readonly instance?: NodeId;
}

/**
 * The workload bounds the number of all other anomalies, but duplicates can multiply. A client that opens two streams
 * for each broken one has a million streams after 20 reconnects, and its run would never end.
 */
const maxDuplicates = 100;

export class AnomalyReporter {
  /** Describes the first client that has exceeded `maxDuplicates` of one message. */
  duplicateFlood: string | undefined;
  /** By client and message. */
  readonly #duplicateCounts = new Map<string, number>();
  /** By client and message. Unlike the duplicates, these include the repeats that the guarantees allow. */
  readonly #repeatCounts = new Map<string, number>();
  /** By client and message, or by message in a work queue: the duplicates that handler errors have explained. */
  readonly #retryCounts = new Map<string, number>();
  readonly #facts: Facts;
  readonly #anomalies: Anomalies;

  constructor(facts: Facts, anomalies: Anomalies) {
    this.#facts = facts;
    this.#anomalies = anomalies;
  }

  /** The client has delivered this message before. */
  countRepeat({ id }: MessageRecord, node: NodeId): void {
    const key = `${node} ${id}`;
    this.#repeatCounts.set(key, (this.#repeatCounts.get(key) ?? 0) + 1);
  }

  /** `firstNode` is the client that received the message the first time. */
  reportDuplicate(message: MessageRecord, receipt: Receipt, firstNode: NodeId): void {
    const { type, node, seq } = receipt;
    const key = this.#facts.guarantees.to === 'one' ? message.id : `${node} ${message.id}`;
    const count = type === 'delivered' ? 1 + (this.#retryCounts.get(key) ?? 0) : undefined;
    const exemption = exemptionOfRepeat({ message, node, seq, count }, this.#facts)?.reason;
    if (exemption !== undefined) {
      if (exemption === 'handler-error') this.#retryCounts.set(key, count ?? 0);
      message.hasDuplicates ||= receipt.type === 'read';
      this.#anomalies.exempt('duplicated', message, exemption);
      return;
    }
    if (receipt.type !== 'read') this.#countDuplicate(message, receipt);
    const { check, although } = ruleAgainstDuplicates(this.#facts.guarantees);
    const describe = (name: string, who: string) => {
      if (receipt.type === 'read') {
        const times = countTimes(receipt.items.filter((item) => item.message === message.id).length);
        return `${receipt.extent === 'final' ? 'the final' : 'a'} read of ${who} returns ${name} ${times}`;
      }
      if (firstNode !== receipt.node) return `both ${this.#facts.nameOfNode(firstNode)} and ${who} delivered ${name}`;
      const repeatCount = this.#repeatCounts.get(`${receipt.node} ${message.id}`) ?? 1;
      return `${who} delivered ${name} ${countTimes(1 + repeatCount)}`;
    };
    this.report(check, message, receipt, (name, who) => describe(name, who) + although);
  }

  #countDuplicate({ id }: MessageRecord, { node }: Receipt): void {
    const key = `${node} ${id}`;
    const count = (this.#duplicateCounts.get(key) ?? 0) + 1;
    this.#duplicateCounts.set(key, count);
    if (count <= maxDuplicates) return;
    this.duplicateFlood ??= `${this.#facts.nameOfNode(node)} delivered more than ${maxDuplicates} duplicates of ${id}`;
  }

  reportNonMember(message: MessageRecord, receipt: Receipt): void {
    message.isMisdelivered = true;
    const lack = message.appliedSeq === never ? 'is not a member' : 'was not a member when the message was appended';
    const text = (name: string, who: string) => `${who} delivered ${name} in ${receipt.room}, but ${lack}`;
    this.report('delivered-to-non-member', message, receipt, text);
  }

  /** `message` is set if a message with this id was sent, but in another room. */
  reportUnsent(copy: MessageCopy, message: MessageRecord | undefined, receipt: Receipt): void {
    if (message !== undefined && receipt.type !== 'applied') message.isMisdelivered = true;
    const origin = message === undefined ? 'nobody sent it' : `it was sent in ${message.room.name}`;
    const text = (name: string, who: string) =>
      `${who} ${verbOf(receipt)} ${message === undefined ? quoteUnsent(copy) : name} in ${receipt.room}, but ${origin}`;
    this.report('never-broadcast', message ?? { id: copy.message, isProbe: false }, receipt, text);
  }

  reportAltered(message: MessageRecord, content: string, receipt: Receipt): void {
    const { node, room, seq } = receipt;
    const describe = () => {
      const differences = [message, ...message.changes].flatMap((version) =>
        version.content === undefined ? [] : firstDifference(version.content, content),
      );
      // Assume that the altered text comes from the version with which it shares the longest prefix.
      const difference = differences.reduce((best, each) => (each.offset > best.offset ? each : best));
      const action = `${this.#facts.nameOfNode(node)} ${verbOf(receipt)} ${nameOfMessage(message.id)}`;
      return { description: `${action} as ${describeDifference(difference)}`, nodes: [node], difference };
    };
    this.#anomalies.add({ check: 'bytes-changed', message, room, seq, describe });
  }

  reportRejected(message: MessageRecord, receipt: Pick<Receipt, 'type' | 'node' | 'room' | 'seq'>): void {
    const text = (name: string, who: string) => `${who} ${verbOf(receipt)} ${name}, which was rejected`;
    this.report('rejected-yet-delivered', message, receipt, text);
  }

  report(
    check: Anomaly['check'],
    message: MessageName,
    { node, instance, room, seq, takenSeq }: Pick<Anomaly, 'room' | 'seq' | 'takenSeq'> & AnomalyObserver,
    text: (message: string, node: string) => string,
  ): void {
    const describe = () => ({
      description: text(nameOfMessage(message.id), node === undefined ? '' : this.#facts.nameOfNode(node)),
      nodes: [node, instance],
    });
    this.#anomalies.add({ check, message, room, seq, takenSeq, describe });
  }
}

const maxQuotedLength = 200;

/**
 * The id of a program's message is the first word of its text, so the id of a foreign text says little. A long text is
 * not cut, because secrets are masked later, and a part of one would not be found.
 */
function quoteUnsent({ message: id, content }: MessageCopy): string {
  if (!content?.startsWith(id)) return nameOfMessage(id);
  if (content.length > maxQuotedLength) return `a long text that begins with ${nameOfMessage(id)}`;
  return escapeInvisible(JSON.stringify(content));
}

function verbOf({ type }: Pick<Receipt, 'type'>): string {
  if (type === 'listed') return 'shows';
  return type === 'applied' ? type : 'delivered';
}
