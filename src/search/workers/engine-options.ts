/**
 * V8 flags that speed up many short runs, or one large run. They do not change any result. They apply to the entire
 * process, so only the command line sets them, never the library.
 */
import { setFlagsFromString } from 'node:v8';
import type { RunCost } from '../../simulator/index.ts';

/**
 * For runs in one long-lived thread: those of a protocol, and those of Linux programs, whose tracer is that thread.
 * Together with `rareCollections`, these flags save about 5% of the CPU time of 30 seeds of the built-in Raft chat.
 */
const oneThreadFlags = [
  // Inline less than V8's default of 920: a run spreads its time over a thousand functions, which all need compiling.
  '--max-inlined-bytecode-size-cumulative=200',
  // Delayed packets are long-lived, which makes V8 allocate all packets in the old generation, even in later runs.
  '--no-allocation-site-pretenuring',
];

/**
 * Each full garbage collection drops the compiled code of closures, so collect less often. The heap limit still holds.
 * Runs that keep their traces do without this flag, because their heaps are large already.
 */
const rareCollections = '--heap-growing-percent=500';

/**
 * Each simulated Node process is a thread that usually lives for less than a second, and spends most of it loading
 * modules. By default, V8 keeps collecting a heap that only grows. These flags save about 5% of the CPU time of a search
 * of a NestJS chat, although any flag invalidates the code cache of Node's own modules.
 */
const manyThreadsFlags = [
  // In MB. V8 lowers the second size to half of the thread's limit, so `memory` still holds.
  '--min-semi-space-size=8',
  '--initial-old-space-size=128',
];

/** The flags are set only up to this Node version, because a newer V8 may not know them and would print an error. */
const newestTestedNode = 26;

const isTestedNode = Number.parseInt(process.versions.node, 10) <= newestTestedNode;

type Cost = Pick<RunCost, 'startsThreads' | 'keepsTrace'>;

/** `costs` are those of the scenarios that the process will search. */
export function setV8Flags(costs: readonly Cost[] = []): void {
  if (isTestedNode) for (const flag of flagsFor(costs)) setFlagsFromString(flag);
}

function flagsFor(costs: readonly Cost[]): readonly string[] {
  if (costs.some(({ startsThreads }) => startsThreads)) return manyThreadsFlags;
  return costs.some(({ keepsTrace }) => keepsTrace) ? oneThreadFlags : [...oneThreadFlags, rareCollections];
}

/**
 * Node flags for one large run of a protocol. They use more memory to save time. With 100,000 clients, the rarer
 * full collections save about 6% of the CPU time. The flags are not used for programs, because each program's thread
 * would get the large young generation, and the trace of their run makes the heap large already.
 */
export const largeRunFlags: readonly string[] = isTestedNode
  ? ['--min-semi-space-size=32', '--max-semi-space-size=32', '--heap-growing-percent=400']
  : [];
