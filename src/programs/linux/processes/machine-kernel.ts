/** The emulated kernel of one program: creates each subsystem on first use, and supplies seeded random bytes. */
import { type Cipheriv, createCipheriv, createHash } from 'node:crypto';
import type { MachineCalls, ProcessSpec } from '../../machine/guest.ts';
import type { Clock } from '../kernel/clock.ts';
import { type ExitStatus, initPid, type Kernel, LinuxProcess } from '../kernel/kernel.ts';
import { ProcessTable } from './process-table.ts';

const aesBlockBytes = 16;

function keyStream(seed: string): Cipheriv {
  return createCipheriv('aes-256-ctr', createHash('sha256').update(seed).digest(), Buffer.alloc(aesBlockBytes));
}

export class MachineKernel implements Kernel {
  readonly processSpec: ProcessSpec;
  readonly machine: MachineCalls;
  readonly clock: Clock;
  readonly init: LinuxProcess | undefined;
  readonly #instances = new Map<unknown, object>();
  #random: Cipheriv | undefined;

  constructor(processSpec: ProcessSpec, machine: MachineCalls, clock: Clock) {
    this.processSpec = processSpec;
    this.machine = machine;
    this.clock = clock;
    if (!processSpec.hasInit) return;
    this.init = new LinuxProcess(this, initPid, undefined);
    this.init.executable = '/sbin/tutti-init';
    this.init.args = [this.init.executable];
  }

  get processes(): ReadonlyMap<number, LinuxProcess> {
    return this.get(ProcessTable).processes;
  }

  randomBytes(length: number): Buffer {
    // In a shrunk run, a program gets the same seed at each restart. The time is mixed in, so that a restarted server
    // does not repeat its unique ids.
    this.#random ??= keyStream(`${this.processSpec.seed} ${this.clock.nowNs} ${this.clock.wallOffsetNs}`);
    return this.#random.update(Buffer.alloc(length));
  }

  terminate(process: LinuxProcess, status: ExitStatus): void {
    this.get(ProcessTable).terminate(process, status);
  }

  get<Instance extends object>(subsystem: new (kernel: Kernel) => Instance): Instance {
    return (this.#instances.get(subsystem) ?? this.#create(subsystem)) as Instance;
  }

  #create(subsystem: new (kernel: Kernel) => object): object {
    const instance = new subsystem(this);
    this.#instances.set(subsystem, instance);
    return instance;
  }
}
