/** Calls the hooks of all subsystems of the emulated kernel. */
import type { MachineEvent } from '../../machine/guest.ts';
import { CallFailure } from '../kernel/errno.ts';
import type { Subsystem, Thread } from '../kernel/kernel.ts';

export class Hooks {
  readonly #all: Subsystem[] = [];
  /** The few subsystems that take part in each system call. */
  readonly #frequent: Subsystem[] = [];
  readonly #eventListeners: ((event: MachineEvent) => void)[] = [];

  add(subsystem: Subsystem): void {
    this.#all.push(subsystem);
    if (subsystem.onEvent !== undefined) this.#eventListeners.push(subsystem.onEvent.bind(subsystem));
    if (subsystem.onReturnToUserMode !== undefined || subsystem.hasSignal !== undefined) this.#frequent.push(subsystem);
  }

  /** Ignores `EFAULT`, because a hook has no system call to fail. Linux also ignores a bad address at thread exit. */
  each(visit: (subsystem: Subsystem) => void): void {
    for (const subsystem of this.#all) {
      try {
        visit(subsystem);
      } catch (error) {
        if (!(error instanceof CallFailure && error.errno === 'EFAULT')) throw error;
      }
    }
  }

  onEvent(event: MachineEvent): void {
    for (const listener of this.#eventListeners) listener(event);
  }

  onReturnToUserMode(thread: Thread, isRestartable: boolean): void {
    for (const subsystem of this.#frequent) subsystem.onReturnToUserMode?.(thread, isRestartable);
  }

  hasSignal(thread: Thread): boolean {
    return this.#frequent.some((subsystem) => subsystem.hasSignal?.(thread));
  }
}
