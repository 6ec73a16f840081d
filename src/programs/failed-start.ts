/**
 * Finds the program whose start has failed. An exit alone proves nothing if a supervisor restarts the program, because
 * many programs exit until their database is up.
 */

import { lastOf } from '../base/lists.ts';
import type { NodeId } from '../contract/index.ts';
import type { FailedProgram, StartDiagnosis } from '../simulator/diagnosis.ts';
import { type Crash, type Diagnostics, describeClosedPort } from './machine/diagnostics.ts';
import { templateOf } from './routine-output.ts';

interface Program {
  readonly id: NodeId;
  readonly name: string;
  readonly isClient: boolean;
  readonly status: Diagnostics;
}

/** A process that has run this long has probably got past the cause of the earlier exits. */
const stableUs = 5_000_000;

export class ProgramStarts implements StartDiagnosis {
  readonly #programs: readonly Program[];

  constructor(programs: readonly Program[]) {
    this.#programs = programs;
  }

  watchExits(listener: () => void): void {
    for (const { status } of this.#programs) status.onExit = listener;
  }

  findFinalExit(hasWorkloadBegun: boolean): FailedProgram | undefined {
    const starting = this.#programs.filter((each) => !hasWorkloadBegun || this.#hasNeverStarted(each));
    const failed = starting.find((each) => hasEndedForGood(each) || repeatsExitAlone(each));
    return failed && describeExits(failed);
  }

  findFailedLogin(nowUs: number): FailedProgram | undefined {
    const looping = this.#programs.find(({ status: { crashes, isRunning } }) => {
      return crashes.length > 1 && (!isRunning || nowUs - lastOf(crashes).atUs < stableUs);
    });
    if (looping !== undefined) return describeExits(looping);
    // A slow server may still come up. So may a further user, if the service limits the rate of logins.
    if (this.#programs.some((each) => isMissed(each) && !each.status.hasSucceeded)) return undefined;
    const hasAnyLogin = (program: string) =>
      this.#programs.some(({ status }) => status.name === program && status.loginCount > 0);
    const client = this.#programs.find((each) => failsToLogIn(each) && !hasAnyLogin(each.status.name));
    return client && describeLogin(client);
  }

  findNeverStarted(firstFaultEvent: number): FailedProgram | undefined {
    const hasFailed = (program: Program) => failuresOf(program).some(({ event }) => event < firstFaultEvent);
    const failed = this.#programs.find((each) => this.#hasNeverStarted(each) && hasFailed(each));
    if (failed !== undefined) return describeExits(failed);
    const client = this.#programs.find(failsToLogIn);
    return client && describeLogin(client);
  }

  hintsFor(node: NodeId, isAwaited: boolean): readonly string[] {
    const missed = this.#programs.filter(isMissed).flatMap(({ name, status }) => {
      if (status.hasSucceeded) return `${name} is needed, but has ended with exit code 0`;
      return status.isRunning ? `${name} is needed, but ${describeClosedPort()}` : [];
    });
    const mayBeEarly = this.#programs.some(({ id, status }) => id === node && status.mayAwaitOthers);
    const order = 'if a server was still starting, give it a `ready` check, and name it in `after`';
    const worker = this.#programs.find((each) => each.id === node && isAwaited && mayBeWorker(each))?.status.name;
    const started = `if ${worker} is not meant to open a port, write \`after: { ${worker}: started }\``;
    return [...missed, ...(worker === undefined ? [] : [started]), ...(mayBeEarly ? [order] : [])];
  }

  /**
   * Only for a run whose workload has begun. A worker never listens, and a consumer may never report a login. Either has
   * started once it has contacted another program.
   */
  #hasNeverStarted(program: Program): boolean {
    const { isClient, status } = program;
    if (isClient ? status.loginCount > 0 : status.hasListened) return false;
    const hasDelivered = this.#programs.some((each) => each.status.deliveredIds.size > 0);
    const hasBeenReady = status.readyCheck !== undefined || status.hasCompleted;
    return isMissed(program) || !(status.mayAwaitOthers || hasBeenReady || hasDelivered);
  }
}

/** Whether others need this server, and it has never opened a port. */
function isMissed({ isClient, status }: Program): boolean {
  return !isClient && status.isSought && !status.hasListened;
}

/** Whether this server runs without a failure, and nothing suggests that it should have a port. */
function mayBeWorker({ isClient, status }: Program): boolean {
  const needsPort = status.readyCheck !== undefined || status.isSought || status.hasListened;
  return !isClient && !needsPort && status.isRunning && status.crashes.length === 0;
}

/** A server that ends with exit code 0 is a finished job. */
function hasEndedForGood({ isClient, status }: Program): boolean {
  return status.finalExit !== undefined && (isClient || !status.hasSucceeded);
}

/** No other program can remove the cause of such exits, so further starts would only cost time. */
function repeatsExitAlone({ status: { crashes, mayAwaitOthers } }: Program): boolean {
  const [previous, last] = crashes.slice(-2).map(({ error }) => templateOf(error));
  return !mayAwaitOthers && last !== undefined && last === previous;
}

/** A page has its own check, which takes a screenshot. */
function failsToLogIn({ isClient, status }: Program): boolean {
  return isClient && !status.isPage && !status.hasLoggedIn && status.callbackFailures.size > 0;
}

function failuresOf(program: Program): readonly Crash[] {
  const { crashes, finalExit } = program.status;
  return finalExit !== undefined && hasEndedForGood(program) ? [...crashes, finalExit] : crashes;
}

function describeExits(program: Program): FailedProgram {
  const failures = failuresOf(program);
  const { error, where } = lastOf(failures);
  const ending = failures.length === 1 ? 'it ends with' : `it has exited ${failures.length} times, last with`;
  const message = `${program.name} fails at its start: ${ending} ${error}${where === undefined ? '' : ` (${where})`}`;
  return { node: program.id, message };
}

function describeLogin({ id, name, status }: Program): FailedProgram {
  const who = status.userCount === 1 ? name : `a user of ${name}`;
  return { node: id, message: `${who} cannot log in: ${status.lastFailure}` };
}
