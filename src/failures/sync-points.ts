/**
 * For `run --every-sync`: finds every disk sync of a run. Each gets a run of its own, in which the node loses power
 * after the disk has synced and before the process is notified. This finds messages that a protocol forgets between
 * writing them and acknowledging them.
 */

import { type PreparedScenario, prepareWith, runOptionsOf } from '../harness/prepare.ts';
import { execute } from '../run/execution.ts';
import { isCompletedSync } from '../simulator/index.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';

/** The nth sync of a node, from 1. */
export interface SyncPoint {
  readonly node: string;
  readonly nth: number;
}

/** Such as `r1#17`. `--at-sync r1#17` makes only the run of this point. */
export function formatSyncPoint({ node, nth }: SyncPoint): string {
  return `${node}#${nth}`;
}

/** Undefined if the text is no sync point. */
export function parseSyncPoint(text: string): SyncPoint | undefined {
  const [, node, nth] = /^([A-Za-z][A-Za-z0-9-]*)#([1-9]\d{0,8})$/.exec(text) ?? [];
  return node === undefined ? undefined : { node, nth: Number(nth) };
}

/** All syncs in the run of a seed until faults end, by node. */
export function syncPointsOf(prepared: PreparedScenario, seed: string): readonly SyncPoint[] {
  const counts = new Map<number, number>();
  let isHealed = false;
  const { simulator } = execute(runOptionsOf(prepared, scheduleOfSeed(seed)), {
    tracer: {
      record(entry) {
        const { what, node } = entry;
        if (what === 'heal') isHealed = true;
        if (!isHealed && isCompletedSync(entry)) counts.set(node, (counts.get(node) ?? 0) + 1);
      },
    },
  });
  return [...counts]
    .sort(([a], [b]) => a - b)
    .flatMap(([id, count]) => {
      const node = simulator.nodes[id]?.name ?? '';
      return Array.from({ length: count }, (_, index): SyncPoint => ({ node, nth: index + 1 }));
    });
}

/** The scenario with an additional power loss at the sync point. */
export function withPowerLossAt(prepared: PreparedScenario, { node, nth }: SyncPoint): PreparedScenario {
  const rule = { after: { synced: node }, nth, 'power-loss': 'it', restart: '10ms..100ms' };
  const changed = prepareWith(prepared, { ...prepared.data, faults: [...faultsOf(prepared), rule] });
  if (changed === undefined) throw new Error(`cannot add a power loss at ${node}#${nth} to the scenario`);
  return changed;
}

/** Whether a path points to the power loss that `--at-sync` adds, which has no line in the scenario file. */
export function isInAtSyncRule(prepared: PreparedScenario, [section, rule]: readonly (string | number)[]): boolean {
  return section === 'faults' && rule === faultsOf(prepared).length;
}

function faultsOf({ data: { faults } }: PreparedScenario): readonly unknown[] {
  return Array.isArray(faults) ? faults : [];
}
