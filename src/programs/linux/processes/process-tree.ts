/** Parents, zombies, process groups and sessions. See credentials(7). */
import { defined } from '../../../base/assert.ts';
import { ProgramViolation } from '../kernel/errno.ts';
import { initPid, type LinuxProcess, type Subsystem, type Thread } from '../kernel/kernel.ts';
import { WaitQueue } from '../kernel/wait.ts';
import { SA_NOCLDSTOP, SA_NOCLDWAIT, SIG_IGN, SIGCHLD, SIGCONT, siginfoFrom } from '../signals/signal.ts';
import { signalsOf } from '../signals/signals.ts';

/** More zombies cut the run short. */
const maxZombies = 1024;

export const CLD_EXITED = 1;
export const CLD_KILLED = 2;
export const CLD_STOPPED = 5;
export const CLD_CONTINUED = 6;

export interface StateChange {
  readonly code: typeof CLD_EXITED | typeof CLD_KILLED | typeof CLD_STOPPED | typeof CLD_CONTINUED;
  /** An exit code or a signal. */
  readonly status: number;
}

interface Relations {
  groupId: number;
  sessionId: number;
  /** `PR_SET_PDEATHSIG` */
  parentDeathSignal: number;
  /** `PR_SET_CHILD_SUBREAPER` */
  isSubreaper: boolean;
  /** Woken when a child exits, stops or continues. */
  readonly childChanges: WaitQueue;
}

export class ProcessTree implements Subsystem {
  /** Live processes and zombies, oldest first. */
  readonly #processes = new Map<LinuxProcess, Relations>();
  readonly #init = relationsBelow(undefined);

  of(process: LinuxProcess): Relations {
    return process === process.kernel.init
      ? this.#init
      : defined(this.#processes.get(process), 'the process in the tree');
  }

  /** `pid` is as in kill(2): one process, the caller's group (0), all others but process 1 (-1), or a group. */
  select(caller: LinuxProcess, pid: number): LinuxProcess[] {
    const all = [...this.#processes.keys()];
    if (pid > 0) return all.filter((process) => process.pid === pid);
    if (pid === -1) return all.filter((process) => process !== caller && process.pid !== initPid);
    return this.group(-pid || this.of(caller).groupId);
  }

  group(groupId: number): LinuxProcess[] {
    return [...this.#processes.keys()].filter((process) => this.of(process).groupId === groupId);
  }

  thread(tid: number): Thread | undefined {
    return [...this.#processes.keys()].flatMap(({ threads }) => [...threads]).find((thread) => thread.tid === tid);
  }

  reap(zombie: LinuxProcess): void {
    this.#processes.delete(zombie);
  }

  onProcessStart(process: LinuxProcess): void {
    if (this.#processes.size - process.kernel.processes.size >= maxZombies)
      throw new ProgramViolation(
        'limit-exceeded',
        `has more than ${maxZombies} zombies: it does not wait for its child processes, or it needs \`init: true\` for orphans`,
      );
    this.#processes.set(process, relationsBelow(process.parent && this.of(process.parent)));
    // The wait queue `jobControl` is woken when the process stops or continues.
    signalsOf(process).jobControl.add(() => this.#notifyParent(process));
  }

  onProcessExit(process: LinuxProcess): void {
    let reaper = process.parent;
    while (reaper !== undefined && !this.of(reaper).isSubreaper) reaper = reaper.parent;
    reaper ??= process.kernel.processes.get(initPid);
    for (const [child, { parentDeathSignal }] of this.#processes) {
      if (child.parent !== process) continue;
      child.parent = reaper;
      if (isZombie(child)) this.#notifyParent(child);
      else signalsOf(child).send(siginfoFrom(process, parentDeathSignal));
    }
    this.#notifyParent(process);
  }

  #notifyParent(child: LinuxProcess): void {
    const { parent } = child;
    if (isZombie(child) && (parent === undefined || refusesZombies(parent))) this.reap(child);
    if (parent === undefined) return;
    // The wakeup comes first, so that wait(2) returns the child and not `EINTR`.
    this.of(parent).childChanges.wake();
    const { handler, flags } = signalsOf(parent).action(SIGCHLD);
    if (handler === SIG_IGN || (!isZombie(child) && flags & SA_NOCLDSTOP)) return;
    signalsOf(parent).send(childInfo(child, defined(stateChange(child), 'the change of the child')));
  }
}

function relationsBelow(parent: Relations | undefined): Relations {
  return {
    groupId: parent?.groupId ?? initPid,
    sessionId: parent?.sessionId ?? initPid,
    parentDeathSignal: 0,
    isSubreaper: false,
    childChanges: new WaitQueue(),
  };
}

export function isZombie(process: LinuxProcess): boolean {
  return process.status !== undefined;
}

function refusesZombies(parent: LinuxProcess): boolean {
  const { handler, flags } = signalsOf(parent).action(SIGCHLD);
  return handler === SIG_IGN || (flags & SA_NOCLDWAIT) !== 0;
}

/** The change that wait(2) has not reported yet. */
export function stateChange(child: LinuxProcess): StateChange | undefined {
  const { status } = child;
  if (status !== undefined) {
    return 'code' in status ? { code: CLD_EXITED, status: status.code } : { code: CLD_KILLED, status: status.signal };
  }
  const { jobControlSignal } = signalsOf(child);
  if (jobControlSignal === undefined) return undefined;
  return { code: jobControlSignal === SIGCONT ? CLD_CONTINUED : CLD_STOPPED, status: jobControlSignal };
}

export function childInfo(child: LinuxProcess, { code, status }: StateChange): Buffer {
  return siginfoFrom(child, SIGCHLD, code, BigInt(status));
}
