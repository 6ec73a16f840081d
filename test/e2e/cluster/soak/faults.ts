/** The faults of a soak test. Each hits a running server, and the leader more often than the others. */
import { randomInt } from 'node:crypto';
import type { SoakCluster } from './cluster.ts';

interface Fault {
  readonly description: string;
  readonly durationMs: number;
  end(): unknown;
}

/** Pauses and partitions (`cut`) last from less than an election timeout to several. */
const randomDurationMs = () => randomInt(100, 1_100);

const pick = <Item>(items: readonly Item[]): Item => items[randomInt(items.length)]!;

/** At least one server must run. */
export function pickVictim({ running, leaders }: SoakCluster): string {
  const leader = leaders.at(-1) ?? '';
  return running.has(leader) && randomInt(4) === 0 ? leader : pick([...running.keys()]);
}

/** Each function injects a fault, or returns undefined if the fault would have no effect. */
export const faults = {
  kill(cluster, name) {
    const { child, ended } = cluster.running.get(name)!;
    cluster.running.delete(name);
    child.kill('SIGKILL');
    return { description: `kill of ${name}`, durationMs: 0, end: () => ended.then(() => cluster.start(name)) };
  },
  pause({ running }, name) {
    const { child } = running.get(name)!;
    child.kill('SIGSTOP');
    return { description: `pause of ${name}`, durationMs: randomDurationMs(), end: () => child.kill('SIGCONT') };
  },
  cut({ proxies }, name) {
    const ends = pick([['from'], ['to'], ['from', 'to']] as const);
    // Each link goes through a TCP proxy, which holds bytes back (`silent`) or closes its connections (`reset`).
    const state = pick(['silent', 'reset'] as const);
    const chosen = proxies.filter((proxy) => ends.some((end) => proxy[end] === name));
    if (!chosen.some(({ isInUse }) => isInUse)) return undefined;
    for (const proxy of chosen) proxy.set(state);
    return {
      description: `cut ${ends.join(' and ')} ${name} (${state})`,
      durationMs: randomDurationMs(),
      end() {
        for (const proxy of chosen) proxy.set('open');
      },
    };
  },
} satisfies Record<string, (cluster: SoakCluster, name: string) => Fault | undefined>;

export type FaultKind = keyof typeof faults;
