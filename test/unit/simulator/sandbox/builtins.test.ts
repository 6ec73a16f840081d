import { expect, it } from 'vitest';
import { runUserCode } from '../../../../src/simulator/index.ts';
import { type Boot, testSimulator } from '../../../support/test-simulator.ts';

/** The contract violations of a process that does this on a `connect` operation, and what ended the run. */
function outcomeOf(act: () => void) {
  const boot: Boot = () => ({ receive: () => undefined, perform: act });
  const { simulator, notes } = testSimulator([boot]);
  simulator.schedule(100, () => void simulator.perform(1, { kind: 'connect' }));
  return { end: simulator.run(), contractViolations: notes.contractViolations.map(({ description }) => description) };
}

/** Protocol code gets a simulated `process` from the globals, but may have kept the real one. */
const realProcess = process;
const shared = Object.prototype as { tap?: unknown };
const { push } = Array.prototype;
const { write } = process.stdout;
const { set } = Map.prototype;
const listeners = process.listenerCount('exit');

/** What protocol code may do, the name of the change, and whether it was undone. */
const changes: readonly (readonly [name: string, change: () => void, isUndone: () => boolean])[] = [
  [
    'Array.prototype.push',
    () => {
      Array.prototype.push = () => 0;
    },
    () => Array.prototype.push === push,
  ],
  [
    'Map.prototype.set',
    () => {
      Map.prototype.set = function () {
        return this;
      };
    },
    () => Map.prototype.set === set,
  ],
  [
    'process.stdout.write',
    () => {
      realProcess.stdout.write = () => true;
    },
    () => process.stdout.write === write,
  ],
  [
    'the listeners of process for "exit"',
    () => void realProcess.on('exit', () => undefined),
    () => process.listenerCount('exit') === listeners,
  ],
  [
    'Object.prototype.tap',
    () => {
      shared.tap = () => undefined;
    },
    () => Object.keys(Object.prototype).length === 0,
  ],
];

it.each(changes)('a handler that changes %s breaks the contract', (name, change, isUndone) => {
  const { end, contractViolations } = outcomeOf(change);
  const undone = isUndone();
  delete shared.tap;
  expect({ end, undone }).toEqual({ end: 'violation', undone: true });
  expect(contractViolations).toContainEqual(expect.stringContaining(`protocol code changes ${name}, which`));
  expect(outcomeOf(() => undefined).contractViolations).toEqual([]);
});

it.each(changes)('a module that changes %s does not change it for others', (_, change, isUndone) => {
  const { ended, contractViolations } = runUserCode(change, 1_000);
  const undone = isUndone();
  delete shared.tap;
  expect({ ended, contractViolations, undone }).toEqual({ ended: 'returned', contractViolations: [], undone: true });
});

it('a handler that removes a listener of process breaks the contract, and the listener is restored', () => {
  const listener = () => undefined;
  process.on('beforeExit', listener);
  const { contractViolations } = outcomeOf(() => void realProcess.off('beforeExit', listener));
  const isRestored = process.listeners('beforeExit').includes(listener);
  process.off('beforeExit', listener);
  expect(isRestored).toBe(true);
  expect(contractViolations).toContainEqual(expect.stringContaining('the listeners of process for "beforeExit"'));
});

it('new functions stay, as polyfills add them', () => {
  const extended = Array.prototype as { newest?: unknown };
  const add = () => {
    Object.defineProperty(extended, 'newest', { value: () => 1, configurable: true });
  };
  runUserCode(add, 1_000);
  const isThere = 'newest' in extended;
  const { contractViolations } = outcomeOf(add);
  delete extended.newest;
  expect({ isThere, contractViolations }).toEqual({ isThere: true, contractViolations: [] });
});
