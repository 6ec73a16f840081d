/**
 * The milestones of a run of programs, for a user who waits for it: the boot, the logins, the first delivery, and the
 * first finding that is certain. Events decide them, so they are the same at any speed. They do not change the run.
 */
import type { Checker } from '../checker/index.ts';
import type { Message, NodeId, Property, RoomId } from '../contract/index.ts';
import type { Scenario } from '../scenario/index.ts';
import type { Simulator } from '../simulator/index.ts';

export interface Milestone {
  readonly kind: 'boot' | 'login' | 'delivery' | 'finding';
  readonly text: string;
}

interface ReachedMilestone extends Milestone {
  readonly event: number;
}

/** Passes on one line for each kind of milestone, even if the run starts over. */
export function firstRunReporter(onLine: (text: string) => void): (milestone: Milestone) => void {
  const reported = new Set<Milestone['kind']>();
  return ({ kind, text }) => {
    if (!reported.has(kind)) onLine(`first run: ${text}`);
    reported.add(kind);
  };
}

/** For a run whose findings may get a waiver from outside its scenario. */
export function withoutFindings(report: (milestone: Milestone) => void): (milestone: Milestone) => void {
  return (milestone) => {
    if (milestone.kind !== 'finding') report(milestone);
  };
}

export function findingMilestone(description: string): Milestone {
  return { kind: 'finding', text: `failed: ${description}` };
}

/** An observer of the checker. It only collects, because output is not safe while a handler runs. */
export class Milestones implements Property {
  readonly #simulator: Simulator;
  readonly #checker: Checker;
  /** A waiver needs the kind or the key of a finding, and only the end of the run decides those. */
  readonly #hasWaivers: boolean;
  readonly #reached = new Set<Milestone['kind']>();
  readonly #unreported: ReachedMilestone[] = [];

  constructor(simulator: Simulator, checker: Checker, { known, expect }: Scenario) {
    this.#simulator = simulator;
    this.#checker = checker;
    this.#hasWaivers = known.length > 0 || expect.kind !== 'passed';
  }

  /** The milestones since the last call, in order. */
  take(): readonly ReachedMilestone[] {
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
    this.#checkForFinding();
  }

  readonly requested = () => this.#checkForFinding();
  readonly outcome = () => this.#checkForFinding();
  readonly listed = () => this.#checkForFinding();
  readonly readReturned = () => this.#checkForFinding();

  #checkForFinding(): void {
    if (this.#hasWaivers || this.#reached.has('finding')) return;
    const description = this.#checker.messages.describeCertainFinding();
    if (description !== undefined) this.#reach(findingMilestone(description));
  }

  #reach(milestone: Milestone): void {
    if (this.#reached.has(milestone.kind)) return;
    this.#reached.add(milestone.kind);
    this.#unreported.push({ ...milestone, event: this.#simulator.events });
  }
}
