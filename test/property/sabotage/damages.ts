/**
 * Damages a sound history, and says from the manual's guarantees whether the result must be a finding. This file knows
 * no exemption and no path: a message is either far from every fault, or no finding is required.
 */
import type { EventOf, HistoryEvent, MessageCopy } from '../../../src/checker/index.ts';
import type { Recording } from './recordings.ts';

type Delivery = EventOf<'delivered'>;

export interface Damage {
  readonly kind: string;
  readonly place: string;
  readonly isFar: boolean;
  readonly mustBeFound: boolean;
  readonly mustChangeLedger?: boolean;
  apply(): readonly HistoryEvent[];
}

/** How many places a repeat or a swap moves a message. */
const distances = [1, 2, 5];

export class Facts {
  readonly recording: Recording;
  readonly deliveries: readonly Delivery[];
  readonly #faults: readonly HistoryEvent[];
  readonly #sendings: readonly EventOf<'sent'>[];

  constructor(recording: Recording) {
    const { events } = recording;
    this.recording = recording;
    this.deliveries = events.filter((event) => event.type === 'delivered');
    this.#faults = events.filter(({ type }) => type === 'fault' || type === 'recovered');
    this.#sendings = events.filter((event) => event.type === 'sent');
  }

  sendingOf({ message }: MessageCopy): EventOf<'sent'> {
    return this.#sendings.find((sent) => sent.message === message)!;
  }

  /**
   * Whether each fault ended `heal.within` before the first event, or began when the last was overdue. That takes the
   * latency limit, and then `heal.within`. No recorded fault lasts long enough to enclose this time.
   */
  isFar(first: HistoryEvent, last = first): boolean {
    const { heal, deadlines } = this.recording.scenario;
    const fromUs = first.atUs! - heal.withinUs;
    const untilUs = last.atUs! + deadlines.deliveryUs + heal.withinUs;
    return this.#faults.every(({ atUs }) => atUs! < fromUs || atUs! > untilUs);
  }

  /** All consumers of a queue are one receiver. */
  isOnlyDelivery({ message, node }: Delivery): boolean {
    const isQueue = this.recording.scenario.guarantees.to === 'one';
    return this.deliveries.filter((each) => each.message === message && (isQueue || each.node === node)).length === 1;
  }

  /** A subscription must show before the sending, and before the damage begins. */
  forbidsDrop(delivery: Delivery, damageSeq = delivery.seq): boolean {
    const { events, scenario } = this.recording;
    const sent = this.sendingOf(delivery);
    if (!this.isFar(sent, delivery)) return false;
    if (['members', 'one'].includes(scenario.guarantees.to)) return true;
    return events
      .slice(0, Math.min(sent.seq, damageSeq))
      .filter((event) => event.type === 'subscribed' || event.type === 'delivered')
      .some(
        (event) => 'node' in event && 'room' in event && event.node === delivery.node && event.room === delivery.room,
      );
  }

  forbidsSwap(first: MessageCopy, second: MessageCopy): boolean {
    const { order } = this.recording.scenario.guarantees;
    return (
      order.includes('total') ||
      (order.includes('per-sender') && this.sendingOf(first).node === this.sendingOf(second).node)
    );
  }

  get forbidsRepeat(): boolean {
    return this.recording.scenario.guarantees.delivery !== 'at-least-once';
  }
}

export function altered<Copy extends MessageCopy>(copy: Copy): Copy {
  return { ...copy, content: `${copy.content}?` };
}

function movedTo({ seq, atUs }: HistoryEvent, delivery: Delivery): Delivery {
  return { ...delivery, seq, atUs };
}

function* damagesOfDelivery(facts: Facts, delivery: Delivery): Generator<Damage> {
  const { events } = facts.recording;
  const { seq, node, message } = delivery;
  const base = {
    place: `${message} at node ${node}, event ${seq}`,
    isFar: facts.isFar(facts.sendingOf(delivery), delivery),
  };
  yield {
    ...base,
    kind: 'drop',
    mustBeFound: facts.forbidsDrop(delivery),
    mustChangeLedger: facts.isOnlyDelivery(delivery),
    apply: () => events.toSpliced(seq, 1),
  };
  yield { ...base, kind: 'alter', mustBeFound: base.isFar, apply: () => events.with(seq, altered(delivery)) };
  const silenced = facts.deliveries.filter((each) => each.node === node && each.seq >= seq);
  yield {
    ...base,
    kind: 'silence',
    // A silence that begins near a fault must still end.
    mustBeFound: silenced.some((each) => facts.forbidsDrop(each, seq)),
    mustChangeLedger: facts.isOnlyDelivery(delivery),
    apply: () => events.filter((event) => event.type !== 'delivered' || !silenced.includes(event)),
  };
}

function* movesOfDelivery(facts: Facts, delivery: Delivery): Generator<Damage> {
  const { events } = facts.recording;
  const { seq, node, room, message } = delivery;
  const following = facts.deliveries.filter((each) => each.node === node && each.room === room && each.seq >= seq);
  for (const other of distances.flatMap((distance) => following[distance] ?? [])) {
    const isFar = facts.isFar(facts.sendingOf(delivery), other) && !facts.sendingOf(other).isProbe;
    const base = { place: `${message} at node ${node}, from event ${seq} to ${other.seq}`, isFar };
    const copy = movedTo(other, delivery);
    yield {
      ...base,
      kind: 'repeat',
      mustBeFound: isFar && facts.forbidsRepeat,
      apply: () => events.toSpliced(other.seq, 0, copy),
    };
    // Both come at the later time. A delivery before its sending would be a finding in any order.
    yield {
      ...base,
      kind: 'swap',
      mustBeFound: isFar && facts.forbidsSwap(delivery, other),
      apply: () => events.toSpliced(other.seq + 1, 0, copy).toSpliced(seq, 1),
    };
  }
}

function* damagesOfRead(facts: Facts, read: EventOf<'read'>): Generator<Damage> {
  const { items } = read;
  for (const [index, item] of items.entries()) {
    const sent = facts.sendingOf(item);
    if (sent.isProbe) continue;
    const damage = (kind: string, isForbidden: boolean, changed: readonly MessageCopy[], other = item): Damage => {
      const isFar = facts.isFar(sent, facts.sendingOf(other));
      return {
        kind: `${kind} in the final read`,
        place: `${item.message} and ${other.message}`,
        isFar,
        mustBeFound: isFar && isForbidden,
        apply: () => facts.recording.events.with(read.seq, { ...read, items: changed }),
      };
    };
    yield damage('drop', facts.recording.scenario.guarantees.history === 'all', items.toSpliced(index, 1));
    yield damage('alter', true, items.with(index, altered(item)));
    for (const otherIndex of distances.map((distance) => index + distance)) {
      const other = items[otherIndex];
      if (other === undefined) continue;
      yield damage('repeat', facts.forbidsRepeat, items.toSpliced(otherIndex, 0, item), other);
      yield damage('swap', facts.forbidsSwap(item, other), items.with(index, other).with(otherIndex, item), other);
    }
  }
}

/** A probe may be replaced by the next one, so no damage aims at probes. */
export function damagesOf(recording: Recording): Damage[] {
  const facts = new Facts(recording);
  return recording.events.flatMap((event) => {
    if (event.type === 'read' && event.extent === 'final') return [...damagesOfRead(facts, event)];
    if (event.type !== 'delivered' || facts.sendingOf(event).isProbe) return [];
    return [...damagesOfDelivery(facts, event), ...movesOfDelivery(facts, event)];
  });
}
