/** The simulator's side of `tutti/user`. A program that listens for requests stays alive, like an open application. */
import type { UserReport } from '../../machine/user-messages.ts';
import { keepAlive, subscribe } from './event-loop.ts';
import { errorOf, simulatorOneWay } from './system.ts';

type Listener = (request: object) => unknown;

const pageNeedsExec = 'calls definePage under `run:`, which cannot start a browser; write `exec: node FILE`';

export function installUserApi(): void {
  const listeners = new Map<string, readonly Listener[]>();
  const simulation = {
    subscribe(kind: string, listener: Listener) {
      if (kind === 'screen') simulation.misused(pageNeedsExec);
      listeners.set(kind, [...(listeners.get(kind) ?? []), listener]);
      keepAlive(listeners, true);
    },
    report: (report: UserReport) => simulatorOneWay.process.report(report),
    assert(condition: unknown, description: string) {
      if (!condition) simulatorOneWay.process.reportViolation('asserted', description, errorOf(new Error(description)));
    },
    misused(description: string) {
      simulatorOneWay.process.reportViolation('misused', description, errorOf(new Error(description)));
    },
  };
  Object.defineProperty(globalThis, Symbol.for('tutti.simulation'), { value: simulation });
  subscribe('request', ({ request: { kind, ...request } }) => {
    for (const listener of listeners.get(kind) ?? []) listener(request);
  });
}
