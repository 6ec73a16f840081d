/**
 * The operations and faults of one situation, and the world that they need. A script keeps each value within the limits
 * and the model that the scenario states.
 */
import type { Model } from '../contract/index.ts';
import type { Alphabet, Range } from '../scenario/index.ts';

/** Names, or `it` for the node of the event that a fault waits for. */
export type Nodes = string | readonly string[];

/** The value of a fault's key `after`. */
export type EventData =
  | { readonly sent: string; readonly from: Nodes; readonly to: Nodes }
  | { readonly received: string; readonly from: Nodes; readonly to: Nodes }
  | { readonly wrote: Nodes }
  | { readonly synced: Nodes }
  | { readonly renamed: Nodes }
  | { readonly 'crash-point': Nodes }
  | { readonly sometimes: string; readonly of: Nodes };

export type Cut =
  | { readonly isolate: Nodes }
  | { readonly between: readonly [Nodes, Nodes] }
  | { readonly from: Nodes; readonly to: Nodes };

type OfNodes<Verb, Keys = unknown> = { readonly verb: Verb; readonly target: Nodes } & Keys;

/** `forUs` is the length of the fault, or the time until the restart. Infinite: the node never returns. */
type LastingFault = { readonly forUs: number } & (
  | OfNodes<'crash' | 'deploy' | 'upgrade' | 'power-loss' | 'posix-power-loss'>
  | OfNodes<'disconnect' | 'silent-disconnect' | 'storm' | 'stop-reading' | 'slow-handler'>
  | OfNodes<'second-tab' | 'hide-tab' | 'restart-browser'>
  | OfNodes<'pause' | 'disk-stall' | 'disk-full' | 'failing-syncs' | 'failing-writes'>
  | OfNodes<'slow', { readonly costUs: number }>
  | OfNodes<'grey', { readonly delayUs: number; readonly lossPpm: number }>
  | { readonly verb: 'partition' | 'clog'; readonly target: Cut }
);

export type Fault =
  | LastingFault
  /** A negative step goes back. */
  | OfNodes<'clock-step', { readonly byUs: number }>
  | OfNodes<'rot' | 'reload'>
  | { readonly verb: 'reset'; readonly target: Cut };

export const crashVerbs: readonly Fault['verb'][] = ['crash', 'power-loss', 'posix-power-loss'];

/** A fault waits for the `nth` such event, and then for `waitUs`. */
export interface Trigger {
  readonly event: EventData;
  readonly nth: number;
  readonly waitUs?: number;
}

export interface TimedFault {
  readonly fault: Fault;
  readonly atUs: number;
  /** Events count from `atUs`, or from the first boot. */
  readonly trigger: (Trigger & { readonly windowUs: number; readonly isInStartup: boolean }) | undefined;
  /** The situation has had its effect also without this fault. */
  readonly isOptional: boolean;
}

export interface Sender {
  readonly client: string;
  readonly room: string;
}

export interface Broadcasts extends Sender, Required<Omit<Series, 'alphabet' | 'isLoad'>> {
  readonly kind: 'broadcast';
  readonly alphabet: Alphabet | undefined;
  /** Of a single message that is changed later. */
  readonly name?: string;
}

export type MessageChange = 'edit' | 'delete';

export type CommandArguments = Readonly<Record<string, string | number | boolean>>;

type Request =
  | ({ readonly kind: 'join' | 'leave' } & Sender)
  | { readonly kind: MessageChange; readonly client: string; readonly name: string }
  | ({ readonly kind: 'kick'; readonly member: string } & Sender)
  | { readonly kind: 'command'; readonly node: string; readonly name: string; readonly arguments?: CommandArguments };

export type TimedOperation = { readonly atUs: number } & (Broadcasts | Request);

/** The messages of each sender. By default they are short, and come as fast as the service confirms them. */
export interface Series {
  readonly count?: number;
  readonly everyUs?: number;
  readonly sizeBytes?: number;
  readonly alphabet?: Alphabet;
  /** The count is the point of the series, so a page types all of it if no plain client sends. */
  readonly isLoad?: true;
}

/** The differences from the default world. Situations share a run only if their worlds are equal. */
export interface World {
  readonly rooms?: readonly string[];
  /** The number of `users` that take part. Default: one for each copy. */
  readonly clients?: number;
  readonly settings?: Readonly<Record<string, number>>;
}

export interface ScriptOptions {
  /** From a broadcast to its confirmation. */
  readonly messageUs: number;
  /** After this time, a message has arrived everywhere. */
  readonly settleUs: number;
  readonly sizeBytes: number;
  /** The clients that are pages. */
  readonly pages: readonly string[];
  readonly model: Pick<Model, 'links' | 'failures'>;
  readonly limits: { readonly sizeBytes: Range; readonly absenceUs: number; readonly clockStepUs: number };
}

/** The shortest time that a link keeps its state. */
const minFaultUs = 1_000;

/** The messages that a page types in one series: beside a plain client, which sends the bulk, and without one. */
const maxSeriesOfPage = { besidePlain: 4, alone: 10 };

export class Script {
  operations: TimedOperation[] = [];
  readonly faults: TimedFault[] = [];
  world: World = {};
  /** `last`: it changes the system for good, or makes all that follows dear. `alone`: it needs the run's first boot. */
  placeInRun: 'any' | 'last' | 'alone' = 'any';
  /** It tries sizes that the service need not take. */
  triesSizes = false;
  /** The time of the next entry. Only `wait`, `waitForEnd` and `talk` advance it. */
  nowUs = 0;
  readonly #options: ScriptOptions;
  readonly #silentClients = new Set<string>();
  /** How many messages have an alphabet of their own, or are larger than usual. */
  #specialMessages = 0;
  #trigger: TimedFault['trigger'];
  #isOptional = false;
  #namedCount = 0;

  constructor(options: ScriptOptions) {
    this.#options = options;
  }

  /** An empty script with the same limits. */
  draft(): Script {
    return new Script(this.#options);
  }

  /** The time by which the last operation has happened, and the last fault has ended. */
  get endUs(): number {
    return Math.max(0, ...this.operations.map(endOfOperation), ...this.faults.map(endOfFault));
  }

  /** So many refusals leave its special messages without effect. A service must take each size that is stated. */
  get tooManyRefusals(): number {
    const triesStatedSizes = this.triesSizes && Number.isFinite(this.#options.limits.sizeBytes.max);
    return triesStatedSizes ? 1 : this.#specialMessages || Number.POSITIVE_INFINITY;
  }

  /** The wait is an absence of traffic, so the scenario may limit it. */
  wait(us: number): void {
    this.nowUs += Math.ceil(Math.min(us, this.#options.limits.absenceUs));
  }

  waitForEnd(): void {
    this.nowUs = Math.max(this.nowUs, this.endUs);
  }

  /** Begins a series of messages. */
  send(all: readonly Sender[], series: Series = {}): void {
    const senders = all.filter(({ client }) => !this.#silentClients.has(client));
    const { messageUs } = this.#options;
    const { count: wanted = 1, everyUs = messageUs, alphabet } = series;
    const sizeBytes = this.#sizeWithinLimits(series.sizeBytes);
    for (const sender of senders) {
      const count = Math.min(wanted, this.#maxCountOf(sender, senders, series));
      if (this.isSpecial({ sizeBytes, alphabet })) this.#specialMessages += count;
      // A shorter series takes the same time.
      const timing = {
        atUs: this.nowUs,
        count,
        everyUs: Math.ceil(count < wanted ? (everyUs * wanted) / count : everyUs),
      };
      this.operations.push({ ...timing, ...sender, kind: 'broadcast', sizeBytes, alphabet });
    }
  }

  /** The user of a page waits for each confirmation, so a faster series only gets fewer messages into its time. */
  #maxCountOf(sender: Sender, senders: readonly Sender[], { count = 1, everyUs, isLoad }: Series): number {
    const isPage = ({ client }: Sender) => this.#options.pages.includes(client);
    if (!isPage(sender)) return Number.POSITIVE_INFINITY;
    if (!senders.every(isPage)) return maxSeriesOfPage.besidePlain;
    if (isLoad) return count;
    const inTime = everyUs ? Math.ceil((count * everyUs) / this.#options.messageUs) : count;
    return Math.min(inTime, maxSeriesOfPage.alone);
  }

  /** Sends one message, and returns the name by which a request can change it. */
  sendNamed(
    { client, room }: Sender,
    { sizeBytes, alphabet }: Partial<Pick<Broadcasts, 'sizeBytes' | 'alphabet'>> = {},
  ): string {
    const name = `m${++this.#namedCount}`;
    const message = { count: 1, everyUs: 0, sizeBytes: this.#sizeWithinLimits(sizeBytes), alphabet, name };
    this.operations.push({ atUs: this.nowUs, kind: 'broadcast', client, room, ...message });
    return name;
  }

  /** Whether the message is larger than usual, or has a hard text. */
  isSpecial({ sizeBytes, alphabet }: Pick<Broadcasts, 'sizeBytes' | 'alphabet'>): boolean {
    return sizeBytes > this.#sizeWithinLimits() || alphabet !== undefined;
  }

  #sizeWithinLimits(wanted = this.#options.sizeBytes): number {
    const { min, max } = this.#options.limits.sizeBytes;
    return Math.max(min, Math.min(max, wanted));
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

  /** The client sends no message in this script. A service need not answer one from outside the room. */
  silence(client: string): void {
    this.#silentClients.add(client);
    this.operations = this.operations.filter((each) => !isAboutMessage(each) || each.client !== client);
  }

  request(request: Request): void {
    this.operations.push({ atUs: this.nowUs, ...request });
  }

  /** Begins a fault. */
  fault(fault: Fault): void {
    const timing = { atUs: this.nowUs, trigger: this.#trigger, isOptional: this.#isOptional };
    this.faults.push({ fault: this.#withinLimits(this.#withinModel(fault)), ...timing });
    if (this.#isCrashStop(fault)) this.endRun();
  }

  /** The faults of `write` wait for the trigger, at most for `windowUs`. */
  after(trigger: Trigger, windowUs: number, write: () => void): void {
    this.#trigger = { ...trigger, windowUs: Math.ceil(windowUs), isInStartup: false };
    write();
    this.#trigger = undefined;
  }

  /** The faults of `write` wait for an event of the first boot. */
  inStartup(trigger: Trigger, write: () => void): void {
    this.placeInRun = 'alone';
    this.#trigger = { ...trigger, windowUs: 0, isInStartup: true };
    write();
    this.#trigger = undefined;
  }

  /** The faults of `write` are no part of the situation's effect. */
  optional(write: () => void): void {
    const wasOptional = this.#isOptional;
    this.#isOptional = true;
    write();
    this.#isOptional = wasOptional;
  }

  /** No other situation follows in the run. */
  endRun(): void {
    if (this.placeInRun === 'any') this.placeInRun = 'last';
  }

  /** Entries that `write` begins at another time. The time of the script stays. */
  at(atUs: number, write: () => void): void {
    const { nowUs } = this;
    this.nowUs = Math.ceil(atUs);
    write();
    this.nowUs = nowUs;
  }

  #isCrashStop({ verb }: Fault): boolean {
    return this.#options.model.failures === 'crash-stop' && crashVerbs.includes(verb);
  }

  #withinModel(fault: Fault): Fault {
    if ('forUs' in fault && this.#isCrashStop(fault)) return { ...fault, forUs: Number.POSITIVE_INFINITY };
    if (this.#options.model.links === 'fair-loss') return fault;
    if (fault.verb === 'partition') return { ...fault, verb: 'clog' };
    return fault.verb === 'grey' ? { ...fault, lossPpm: 0 } : fault;
  }

  #withinLimits(fault: Fault): Fault {
    const { absenceUs, clockStepUs } = this.#options.limits;
    if (fault.verb === 'clock-step')
      return { ...fault, byUs: Math.sign(fault.byUs) * Math.min(Math.abs(fault.byUs), clockStepUs) };
    if (!('forUs' in fault) || fault.forUs === Number.POSITIVE_INFINITY) return fault;
    return { ...fault, forUs: Math.max(minFaultUs, Math.min(Math.ceil(fault.forUs), absenceUs)) };
  }
}

/** Whether it sends, edits or deletes a message. */
export function isAboutMessage(operation: TimedOperation): operation is TimedOperation & { readonly client: string } {
  return operation.kind === 'broadcast' || operation.kind === 'edit' || operation.kind === 'delete';
}

function endOfOperation(operation: TimedOperation): number {
  return operation.atUs + (operation.kind === 'broadcast' ? (operation.count - 1) * operation.everyUs : 0);
}

export function endOfFault({ atUs, trigger, fault }: TimedFault): number {
  const lengthUs = 'forUs' in fault && Number.isFinite(fault.forUs) ? fault.forUs : 0;
  return atUs + (trigger?.windowUs ?? 0) + lengthUs;
}
