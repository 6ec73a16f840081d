/** Resource limits. Their initial values do not depend on the real machine. Only `RLIMIT_NOFILE` is enforced. */

import { defined } from '../../../base/assert.ts';
import { defaultDescriptorLimit, descriptorsOf, maxDescriptors } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { LinuxProcess, Subsystem } from '../kernel/kernel.ts';
import { type CValue, struct, u64 } from '../kernel/struct.ts';
import { targetProcess } from './identity-calls.ts';

const RLIMIT_STACK = 3;
const RLIMIT_CORE = 4;
const RLIMIT_NOFILE = 7;
const RLIM_INFINITY = 2n ** 64n - 1n;

const rlimit = struct({ soft: u64, hard: u64 });
type Limit = CValue<typeof rlimit>;

/** The name and the unit of each resource, by number. */
const resources = [
  ['cpu time', 'seconds'],
  ['file size', 'bytes'],
  ['data size', 'bytes'],
  ['stack size', 'bytes'],
  ['core file size', 'bytes'],
  ['resident set', 'bytes'],
  ['processes', 'processes'],
  ['open files', 'files'],
  ['locked memory', 'bytes'],
  ['address space', 'bytes'],
  ['file locks', 'locks'],
  ['pending signals', 'signals'],
  ['msgqueue size', 'bytes'],
  ['nice priority', ''],
  ['realtime priority', ''],
  ['realtime timeout', 'us'],
] as const;

const firstLimits = new Array<Limit>(resources.length)
  .fill({ soft: RLIM_INFINITY, hard: RLIM_INFINITY })
  .with(RLIMIT_STACK, { soft: 8n << 20n, hard: RLIM_INFINITY })
  .with(RLIMIT_CORE, { soft: 0n, hard: RLIM_INFINITY })
  .with(RLIMIT_NOFILE, { soft: BigInt(defaultDescriptorLimit), hard: BigInt(maxDescriptors) });

export const limitCalls: CallTable = {
  getrlimit: (call) => prlimit(call, call.process, call.int(0), 0, call.pointer(1)),
  setrlimit: (call) => prlimit(call, call.process, call.int(0), call.pointer(1), 0),
  prlimit64: (call) => prlimit(call, targetProcess(call), call.int(1), call.pointer(2), call.pointer(3)),
};

export class ResourceLimits implements Subsystem {
  readonly #processes = new WeakMap<LinuxProcess, Limit[]>();

  of(process: LinuxProcess): Limit[] {
    const { parent } = process;
    return this.#processes.getOrInsertComputed(process, () => [
      ...(parent === undefined ? firstLimits : this.of(parent)),
    ]);
  }

  onProcessStart(process: LinuxProcess): void {
    this.of(process);
  }
}

/** proc_pid_limits(5). Some programs read it by column. */
export function limitsTable(process: LinuxProcess): string {
  const row = (name: string, soft: string, hard: string, unit: string) =>
    `${name.padEnd(26)}${soft.padEnd(21)}${hard.padEnd(21)}${unit === '' ? '' : unit.padEnd(10)}\n`;
  const textOf = (value: bigint) => (value === RLIM_INFINITY ? 'unlimited' : `${value}`);
  const limits = process.kernel.get(ResourceLimits).of(process);
  const rows = resources.map(([name, unit], resource) => {
    const { soft, hard } = defined(limits[resource], 'the limit of a resource');
    return row(`Max ${name}`, textOf(soft), textOf(hard), unit);
  });
  return row('Limit', 'Soft Limit', 'Hard Limit', 'Units') + rows.join('');
}

/** getrlimit(2). As in a container, not even root may raise a hard limit. */
function prlimit(call: Call, target: LinuxProcess, resource: number, newAddress: number, oldAddress: number): Result {
  const limits = call.kernel.get(ResourceLimits).of(target);
  const previous = limits[resource] ?? fail('EINVAL');
  if (newAddress !== 0) {
    const limit = call.memory.get(newAddress, rlimit);
    if (limit.soft > limit.hard) fail('EINVAL');
    if (limit.hard > previous.hard) fail('EPERM');
    limits[resource] = limit;
    if (resource === RLIMIT_NOFILE) descriptorsOf(target).limit = Number(limit.soft);
  }
  if (oldAddress !== 0) call.memory.set(oldAddress, rlimit, previous);
  return 0;
}
