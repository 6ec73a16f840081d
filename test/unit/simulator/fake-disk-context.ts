/**
 * A world around one disk: a clock, decisions taken by hand (plain where none is), and a reader
 * that rebuilds the durable files from what it is told, and refuses to be told nonsense.
 */
import { type Disk, type DiskCallback, type DiskError, withPromises } from '../../../src/contract/index.ts';
import type { DiskCompletion, DiskContext } from '../../../src/simulator/disk/context.ts';
import { SimDisk } from '../../../src/simulator/disk/disk.ts';
import { type DiskFaults, noFaults } from '../../../src/simulator/disk/operations.ts';
import type { LatencyDistribution } from '../../../src/simulator/engine/latency.ts';
import { type Decision, type DiskDecision, idOf, type OperationId } from '../../../src/simulator/random/index.ts';

interface Submission {
  readonly dueUs: number;
  readonly completion: DiskCompletion;
}

/** Takes 100 µs, or what is drawn. */
export const steady: LatencyDistribution = { medianUs: 100, draw: (word) => word % 1000 };

export class FakeDiskContext {
  nowUs = 0;
  incarnation = 1;
  /** By decision ID. All others have their defaults. */
  readonly decided = new Map<string, number>();
  /** Answers what is not decided by hand, if set. */
  draws: ((decisionId: string) => number) | undefined;
  readonly asked = new Set<string>();
  readonly counters = new Map<string, number>();
  readonly durable = new Map<string, Uint8Array>();
  readonly told: string[] = [];
  readonly disk: SimDisk;
  #submissions: Submission[] = [];

  /** Of bad copies. */
  readonly damages: string[] = [];
  failures = 0;

  constructor(initial?: ReadonlyMap<string, Uint8Array>, sectorBytes = 4, faults: Partial<DiskFaults> = {}) {
    const model = { latency: steady, sectorBytes, faults: { ...noFaults, ...faults } };
    this.disk = new SimDisk({ node: { id: 1, name: 's1' }, model, context: this.#context(), initial });
  }

  /** The disk of the incarnation that lives. */
  get port(): Disk {
    return withPromises(
      this.disk.processDisk(this.incarnation, { check: () => undefined, passCrashPoint: () => true }),
    );
  }

  #context(): DiskContext {
    return {
      decisions: this,
      counters: this,
      completions: {
        schedule: (_node, delayUs, completion) => {
          this.#submissions.push({ dueUs: this.nowUs + delayUs, completion });
        },
      },
      durableChangeListener: {
        changed: (_node, ...change) => this.changed(...change),
        removed: (_node, file) => this.removed(file),
        synced: () => this.synced(),
      },
      onDamage: (_node, damage) => this.damages.push(damage),
    };
  }

  decide(decision: Decision, plain: number, draw: (word: number) => number): number {
    const decisionId = idOf(decision);
    if (this.asked.has(decisionId)) throw new Error(`${decisionId} is asked twice`);
    this.asked.add(decisionId);
    return this.decided.get(decisionId) ?? (this.draws === undefined ? plain : draw(this.draws(decisionId)));
  }

  count(counter: string): void {
    this.counters.set(counter, (this.counters.get(counter) ?? 0) + 1);
  }

  changed(file: string, from: number, to: number, bytes: Uint8Array): void {
    this.told.push(`${file} ${from}..${to} ${text(bytes)}`);
    const old = this.durable.get(file) ?? new Uint8Array(0);
    if (from > old.length) throw new Error(`told of ${file} from ${from}, but it ends at ${old.length}`);
    if (bytes.length > to - from) throw new Error(`told of ${bytes.length} bytes in ${from}..${to}`);
    const cut = bytes.length < to - from;
    const now = new Uint8Array(cut ? from + bytes.length : Math.max(old.length, to));
    now.set(old.subarray(0, now.length));
    now.set(bytes, from);
    this.durable.set(file, now);
  }

  removed(file: string): void {
    this.told.push(`${file} removed`);
    if (!this.durable.delete(file)) throw new Error(`told that ${file} is removed, but it was not there`);
  }

  synced(): void {
    this.told.push('synced');
  }

  /** Lets time pass until nothing is in flight, or until `untilUs`. */
  run(untilUs = Number.POSITIVE_INFINITY): void {
    for (;;) {
      const next = this.#submissions.reduce<Submission | undefined>(
        (first, each) => (first === undefined || each.dueUs < first.dueUs ? each : first),
        undefined,
      );
      if (next === undefined || next.dueUs > untilUs) break;
      this.#submissions = this.#submissions.filter((each) => each !== next);
      this.nowUs = next.dueUs;
      const { complete, incarnation } = next.completion;
      const answer = complete();
      if (answer?.failure === 'io' || answer?.failure === 'full') this.failures++;
      if (incarnation === this.incarnation) answer?.done();
    }
    if (untilUs !== Number.POSITIVE_INFINITY) this.nowUs = untilUs;
  }

  crash(): void {
    this.disk.crash();
    this.incarnation++;
  }

  losePower(): void {
    this.disk.losePower();
    this.incarnation++;
  }

  /** Issues, runs until nothing is in flight, and gives the answer. */
  ask<Value>(issue: (disk: Disk, done: DiskCallback<Value>) => void): { error: DiskError | undefined; value: Value } {
    let answer: { error: DiskError | undefined; value: Value } | undefined;
    issue(this.port, (error, value) => {
      if (answer !== undefined) throw new Error('answered twice');
      answer = { error, value };
    });
    this.run();
    if (answer === undefined) throw new Error('not answered');
    return answer;
  }

  /** Writes, and runs until nothing is in flight. */
  write(file: string, offset: number, content: string): void {
    this.ask<undefined>((disk, done) => disk.write(file, offset, bytes(content), done));
  }

  truncate(file: string, size: number): void {
    this.ask<undefined>((disk, done) => disk.truncate(file, size, done));
  }

  sync(file: string): void {
    this.ask<undefined>((disk, done) => disk.sync(file, done));
  }

  syncDirectory(): void {
    this.ask<undefined>((disk, done) => disk.syncDirectory(done));
  }

  rename(from: string, to: string): void {
    this.ask<undefined>((disk, done) => disk.rename(from, to, done));
  }

  remove(file: string): void {
    this.ask<undefined>((disk, done) => disk.remove(file, done));
  }

  /** A file written, synced and named for good. */
  establish(file: string, content: string): void {
    this.write(file, 0, content);
    this.sync(file);
    this.syncDirectory();
  }

  /** What a process would find: name → content; zero bytes as dots. */
  files(): Record<string, string> {
    const names = this.ask<readonly string[]>((disk, done) => disk.list(done)).value;
    return Object.fromEntries(names.map((name) => [name, text(this.content(name))]));
  }

  /** As `files`, of what the reader was told. */
  durableFiles(): Record<string, string> {
    return Object.fromEntries([...this.durable].sort().map(([name, content]) => [name, text(content)]));
  }

  content(file: string): Uint8Array {
    const size = this.ask<number>((disk, done) => disk.size(file, done)).value;
    return this.ask<Uint8Array>((disk, done) => disk.read(file, 0, size, done)).value;
  }
}

/** Loses what is listed, keeps the rest, and says what was asked and counted. */
export function losing(...lost: string[]) {
  const asked: string[] = [];
  const counted: string[] = [];
  return {
    asked,
    counted,
    tornHalf: (): 0 => 0,
    isKept: ({ operation, sector, what }: DiskDecision) => {
      const name = sector === undefined ? `${operation} ${what}` : `${operation} sector ${sector} ${what}`;
      asked.push(name);
      return !lost.includes(name);
    },
    count: (counter: string) => {
      counted.push(counter);
    },
  };
}

export function bytes(content: string): Uint8Array {
  return new TextEncoder().encode(content);
}

/** Zero bytes as dots. */
export function text(content: Uint8Array): string {
  return new TextDecoder().decode(content).replaceAll('\0', '.');
}

/** An operation that `losing` knows by this name. */
export function named(operation: string): OperationId {
  return { operation, node: 's1', file: 'log', nth: 1 };
}
