/**
 * Finds the requests and the output that a node has given up. Silence alone proves nothing: acknowledgements end with
 * the workload, logins with the reconnects, errors with the faults, and migrations and banners with the boot.
 */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { eventKinds, isPacketEntry } from '../../simulator/index.ts';
import { isBetween, type Transfer } from '../trace/transfers.ts';
import type { Act } from './acts.ts';
import type { FaultLine } from './fault-lines.ts';
import { endOfConnection } from './path-lines.ts';
import { indicesOf, type Story } from './story.ts';
import { promptUs } from './transfer-text.ts';

/** An act that has come this often needs no fault to explain why it stops. */
const minHabit = 8;

/** The least number of periods, or of occasions, that an act has missed. */
const minMissed = 3;

/** A consumer may work on a message for this long, and a program may print about its start. */
const handlingUs = 5_000_000;

/** A time in which an act may be the reaction to a message, a new connection, a boot, or a fault. */
interface Occasion {
  readonly fromUs: number;
  readonly toUs: number;
}

/** All occurrences of each pattern that a node has stopped, the most frequent first. */
export function stoppedActs(
  story: Story,
  acts: readonly Act[],
  faults: readonly FaultLine[],
): readonly (readonly Act[])[] {
  const { entries } = story;
  const outages = faults
    .filter(({ index }) => !isPacketEntry(itemAt(entries, index)))
    .map(({ index, endIndex = index }) => ({
      fromUs: itemAt(entries, index).atUs,
      toUs: itemAt(entries, endIndex).atUs + promptUs,
    }));
  const firstFaultUs = outages.reduce((first, { fromUs }) => Math.min(first, fromUs), Number.POSITIVE_INFINITY);
  const early = acts.filter(({ index }) => itemAt(entries, index).atUs < firstFaultUs);
  const beforeFaults = new Set(early.map(({ pattern }) => pattern));
  const initiatives = acts.filter(({ peer, transfer }) => peer === 0 || transfer?.isRequest);
  return groupBy(initiatives, ({ node, peer }) => `${node} ${peer}`)
    .filter(([{ node }]) => isUp(story, node))
    .flatMap((own) => new Sequence(story, own, outages).stopped(beforeFaults))
    .sort((a, b) => b.length - a.length);
}

function isUp({ entries }: Story, id: NodeId): boolean {
  const last = entries.findLast(({ what, node }) => node === id && (what === 'boot' || eventKinds[what].endsProcess));
  return last === undefined || last.what === 'boot';
}

/** The requests of a node to one peer, or its output. */
class Sequence {
  readonly #story: Story;
  readonly #acts: readonly Act[];
  /** The transfers of each connection between the two. */
  readonly #connections: readonly (readonly Transfer[])[];
  readonly #faults: readonly Occasion[];
  readonly #messages: readonly Occasion[];
  readonly #handshakes: readonly Occasion[];
  /** Only for output. The requests of a boot belong to its handshakes. */
  readonly #boots: readonly Occasion[];

  constructor(story: Story, acts: readonly Act[], faults: readonly Occasion[]) {
    const { node, peer } = itemAt(acts, 0);
    const own = story.transfers.filter((each) => (peer === 0 ? each.to === node : isBetween(each, [node, peer])));
    const lasting = (us: number) => (each: Pick<Act, 'index'>) => ({
      fromUs: this.#timeOf(each),
      toUs: this.#timeOf(each) + us,
    });
    this.#story = story;
    this.#acts = acts;
    this.#faults = faults;
    this.#connections = groupBy(
      own.filter(({ connection }) => connection !== undefined),
      ({ connection }) => connection,
    );
    this.#messages = own.filter(({ ids }) => ids.length > 0).map(lasting(handlingUs));
    // A connection that begins with a message is an upload.
    const starts = this.#connections.map((each) => itemAt(each, 0)).filter(({ ids }) => ids.length === 0);
    this.#handshakes = starts.map(lasting(promptUs));
    const boots = indicesOf(story, (entry) => peer === 0 && entry.what === 'boot' && entry.node === node);
    this.#boots = boots.map((index) => lasting(handlingUs)({ index }));
  }

  /** `usual` are the patterns that any node has shown before the first fault. */
  stopped(usual: ReadonlySet<string>): readonly (readonly Act[])[] {
    const histories = groupBy(this.#acts, ({ pattern }) => pattern).filter(([{ pattern }]) => usual.has(pattern));
    const isStuck = this.#story.finding.kind === 'stuck';
    const unrenewed = isStuck ? histories.findLast((history) => this.#isUnrenewed(history)) : undefined;
    return histories.filter((history) => history === unrenewed || this.#hasStopped(history));
  }

  #hasStopped(history: readonly Act[]): boolean {
    const timesUs = [...new Set(history.map((act) => this.#timeOf(act)))];
    const lastUs = lastOf(timesUs);
    const periodUs = timesUs.slice(1).reduce((longest, us, nth) => Math.max(longest, us - itemAt(timesUs, nth)), 0);
    const overdueUs = lastUs + minMissed * Math.max(periodUs, promptUs);
    if (timesUs.length === 1 || overdueUs > lastOf(this.#story.entries).atUs) return false;
    const isHabit = timesUs.length >= minHabit && this.#messages.some(({ toUs }) => toUs < lastUs);
    const hasMetFault = this.#faults.some(
      ({ fromUs, toUs }) => fromUs <= lastUs + 2 * periodUs && toUs >= lastUs - periodUs,
    );
    const isBurst = lastUs - itemAt(timesUs, 0) < promptUs;
    const isPreparation = isBurst && this.#messages.every(({ fromUs }) => fromUs > lastUs);
    return (isHabit || hasMetFault) && !isPreparation && !this.#isOutOfOccasions(timesUs);
  }

  /** Whether the act has come only on kinds of occasions that have ended too. */
  #isOutOfOccasions(timesUs: readonly number[]): boolean {
    const ended = [this.#messages, this.#handshakes, this.#boots, this.#faults]
      .filter((kind) => kind.filter(({ fromUs }) => fromUs > lastOf(timesUs)).length < minMissed)
      .flat();
    return timesUs.every((us) => ended.some(({ fromUs, toUs }) => fromUs <= us && us <= toUs));
  }

  /** Whether a request was part of a handshake, and its connection has been lost or replaced. Only for a stuck run. */
  #isUnrenewed(history: readonly Act[]): boolean {
    const transfersOn = ({ transfer }: Act) =>
      this.#connections.find(([first]) => first?.connection === transfer?.connection) ?? [];
    const first = itemAt(history, 0);
    const isInHandshake = transfersOn(first).every(({ index, ids }) => index > first.index || ids.length === 0);
    const last = transfersOn(lastOf(history)).findLast(({ readIndex }) => readIndex !== undefined);
    if (!isInHandshake || last === undefined) return false;
    const end = this.#story.entries[endOfConnection(this.#story, last)];
    const isLost = end !== undefined && this.#faults.some(({ fromUs }) => fromUs <= end.atUs);
    return isLost || this.#handshakes.some(({ fromUs }) => fromUs > this.#timeOf(last));
  }

  #timeOf({ index }: Pick<Act, 'index'>): number {
    return itemAt(this.#story.entries, index).atUs;
  }
}
