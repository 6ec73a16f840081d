import {
  type AnyPacket,
  type Disk,
  type Host,
  type NodeId,
  type Observer,
  observationNames,
  withPromises,
} from '../../../src/contract/index.ts';
import { FakeDisk } from './fake-disk.ts';

interface FakeTimer {
  readonly delayUs: number;
  readonly dueUs: number;
  readonly fire: () => void;
}

/** A host for one process: writes down, in order, all that the process does; its disk acts when it is told to. */
export class FakeHost<Packet extends AnyPacket> implements Host<Packet> {
  readonly id: NodeId;
  /** `send 2 done`, `disk write`, `observe delivered general 3 c1-1`. */
  readonly log: string[] = [];
  readonly sent: { readonly to: NodeId; readonly packet: Packet }[] = [];
  readonly timers = new Map<string, FakeTimer>();
  readonly files: Map<string, Uint8Array>;
  readonly fakeDisk: FakeDisk;
  readonly disk: Disk;
  readonly observe: Observer;
  readonly #drawn: number;
  #nowUs = 0;

  /** `drawn` is all that chance ever says here. */
  constructor(id: NodeId, files: ReadonlyMap<string, Uint8Array> = new Map(), drawn = 0.5) {
    this.id = id;
    this.#drawn = drawn;
    this.fakeDisk = new FakeDisk(files, (what) => this.log.push(`disk ${what.split(' ')[0]}`));
    this.disk = withPromises(this.fakeDisk);
    this.files = this.fakeDisk.files;
    const note = (name: string) => [
      name,
      (...report: readonly unknown[]) => this.log.push(['observe', name, ...report.map(tell)].join(' ')),
    ];
    this.observe = Object.fromEntries(observationNames.map(note)) as unknown as Observer;
  }

  wallClockUs(): number {
    return 0;
  }

  monotonicUs(): number {
    return this.#nowUs;
  }

  random(): number {
    return this.#drawn;
  }

  send(to: NodeId, packet: Packet): void {
    this.sent.push({ to, packet });
    this.log.push(`send ${to} ${packet.kind}`);
  }

  setTimer(name: string, delayUs: number, fire: () => void): void {
    this.timers.set(name, { delayUs, dueUs: this.#nowUs + delayUs, fire });
  }

  clearTimer(name: string): void {
    this.timers.delete(name);
  }

  fire(name: string): void {
    const timer = this.timers.get(name);
    if (timer === undefined) throw new Error(`no timer ${name} is armed`);
    this.timers.delete(name);
    timer.fire();
  }

  /** Lets time pass, and fires what is due by then; `then` is called after each timer. */
  wait(us: number, then: () => void = () => {}): void {
    const endUs = this.#nowUs + us;
    for (;;) {
      const [next] = [...this.timers].sort(([, a], [, b]) => a.dueUs - b.dueUs);
      if (next === undefined || next[1].dueUs > endUs) break;
      this.#nowUs = next[1].dueUs;
      this.fire(next[0]);
      then();
    }
    this.#nowUs = endUs;
  }

  /** Completes what the disk has been asked for, and what is asked for in turn; or what of that passes. */
  runDisk(passes?: (what: string) => boolean): void {
    this.fakeDisk.settle(passes);
  }

  /** The log since the last call. */
  news(): readonly string[] {
    return this.log.splice(0);
  }
}

/** Messages by id, lists in brackets. */
function tell(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(tell).join(' ')}]`;
  return typeof value === 'object' && value !== null && 'id' in value ? `${value.id}` : `${value}`;
}
