/** Tries each fault, and each pair of faults, at each disk call of stable storage, with each outcome on the disk. */
import { expect, it } from 'vitest';
import { type AnyPacket, type Host, withStableStorage } from '../../../src/contract/index.ts';
import { type Decision, idOf } from '../../../src/simulator/random/index.ts';
import { FakeDiskContext } from '../simulator/fake-disk-context.ts';

type Choose = <Option>(options: readonly Option[]) => Option;

/** Runs `body` once for each sequence of choices, depth first. */
function forAllChoices(body: (choose: Choose) => void): void {
  const prefixes: number[][] = [[]];
  for (let prefix = prefixes.pop(); prefix !== undefined; prefix = prefixes.pop()) {
    const taken: number[] = [];
    body((options) => {
      const index = prefix[taken.length];
      if (index === undefined) for (let other = 1; other < options.length; other++) prefixes.push([...taken, other]);
      taken.push(index ?? 0);
      return options[index ?? 0]!;
    });
  }
}

const faults = ['crash', 'power-loss', 'error', 'error-with-effect', 'full'] as const;
/** The initial value, one of two sectors, and a shorter one. */
const values = ['initial', 'a value of two sectors', 'short'];
const sectorBytes = 24;

/** A node that stores the values in turn, and goes on after each restart. */
class FaultyNode extends FakeDiskContext {
  readonly injected: string[] = [];
  /** The index of the last value that was retrieved, or whose callback ran. */
  durableIndex = 0;
  #storingIndex = 0;
  readonly #calls: { name: string; issue: () => void }[] = [];
  readonly #choose: Choose;

  constructor(choose: Choose) {
    super(undefined, sectorBytes);
    this.#choose = choose;
  }

  override decide(decision: Decision, plain: number): number {
    return /(landed|kept)$/.test(idOf(decision)) ? this.#choose([0, 1]) : plain;
  }

  boot(): void {
    const deferred = Object.entries(this.port).map(([name, call]) => [
      name,
      (...given: unknown[]) => this.#calls.push({ name, issue: () => call(...given) }),
    ]);
    const setTimer = (_name: string, _delayUs: number, fire: () => void) => fire();
    const host = { disk: Object.fromEntries(deferred), setTimer } as Host<AnyPacket>;
    withStableStorage(host, values[0]!, ({ retrieved, store }) => {
      const allowed = values.slice(this.durableIndex, this.#storingIndex + 1);
      if (!allowed.includes(retrieved)) expect.fail(`retrieves "${retrieved}" after ${this.injected.join(', ')}`);
      const storeAfter = (index: number) => {
        this.durableIndex = index;
        this.#storingIndex = index + 1;
        if (index + 1 < values.length) store(values[index + 1]!, () => storeAfter(index + 1));
      };
      storeAfter(values.indexOf(retrieved));
      return { receive() {} };
    });
  }

  runWithFaults(maxCount: number): void {
    for (let call = this.#calls.shift(); call !== undefined; call = this.#calls.shift()) {
      const fault = this.injected.length < maxCount ? this.#choose([undefined, ...faults]) : undefined;
      call.issue();
      if (fault !== undefined) {
        this.injected.push(`${fault} at ${call.name}`);
        this.inject(fault);
      }
      this.run();
      this.disk.heal();
    }
  }

  inject(fault: (typeof faults)[number]): void {
    if (fault === 'crash') this.crash();
    if (fault === 'power-loss') this.losePower();
    if (fault === 'crash' || fault === 'power-loss') this.boot();
    else if (fault === 'full') this.disk.setFull(true);
    else
      for (const operation of ['read', 'write', 'sync'] as const)
        this.disk.failNext({ operation, mode: fault === 'error' ? 1 : 2 });
  }
}

it('retrieves the old or the new value, and never one before the last callback or retrieval', () => {
  const injected = new Set<string>();
  forAllChoices((choose) => {
    const node = new FaultyNode(choose);
    node.boot();
    node.runWithFaults(2);
    if (node.durableIndex < values.length - 1) expect.fail(`a store never ends after ${node.injected.join(', ')}`);
    node.inject('power-loss');
    node.runWithFaults(0);
    for (const fault of node.injected) injected.add(fault);
  });
  const calls = ['list', 'size', 'read', 'write', 'sync', 'rename', 'syncDirectory'];
  expect(injected).toEqual(new Set(faults.flatMap((fault) => calls.map((call) => `${fault} at ${call}`))));
});
