/**
 * Checks each read of a room's history for altered content, duplicates, wrong order and missing messages. Only the
 * final reads, at the end of a run, are counted in the delivery ledger.
 */

import { allowsMissedMessages } from '../../contract/index.ts';
import type { Anomalies } from './anomalies.ts';
import type { AnomalyReporter } from './anomaly-reporter.ts';
import { type Version, versionWith } from './changes.ts';
import type { EventOf } from './events.ts';
import { exemptionOfForgetting, mayBeRetried } from './exempt/table.ts';
import { mayHaveRetries, ReadGaps } from './expected/reads.ts';
import type { Facts } from './facts.ts';
import type { HistoryLosses } from './history-losses.ts';
import type { IntegrityCheck } from './integrity.ts';
import { LedgerBuilder } from './ledger.ts';
import type { ListCheck } from './lists.ts';
import { describeCommit, type LossCheck } from './losses.ts';
import type { MessageStore } from './message-store.ts';
import type { OrderCheck } from './order.ts';
import type { PersistenceEvidence } from './persistence.ts';
import { commit, type MessageRecord, never, Sequence } from './records.ts';
import type { VersionCheck } from './versions.ts';

interface Parts {
  readonly store: MessageStore;
  readonly anomalies: Anomalies;
  readonly reporter: AnomalyReporter;
  readonly integrity: IntegrityCheck;
  readonly order: OrderCheck;
  readonly lists: ListCheck;
  readonly losses: LossCheck;
  readonly versions: VersionCheck;
  readonly persistence: PersistenceEvidence;
  readonly historyLosses: HistoryLosses;
}

export class ReadCheck {
  /** Counts the state of each message in each final read. */
  readonly ledger: LedgerBuilder;
  /** The number of (message, final read) pairs, which the counts in `ledger` must add up to. */
  pairCount = 0;
  readonly #facts: Facts;
  readonly #store: MessageStore;
  readonly #anomalies: Anomalies;
  readonly #reporter: AnomalyReporter;
  readonly #integrity: IntegrityCheck;
  readonly #order: OrderCheck;
  readonly #lists: ListCheck;
  readonly #losses: LossCheck;
  readonly #versions: VersionCheck;
  readonly #persistence: PersistenceEvidence;
  readonly #historyLosses: HistoryLosses;

  constructor(facts: Facts, parts: Parts) {
    this.#facts = facts;
    this.#store = parts.store;
    this.#anomalies = parts.anomalies;
    this.#reporter = parts.reporter;
    this.#integrity = parts.integrity;
    this.#order = parts.order;
    this.#lists = parts.lists;
    this.#losses = parts.losses;
    this.#versions = parts.versions;
    this.#persistence = parts.persistence;
    this.#historyLosses = parts.historyLosses;
    this.ledger = new LedgerBuilder(facts);
  }

  check(read: EventOf<'read'>): void {
    const { guarantees } = this.#facts;
    const sequence = new Sequence(read.node);
    const isFinal = read.extent === 'final';
    const items: MessageRecord[] = [];
    const versions = new Map<MessageRecord, Version | undefined>();
    const ids = read.items.map(({ message }) => message);
    if (this.#store.changes.size > 0) this.#integrity.checkPlaceholders(ids, read);
    for (const item of read.items) {
      const message = this.#integrity.check(item, read);
      if (message === undefined) continue;
      items.push(message);
      if (message.changes.length > 0 && !versions.has(message))
        versions.set(message, versionWith(item.content, message));
      if (message.outcome === 'rejected') this.#reporter.reportRejected(message, read);
      if (isFinal) this.#losses.stored.set(message, undefined);
      // Members get no deliveries after the run's final crash of all servers, so they need not have a message that only
      // appears in a read after that crash.
      if (read.seq < this.#facts.disturbances.finalCrashSeq) message.wasRead = !message.isProbe;
      // Once a read has returned an applied message, later reads must return it too.
      if (message.appliedSeq !== never) commit(message, read);
      if (sequence.deliveries.has(message)) this.#reporter.reportDuplicate(message, read, read.node);
      else if (mayHaveRetries(read, guarantees)) sequence.deliveries.add(message, read.seq);
      else this.#order.append(sequence, message, read.seq);
    }
    const mayLackAny = allowsMissedMessages(guarantees) || guarantees.to === 'one';
    if (guarantees.history === 'none' && mayLackAny) return;
    const room = this.#store.room(read.room);
    const gaps = this.gapsOf(read);
    if (isFinal) this.#persistence.read(room.name, [...items, ...gaps.expected], [...gaps.beforeList]);
    if (isFinal) this.#historyLosses.add(read, gaps.expected, items);
    for (const message of gaps.missing) {
      if (gaps.expected.has(message)) this.#reportUnread(message, read, gaps);
      else if (gaps.beforeList.has(message)) this.#anomalies.exempt('not-delivered', message, 'retention');
      else if (isFinal) this.#anomalies.exempt('lost', message, 'retention');
    }
    if (!isFinal) return;
    this.pairCount += room.messages.length;
    for (const message of room.messages) {
      if (!gaps.expected.has(message)) this.ledger.add(sequence.deliveries.has(message) ? 'delivered' : 'notExpected');
    }
    for (const deletion of gaps.deletions) versions.set(deletion.target, deletion);
    this.pairCount += room.changed.length;
    for (const version of room.changed.map((message) => versions.get(message))) {
      if (version === undefined) this.ledger.add('notExpected');
      else this.ledger.add(this.#versions.read(version, read) ? 'findings' : 'delivered');
    }
  }

  /** Counts the messages that the failed read had to return as undecided. */
  failed(event: EventOf<'read-failed'>): void {
    const { messages } = this.#store.room(event.room);
    const { expected } = this.gapsOf({ ...event, type: 'read', extent: 'final', startedSeq: event.seq, items: [] });
    for (const message of expected) this.#anomalies.exempt('lost', message, 'read-failed');
    this.pairCount += messages.length;
    this.ledger.add('undecided', expected.size);
    this.ledger.add('notExpected', messages.length - expected.size);
  }

  /** Returns the messages that a read is missing, without recording the read. */
  gapsOf(read: EventOf<'read'>): ReadGaps {
    const room = this.#store.room(read.room);
    const items = read.items.flatMap((item) =>
      this.#integrity.isPlaceholder(item, room.name) ? [] : (this.#store.messages.get(item.message) ?? []),
    );
    const ofRoom = this.#withoutUnexplainedDuplicates(items.filter((message) => message.room === room));
    const isOfFreshClient = read.extent === 'final' && room.receiverOf(read.node) === undefined;
    const list = isOfFreshClient ? this.#lists.find(room, read.node) : undefined;
    const isShortList = list?.isFromStart === false && ofRoom.length > 0;
    const isInList = isShortList ? this.#lists.rangeOf(room, ofRoom) : undefined;
    return new ReadGaps(room, read, ofRoom, this.#facts.guarantees, isInList);
  }

  /**
   * Removes from a read's messages the duplicates that no retry explains. A duplicate from a retry takes up space in a
   * size-limited history, and so exempts one missing older message. Other duplicates must not have that effect.
   */
  #withoutUnexplainedDuplicates(items: readonly MessageRecord[]): readonly MessageRecord[] {
    const seen = new Set<MessageRecord>();
    return items.filter((message) => {
      const isDuplicate = seen.has(message);
      seen.add(message);
      return !isDuplicate || mayBeRetried(message, this.#facts);
    });
  }

  #reportUnread(message: MessageRecord, read: EventOf<'read'>, gaps: ReadGaps): void {
    const commit = describeCommit(message, this.#facts);
    const exemption = exemptionOfForgetting({ message, receivers: [], position: read }, this.#facts);
    if (exemption !== undefined) {
      this.#anomalies.exempt('lost', message, exemption.reason);
      if (read.extent === 'final') this.ledger.addExempted(message, read.node, exemption);
    } else if (read.extent === 'final') {
      this.ledger.add('findings');
      this.#reportMissingFromHistory(message, read, gaps);
    } else {
      this.#reporter.report(
        'stale',
        message,
        read,
        (name, who) => `a read of ${who} lacks ${name}, which ${commit} before`,
      );
    }
  }

  /**
   * A server instance is reported as lagging if it lacks only the newest messages of another instance, and as differing
   * if it has a gap before messages that it does have.
   */
  #reportMissingFromHistory(message: MessageRecord, read: EventOf<'read'>, gaps: ReadGaps): void {
    const { nameOfNode } = this.#facts;
    const commit = describeCommit(message, this.#facts);
    const holder = read.source?.holders.get(message.id);
    if (read.source !== undefined && holder !== undefined) {
      const differs = gaps.skips(message);
      const state = `${nameOfNode(read.source.instance)} ${differs ? 'differs' : 'lags'}`;
      const text = (name: string) => `${state}: it lacks ${name}, which ${commit}, and which ${nameOfNode(holder)} has`;
      this.#reporter.report(
        differs ? 'acknowledged-lost' : 'stale',
        message,
        { ...read, instance: read.source.instance },
        text,
      );
      return;
    }
    const isAfterFinalCrash = read.seq > this.#facts.disturbances.finalCrashSeq;
    const when = isAfterFinalCrash ? ' after the final crash of all servers' : '';
    const reader = nameOfNode(read.node);
    const lack = read.isReplay
      ? `${reader} did not deliver it again when tutti restarted ${reader} at the end`
      : `the final read of ${reader} lacks it${when}`;
    const takenSeq = this.#historyLosses.takenSeqOf(message);
    this.#reporter.report(
      'acknowledged-lost',
      message,
      { ...read, takenSeq },
      (name) => `${name} ${commit}, but ${lack}`,
    );
  }
}
