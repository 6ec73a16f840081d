/**
 * Random histories of clients that report lists. Client 1 sends, edits and deletes, one request at a time, and shows
 * each of its messages at once. The devices and the reads make random mistakes. All events are close in time, so
 * nothing is late.
 */
import type { EventOf, HistoryEvent, HistoryFact } from '../../../../src/checker/index.ts';
import { completeGuarantees, type Outcome } from '../../../../src/contract/index.ts';
import { runs } from '../../runs.ts';
import { type Choices, choicesOf } from '../choices.ts';

const room = 'general';
const members = [1, 2, 3];

export const tombstone = 'this message was deleted';

export const combinations = [undefined, 'total' as const].flatMap((order) =>
  [true, false].map((persisted) => completeGuarantees({ ...(order && { order }), persisted, history: 'all' })),
);

export function* histories() {
  for (const guarantees of combinations) {
    for (let seed = 0; seed < runs(4_000, 600); seed++)
      yield { seed, guarantees, events: new Chat(choicesOf([guarantees, seed])).run() };
  }
}

interface Message {
  readonly id: string;
  /** The text that the server has. */
  text: string;
  /** The texts that a mistake may show. */
  readonly versions: string[];
}

type Entry = EventOf<'listed'>['entries'][number];

class Chat {
  readonly #events: HistoryEvent[] = [];
  readonly #choices: Choices;
  readonly #messages: Message[] = [];
  /** The first halves of the messages whose send has failed. */
  readonly #halves: Entry[] = [];
  /** Without tombstones, a deleted message leaves the list, and each list is whole. */
  readonly #hasTombstones: boolean;
  #removed: number | undefined;

  constructor(choices: Choices) {
    this.#choices = choices;
    this.#hasTombstones = choices.once(2);
  }

  run(): readonly HistoryEvent[] {
    const choices = this.#choices;
    for (const node of members) this.#add({ type: 'joined', node, room });
    this.#send('first');
    for (let steps = choices.below(30); steps > 0; steps--) this.#step();
    this.#send('last');
    for (const node of members) if (node !== this.#removed || choices.once(3)) this.#show(node, true);
    if (choices.once(3)) this.#add({ type: 'compared', node: 2, peer: 1, room });
    if (choices.once(4)) this.#readNewest();
    if (!choices.once(4)) this.#read('final', this.#entriesOf(this.#messages, true));
    return this.#events;
  }

  #step(): void {
    const action = this.#choices.below(24);
    const node = this.#choices.pick(members)!;
    if (action < 4) this.#send(`m${this.#events.length}`);
    else if (action < 9) this.#change('edit');
    else if (action < 11) this.#change('delete');
    else if (action < 20 && (node !== this.#removed || this.#choices.once(2))) this.#show(node, false);
    else if (action === 20) this.#add({ type: 'restarted', node: Math.max(2, node) });
    else if (action === 21) this.#crash();
    else if (action === 22) this.#streamHalf();
    else if (action === 23) this.#remove(3);
  }

  #add(fact: HistoryFact): void {
    this.#events.push({ ...fact, seq: this.#events.length, atUs: 100 * this.#events.length });
  }

  #send(id: string): void {
    const text = `${id} original`;
    this.#messages.push({ id, text, versions: [text] });
    this.#add({ type: 'sent', node: 1, room, message: id, content: text });
    this.#add({ type: 'outcome', message: id, outcome: 'acknowledged' });
    this.#show(1, false);
  }

  #streamHalf(): void {
    const message = `m${this.#events.length}`;
    this.#add({ type: 'sent', node: 1, room, message, content: `${message} original` });
    this.#halves.push({ message, content: `${message} orig`, isPending: true });
    this.#crash();
    this.#add({ type: 'outcome', message, outcome: 'unknown' });
  }

  #crash(): void {
    for (const type of ['fault', 'recovered'] as const) this.#add({ type, scope: 'crash', node: 9 });
  }

  #change(type: 'edit' | 'delete'): void {
    const message = this.#choices.pick(this.#messages.slice(1).filter(({ versions }) => !versions.includes(tombstone)));
    if (message === undefined) return;
    const change = `change${this.#events.length}`;
    const text = type === 'edit' ? `${message.id} ${change}` : tombstone;
    const outcome = this.#choices.pick<Outcome>(['acknowledged', 'acknowledged', 'unknown', 'rejected'])!;
    this.#add({ type, node: 1, change, message: message.id, content: type === 'edit' ? text : undefined });
    this.#add({ type: 'outcome', message: change, outcome });
    if (type === 'edit' || outcome !== 'rejected') message.versions.push(text);
    if (outcome === 'acknowledged' || (outcome === 'unknown' && this.#choices.once(2))) message.text = text;
  }

  #remove(node: number): void {
    if (this.#removed !== undefined) return;
    this.#removed = node;
    this.#add({ type: 'removing', node, room, change: 'removal' });
    this.#add({ type: 'outcome', message: 'removal', outcome: this.#choices.once(4) ? 'unknown' : 'acknowledged' });
  }

  /** An entry may have any version. At the end, one that nobody has deleted may also be missing. */
  #entriesOf(messages: readonly Message[], isFinal: boolean): readonly Entry[] {
    return messages.flatMap(({ id, text, versions }) => {
      const content = this.#choices.once(6) ? this.#choices.pick(versions)! : text;
      const mayBeMissing = isFinal && !versions.includes(tombstone) && id !== 'last' && id !== 'first';
      const isMissing = (mayBeMissing && this.#choices.once(16)) || (content === tombstone && !this.#hasTombstones);
      return isMissing ? [] : { message: id, content, isPending: false };
    });
  }

  #show(node: number, isFinal: boolean): void {
    const choices = this.#choices;
    const isFromStart = node === 1 || !this.#hasTombstones || choices.once(2);
    const shown = this.#messages.slice(isFromStart ? 0 : choices.below(this.#messages.length));
    const mayBePending = ({ message }: Entry) =>
      isFinal && message.startsWith('m') && this.#messages.find(({ id }) => id === message)!.versions.length === 1;
    const entries = [
      ...this.#entriesOf(shown, isFinal).map((entry) => ({
        ...entry,
        isPending: mayBePending(entry) && choices.once(16),
      })),
      ...this.#halves.filter(() => choices.once(4)),
    ];
    const state = JSON.stringify({ unread: Number(choices.once(4)) });
    this.#add({ type: 'listed', node, room, keptAbove: 0, entries, keptBelow: 0, isFromStart, state });
  }

  #readNewest(): void {
    const kept = this.#messages.filter(({ versions }) => !versions.includes(tombstone));
    const items = kept.filter(() => !this.#choices.once(4)).map(({ id, text }) => ({ message: id, content: text }));
    this.#read('newest', items);
  }

  #read(extent: 'newest' | 'final', items: EventOf<'read'>['items']): void {
    this.#add({ type: 'read', node: 5, room, extent, startedSeq: this.#events.length, items });
  }
}
