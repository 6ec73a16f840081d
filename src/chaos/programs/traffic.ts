/** The messages of a drawn run. Each costs a part of the run's budget, and none is sent after the run's end. */
import { formatDuration, type Range } from '../../scenario/index.ts';
import { formatSize } from '../../values/units.ts';
import type { RandomStream, ScenarioFragment } from '../random-stream.ts';

export interface Sender {
  readonly client: string;
  readonly room: string;
}

export interface TrafficOptions {
  readonly senders: readonly Sender[];
  /** A client that sends only along with all others. */
  readonly lurker: string | undefined;
  readonly sizeBytes: Range;
  readonly hasLargeMessages: boolean;
  /** The simulator events that one short message causes. */
  readonly messageEvents: number;
  /** Messages that would be sent later are left out. */
  readonly endUs: number;
}

/** The messages of each sender in a series. */
interface Series {
  readonly atUs: number;
  readonly count: number;
  readonly everyUs: number;
  readonly sizeBytes?: number;
}

/** So many bytes of a message take as much processor time as one event. */
const bytesPerEvent = 1_000;

export class Traffic {
  /** Entries for the scenario file's `operations:`. */
  readonly operations: ScenarioFragment[] = [];
  /** The estimated cost of the messages so far. */
  events = 0;
  /** A member that has left its room sends nothing. */
  absent: string | undefined;
  readonly #random: RandomStream;
  readonly #options: TrafficOptions;

  constructor(random: RandomStream, options: TrafficOptions) {
    this.#random = random;
    this.#options = options;
  }

  /** One sender in each of up to three clients. */
  several(): readonly Sender[] {
    const byClient = new Map(this.#options.senders.toReversed().map((sender) => [sender.client, sender]));
    return [...byClient.values()].slice(-3);
  }

  /** The client if it can send, else any sender. */
  from(client?: string): readonly Sender[] {
    return this.#drawSender((sender) => sender.client === client);
  }

  notFrom(client: string | undefined): readonly Sender[] {
    return this.#drawSender((sender) => sender.client !== client);
  }

  send(senders: readonly Sender[], { atUs, everyUs, count: all, sizeBytes = this.#drawSize(all) }: Series): void {
    const count = Math.min(all, Math.floor((this.#options.endUs - atUs) / Math.max(1, everyUs)));
    for (const { client, room } of new Set(count > 0 ? senders : [])) {
      this.events += count * this.#costOf(sizeBytes);
      this.operations.push({
        at: formatDuration(atUs),
        client,
        broadcast: room,
        size: formatSize(sizeBytes),
        ...(count > 1 && { count, every: formatDuration(everyUs) }),
      });
    }
  }

  /** Spreads messages over a span, from a random phase on. */
  spread(senders: readonly Sender[], atUs: number, spanUs: number, count: number): void {
    const everyUs = Math.floor(spanUs / count);
    this.send(senders, { atUs: atUs + this.#random.integer(0, everyUs), count, everyUs });
  }

  /** As many messages of about this size as cost so many events. At least one. */
  affordable(events: number, wantedBytes: number): { count: number; sizeBytes: number } {
    const sizeBytes = this.#allowed(Math.min(wantedBytes, events * bytesPerEvent));
    return { count: Math.max(1, Math.floor(events / this.#costOf(sizeBytes))), sizeBytes };
  }

  #costOf(sizeBytes: number): number {
    return this.#options.messageEvents + Math.floor(sizeBytes / bytesPerEvent);
  }

  #drawSize(count: number): number {
    const isLarge = this.#options.hasLargeMessages && this.#random.chance(60);
    return this.#allowed(isLarge ? this.#random.logUniform(1_000, 100_000 / count) : this.#random.logUniform(10, 200));
  }

  #allowed(sizeBytes: number): number {
    const { min, max } = this.#options.sizeBytes;
    return Math.max(min, Math.min(max, sizeBytes));
  }

  /** Empty if nobody can send. */
  #drawSender(isPreferred: (sender: Sender) => boolean): readonly Sender[] {
    const { senders, lurker } = this.#options;
    const present = senders.filter(({ client }) => client !== this.absent);
    const active = preferring(present, ({ client }) => client !== lurker);
    const candidates = preferring(active, isPreferred);
    return candidates.length === 0 ? [] : [this.#random.oneOf(candidates)];
  }
}

function preferring(senders: readonly Sender[], isPreferred: (sender: Sender) => boolean): readonly Sender[] {
  return senders.some(isPreferred) ? senders.filter(isPreferred) : senders;
}
