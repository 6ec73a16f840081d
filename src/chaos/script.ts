/**
 * The operations and faults of one situation. Entries have the keys of a scenario file, with microseconds for durations
 * and bytes for sizes. A script keeps each value within the limits that the scenario states.
 */
import type { Alphabet, Range } from '../scenario/index.ts';

type Nodes = string | readonly string[];

/** The value of a fault's key `after`. */
export type EventData =
  | { readonly sent: string; readonly from: Nodes; readonly to: Nodes }
  | { readonly received: string; readonly from: Nodes; readonly to: Nodes }
  | { readonly wrote: Nodes }
  | { readonly synced: Nodes }
  | { readonly renamed: Nodes };

export type Cut =
  | { readonly isolate: Nodes }
  | { readonly between: readonly [Nodes, Nodes] }
  | { readonly from: Nodes; readonly to: Nodes };

/** A fault that ends a process. */
export type Restart =
  | { readonly crash: Nodes; readonly restart: number | 'never' }
  | { readonly deploy: Nodes; readonly restart: number }
  | { readonly upgrade: Nodes; readonly restart: number }
  | { readonly 'power-loss': Nodes; readonly restart: number | 'never'; readonly 'file-system'?: 'posix' };

export type Fault =
  | Restart
  | { readonly 'clock-step': Nodes; readonly by: number; readonly direction: 'forward' | 'back' }
  | ({ readonly for: number } & (
      | { readonly disconnect: Nodes; readonly silent?: true }
      | { readonly storm: Nodes }
      | { readonly partition: Cut }
      | { readonly clog: Cut }
      | { readonly grey: Nodes; readonly loss: `${number}%`; readonly delay: number }
      | { readonly 'stop-reading': Nodes }
      | { readonly 'slow-handler': Nodes }
      | { readonly pause: Nodes }
      | { readonly slow: Nodes; readonly cost: number }
      | { readonly 'disk-stall': Nodes }
      | { readonly 'disk-full': Nodes }
      | { readonly 'disk-fail': Nodes; readonly operation: 'sync' | 'write' | 'read' }
    ));

type Timing =
  | { readonly at: number }
  | { readonly after: EventData; readonly nth: number; readonly from: number; readonly until: number };

export type TimedFault = Timing & Fault;

export interface Sender {
  readonly client: string;
  readonly room: string;
}

interface Broadcasts {
  readonly client: string;
  readonly broadcast: string;
  readonly size: number;
  readonly alphabet?: Alphabet;
  readonly count?: number;
  readonly every?: number;
}

type Request =
  | { readonly client: string; readonly join: string }
  | { readonly client: string; readonly leave: string }
  | { readonly node: string; readonly command: string };

export type TimedOperation = { readonly at: number } & (Broadcasts | Request);

/** The messages of each sender. By default they are short, and come as fast as the service confirms them. */
export interface Series {
  readonly count?: number;
  readonly everyUs?: number;
  readonly sizeBytes?: number;
  readonly alphabet?: Alphabet;
}

export interface ScriptOptions {
  /** From a broadcast to its confirmation. */
  readonly messageUs: number;
  /** After this time, a message has arrived everywhere. */
  readonly settleUs: number;
  readonly sizeBytes: number;
  readonly limits: { readonly sizeBytes: Range; readonly absenceUs: number; readonly clockStepUs: number };
}

/** The shortest time that a link keeps its state. */
const minFaultUs = 1_000;

export class Script {
  readonly operations: TimedOperation[] = [];
  readonly faults: TimedFault[] = [];
  /** How many messages have an alphabet of their own, or are larger than usual. */
  specialMessages = 0;
  /** The time of the next entry. Only `wait`, `talk` and `outage` advance it. */
  nowUs = 0;
  readonly #options: ScriptOptions;

  constructor(options: ScriptOptions) {
    this.#options = options;
  }

  wait(us: number): void {
    this.nowUs += Math.ceil(Math.min(us, this.#options.limits.absenceUs));
  }

  /** Begins a series of messages. */
  send(senders: readonly Sender[], series: Series = {}): void {
    const { messageUs, limits } = this.#options;
    const { count = 1, everyUs = messageUs, sizeBytes = this.#options.sizeBytes, alphabet } = series;
    const size = Math.max(limits.sizeBytes.min, Math.min(limits.sizeBytes.max, sizeBytes));
    const isLarger = size > Math.max(this.#options.sizeBytes, limits.sizeBytes.min);
    if (isLarger || alphabet !== undefined) this.specialMessages += count * senders.length;
    const repetition = count > 1 && { count, every: Math.ceil(everyUs) };
    for (const { client, room } of senders)
      this.operations.push({
        at: this.nowUs,
        client,
        broadcast: room,
        size,
        ...(alphabet && { alphabet }),
        ...repetition,
      });
  }

  /** Begins a series of messages that lasts for `spanUs`. */
  spread(senders: readonly Sender[], count: number, spanUs: number): void {
    this.send(senders, { count, everyUs: Math.min(spanUs, this.#options.limits.absenceUs) / count });
  }

  /** Sends a series of messages, and waits until they should have arrived. */
  talk(senders: readonly Sender[], series: Series = {}): void {
    const { messageUs, settleUs } = this.#options;
    const { count = 1, everyUs = messageUs } = series;
    this.send(senders, series);
    this.nowUs += Math.ceil((count - 1) * Math.max(everyUs, messageUs) + settleUs);
  }

  request(request: Request): void {
    this.operations.push({ at: this.nowUs, ...request });
  }

  /** Begins a fault. */
  fault(fault: Fault): void {
    this.faults.push({ at: this.nowUs, ...this.#withinLimits(fault) });
  }

  /** Begins a fault, and waits for its end. */
  outage(fault: Fault): void {
    this.fault(fault);
    this.wait(lengthOf(fault));
  }

  /** Begins a fault at the `nth` such event within `windowUs` from now. */
  faultAfter(
    { event, nth }: { readonly event: EventData; readonly nth: number },
    windowUs: number,
    fault: Fault,
  ): void {
    const until = this.nowUs + Math.ceil(windowUs);
    this.faults.push({ after: event, nth, from: this.nowUs, until, ...this.#withinLimits(fault) });
  }

  #withinLimits(fault: Fault): Fault {
    const { absenceUs, clockStepUs } = this.#options.limits;
    const allowed = (us: number) => Math.max(minFaultUs, Math.min(Math.ceil(us), absenceUs));
    if ('by' in fault) return { ...fault, by: Math.min(fault.by, clockStepUs) };
    if ('for' in fault) return { ...fault, for: allowed(fault.for) };
    return fault.restart === 'never' ? fault : { ...fault, restart: allowed(fault.restart) };
  }
}

export function lengthOf(fault: Fault): number {
  if ('for' in fault) return fault.for;
  return 'restart' in fault && fault.restart !== 'never' ? fault.restart : 0;
}
