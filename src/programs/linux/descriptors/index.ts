/** The calls that work on every kind of descriptor, and the handling of descriptors at fork, exec and exit. */

import type { CallTable } from '../kernel/call.ts';
import type { LinuxProcess, Subsystem, Thread } from '../kernel/kernel.ts';
import { controlCalls } from './control.ts';
import { epollCalls } from './epoll.ts';
import { eventfdCalls } from './eventfd.ts';
import { pipeCalls } from './pipe.ts';
import { pollCalls } from './poll.ts';
import { readWriteCalls } from './read-write.ts';
import { spliceCalls } from './splice.ts';
import { StandardInput, StandardOutput } from './standard-streams.ts';
import { descriptorsOf } from './table.ts';

export const descriptorCalls: CallTable = {
  ...controlCalls,
  ...epollCalls,
  ...eventfdCalls,
  ...pipeCalls,
  ...pollCalls,
  ...readWriteCalls,
  ...spliceCalls,
};

export class Descriptors implements Subsystem {
  #program: LinuxProcess | undefined;
  #outputs: readonly StandardOutput[] = [];

  /** An init keeps the standard streams, so /proc/1/fd/1 works after the program has redirected its own. */
  onProcessStart(process: LinuxProcess): void {
    const { kernel } = process;
    const descriptors = descriptorsOf(process);
    if (this.#program !== undefined) return;
    this.#program = process;
    const print = (text: string) => kernel.machine.process.print(text);
    this.#outputs = [new StandardOutput(print), new StandardOutput(print)];
    for (const stream of [new StandardInput(), ...this.#outputs]) {
      if (kernel.init !== undefined) descriptorsOf(kernel.init).add(stream);
      descriptors.add(stream);
    }
  }

  onExec({ process }: Thread): void {
    const descriptors = descriptorsOf(process);
    for (const descriptor of descriptors.numbers) {
      if (descriptors.entry(descriptor).closesOnExec) descriptors.close(descriptor);
    }
  }

  onProcessExit(process: LinuxProcess): void {
    const descriptors = descriptorsOf(process);
    for (const descriptor of descriptors.numbers) descriptors.close(descriptor);
    const { init } = process.kernel;
    if (process === this.#program && init !== undefined) this.onProcessExit(init);
  }

  onKill(): void {
    for (const { unprinted } of this.#outputs)
      if (unprinted !== '') this.#program?.kernel.machine.process.traceOutput(`${unprinted}\n`);
  }
}
