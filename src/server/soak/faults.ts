/** The faults of a soak. Each hits a server that runs, and the leader more often than others. */
import { randomInt } from 'node:crypto';
import type { SoakCluster } from './cluster.ts';

interface Fault {
  readonly description: string;
  readonly lastsMs: number;
  end(): unknown;
}

/** Pauses and cuts last from less than an election timeout to several. */
const drawMs = () => randomInt(100, 1_100);

const pick = <Item>(items: readonly Item[]): Item => items[randomInt(items.length)]!;

/** At least one server must run. */
export function pickVictim({ running, leaders }: SoakCluster): string {
  const leader = leaders.at(-1) ?? '';
  return running.has(leader) && randomInt(4) === 0 ? leader : pick([...running.keys()]);
}

/** Each injects a fault. Undefined if the fault would hit nothing. */
export const faults = {
  kill(cluster, name) {
    const { child, ended } = cluster.running.get(name)!;
    cluster.running.delete(name);
    child.kill('SIGKILL');
    return { description: `kill of ${name}`, lastsMs: 0, end: () => ended.then(() => cluster.start(name)) };
  },
  pause({ running }, name) {
    const { child } = running.get(name)!;
    child.kill('SIGSTOP');
    return { description: `pause of ${name}`, lastsMs: drawMs(), end: () => child.kill('SIGCONT') };
  },
  cut({ links }, name) {
    const ends = pick([['from'], ['to'], ['from', 'to']] as const);
    const state = pick(['silent', 'reset'] as const);
    const chosen = links.filter((link) => ends.some((end) => link[end] === name));
    if (!chosen.some(({ isInUse }) => isInUse)) return undefined;
    for (const link of chosen) link.set(state);
    return {
      description: `cut ${ends.join(' and ')} ${name} (${state})`,
      lastsMs: drawMs(),
      end() {
        for (const link of chosen) link.set('open');
      },
    };
  },
} satisfies Record<string, (cluster: SoakCluster, name: string) => Fault | undefined>;

export type FaultKind = keyof typeof faults;
