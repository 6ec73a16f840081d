/**
 * Progress messages for a user who waits for a run of real programs: the boot, the logins and the first delivery. They
 * depend on simulated events and not on wall time, and they do not affect the run.
 */
import type { Checker } from '../checker/index.ts';
import type { Message, NodeId, Property, RoomId } from '../contract/index.ts';
import type { Simulator } from '../simulator/index.ts';

export interface Milestone {
  readonly kind: 'boot' | 'login' | 'delivery';
  readonly text: string;
}

/** Returns a callback that prints each kind of milestone only once, even if the run is restarted. */
export function firstRunReporter(onLine: (text: string) => void): (milestone: Milestone) => void {
  const reported = new Set<Milestone['kind']>();
  return ({ kind, text }) => {
    if (!reported.has(kind)) onLine(`first run: ${text}`);
    reported.add(kind);
  };
}

/**
 * Observes the checker and queues milestones. They are printed later, because output is not safe inside an event
 * handler.
 */
export class Milestones implements Property {
  readonly #simulator: Simulator;
  readonly #checker: Checker;
  readonly #reached = new Set<Milestone['kind']>();
  readonly #unreported: Milestone[] = [];

  constructor(simulator: Simulator, checker: Checker) {
    this.#simulator = simulator;
    this.#checker = checker;
  }

  /** The milestones since the last call, in order. */
  take(): readonly Milestone[] {
    return this.#unreported.splice(0);
  }

  onBootEnd(): void {
    this.#reach({ kind: 'boot', text: 'the programs have started' });
  }

  onLoginEnd(): void {
    const clients = this.#simulator.participants.filter(({ spec }) => spec.role === 'client');
    const loggedIn = clients.filter(({ spec }) => spec.program?.hasLoggedIn);
    this.#reach({ kind: 'login', text: `${loggedIn.length} of ${clients.length} clients have logged in` });
  }

  delivered(_node: NodeId, _room: RoomId, _position: number, { id }: Message): void {
    const isMoreThanEcho = this.#checker.messages.messages.get(id)?.firstReceiver !== undefined;
    if (isMoreThanEcho) this.#reach({ kind: 'delivery', text: 'the first message is delivered' });
  }

  #reach(milestone: Milestone): void {
    if (this.#reached.has(milestone.kind)) return;
    this.#reached.add(milestone.kind);
    this.#unreported.push(milestone);
  }
}
