/**
 * Laws of the durable log under random appends, crashes, power losses and disk errors. Sectors are small, so that a
 * batch has several, and entries end alike, so that the sectors of a dropped batch fit those of a later one.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { LogImage } from '../../src/checker/log-image.ts';
import { decodePlainValue } from '../../src/contract/bytes/plain-value.ts';
import { type DurableLog, openLog } from '../../src/contract/index.ts';
import { hashText } from '../../src/simulator/random/index.ts';
import { FakeDiskContext } from '../unit/simulator/fake-disk-context.ts';
import { runs } from './runs.ts';

type Step =
  | { readonly act: 'append'; readonly paddings: readonly number[] }
  | { readonly act: 'wait'; readonly us: number }
  | { readonly act: 'fail'; readonly operation: 'read' | 'write' | 'sync'; readonly mode: 1 | 2 }
  | { readonly act: 'crash' | 'losePower' | 'fill' | 'heal' };

const act = <Name extends Step['act']>(name: Name) => fc.constant(name);
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      act: act('append'),
      paddings: fc.array(fc.constantFrom(0, 40), { minLength: 1, maxLength: 2 }),
    }),
  },
  { weight: 12, arbitrary: fc.record({ act: act('wait'), us: fc.constantFrom(500, 1_000, 3_000, 10_000, 50_000) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      act: act('fail'),
      operation: fc.constantFrom('read', 'write', 'sync', 'sync'),
      mode: fc.constantFrom(1, 2),
    }),
  },
  { weight: 6, arbitrary: fc.record({ act: fc.constantFrom('crash', 'losePower') }) },
  { weight: 1, arbitrary: fc.record({ act: fc.constantFrom('fill', 'heal') }) },
);

const jobsDone = () => new Promise((resolve) => setImmediate(resolve));

class LoggingNode extends FakeDiskContext {
  /** The entries of the last opening, and those appended since. */
  appended: string[] = [];
  /** How many of them were shown at that opening, or acknowledged since. */
  durableCount = 0;
  log: DurableLog<string> | undefined;
  readonly problems: unknown[] = [];
  /** The checker's view of the file. */
  readonly #image = new LogImage();
  #retry: (() => void) | undefined;
  #lastNumber = 100;

  override changed(file: string, from: number, to: number, bytes: Uint8Array): void {
    super.changed(file, from, to, bytes);
    this.#image.change(from, to, bytes, 0);
  }

  boot(): void {
    this.log = undefined;
    this.#retry = undefined;
    const setTimer = (_name: string, _delayUs: number, fire: () => void) => {
      this.#retry = fire;
    };
    openLog<string>({ disk: this.port, setTimer, random: () => 1 / (1 + this.incarnation) })
      .then((log) => {
        expect(log.entries).toEqual(this.appended.slice(0, Math.max(this.durableCount, log.entries.length)));
        this.log = log;
        this.appended = [...log.entries];
        this.#expectDurable(log.entries.length);
      })
      .catch((error) => this.problems.push(error));
  }

  async take(next: Step): Promise<void> {
    if (next.act === 'append') for (const padding of next.paddings) this.#append(padding);
    else if (next.act === 'wait') await this.wait(next.us);
    else if (next.act === 'fail') this.disk.failNext({ operation: next.operation, mode: next.mode });
    else if (next.act === 'fill') this.disk.setFull(true);
    else if (next.act === 'heal') this.disk.heal();
    else {
      this[next.act]();
      this.boot();
    }
    await jobsDone();
  }

  async wait(us: number): Promise<void> {
    const retry = this.#retry;
    this.#retry = undefined;
    retry?.();
    this.run(this.nowUs + us);
    await jobsDone();
  }

  #append(padding: number): void {
    if (this.log === undefined) return;
    const entry = `${++this.#lastNumber}${'.'.repeat(padding)}`;
    const count = this.appended.push(entry);
    this.log
      .append(entry)
      .then(() => {
        expect(count).toBe(this.durableCount + 1);
        this.#expectDurable(count);
      })
      .catch((error) => this.problems.push(error));
  }

  #expectDurable(count: number): void {
    this.durableCount = count;
    const durable = this.#image.contents().flatMap(decodePlainValue);
    expect(durable).toEqual(this.appended.slice(0, Math.max(count, durable.length)));
  }
}

it('shows and acknowledges only durable entries, keeps them in order, and never brings back a dropped one', async () => {
  const steps = fc.array(step, { maxLength: 120, size: 'max' });
  const law = fc.asyncProperty(steps, fc.constantFrom(8, 32, 512), fc.nat(), async (taken, sectorBytes, salt) => {
    const node = new LoggingNode(undefined, sectorBytes, { tearPpm: 100_000 });
    node.draws = (decisionId) => hashText(`${salt} ${decisionId}`);
    node.boot();
    for (const next of taken) await node.take(next);
    node.disk.heal();
    for (let turn = 0; turn < 4; turn++) await node.wait(1_000_000);
    expect(node.durableCount, 'each append resolves after the faults').toBe(node.appended.length);
    await node.take({ act: 'losePower' });
    await node.wait(1_000_000);
    expect(node.problems).toEqual([]);
    expect(node.log?.entries).toEqual(node.appended);
  });
  await fc.assert(law, { numRuns: runs(4_000, 400) });
});
