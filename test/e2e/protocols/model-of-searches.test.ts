import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { Model } from '../../../src/contract/index.ts';
import { execute } from '../../../src/run/execution.ts';
import { type RunOptions, scenarioOfRun, traceOf } from '../../../src/run/index.ts';
import { printCase } from '../../../src/scenario/case-data.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { failureOf } from '../../../src/search/failures/failure.ts';
import { shrink } from '../../../src/search/failures/shrink/index.ts';
import { caseOfSeed, chaosOf } from '../../../src/search/load/generated.ts';
import type { PreparedScenario } from '../../../src/search/load/prepare.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { cluster, clusterProfile } from '../../support/cluster.ts';
import { statedOptions } from '../../support/run-options.ts';

/** The faults that some runs have had, read from their traces alone. */
class SeenFaults {
  readonly kinds = new Set<string>();
  mostDown = 0;

  add(entries: readonly TraceEntry[]): void {
    const down = new Set<number>();
    const lastCrashes = new Map<number, number>();
    const lastSends = new Map<string, number>();
    for (const { what, node, other, event, cause } of entries) {
      if (what === 'crash' || what === 'power-loss' || what === 'wipe') {
        down.add(node);
        lastCrashes.set(node, event);
      }
      this.mostDown = Math.max(this.mostDown, down.size);
      if (what === 'boot' && down.delete(node)) this.kinds.add('restart');
      if (what === 'duplicate' || what === 'straggler') this.kinds.add('unreliable link');
      if (what === 'lost' && !down.has(other)) {
        const hasSenderCrashed = cause > 0 && cause <= (lastCrashes.get(node) ?? 0);
        this.kinds.add(hasSenderCrashed ? 'loss with the sender' : 'unreliable link');
      }
      if (what !== 'receive') continue;
      const link = `${other} ${node}`;
      if (cause < (lastSends.get(link) ?? 0)) this.kinds.add('reordering');
      lastSends.set(link, cause);
    }
  }
}

function peers(model: Partial<Model>, keys: object = { chaos: 'everything' }): PreparedScenario {
  const topology = { clients: 5, rooms: 1 };
  return prepareScenario({ protocol: 'best-effort', model, topology, ...keys }, {});
}

function randomRunsOf(prepared: PreparedScenario, count: number): readonly RunOptions[] {
  const seeds = Array.from({ length: count }, (_, index) => String(8 + index));
  return seeds.map((seed) => ({ system: prepared, case: caseOfSeed(prepared, seed) }));
}

describe('random runs of five peers', () => {
  it.each<[Partial<Model>, number, string[]]>([
    [{ links: 'fair-loss', failures: 'none' }, 0, ['reordering', 'unreliable link']],
    [{ links: 'reliable', failures: 'crash-stop', faulty: 'minority' }, 2, ['loss with the sender', 'reordering']],
    [{ links: 'fifo', failures: 'crash-recovery', faulty: 1 }, 1, ['loss with the sender', 'restart']],
  ])('have all the faults of %j, and no others', (model, mostDown, kinds) => {
    const seen = new SeenFaults();
    for (const options of randomRunsOf(peers(model), 25))
      seen.add(traceOf(execute({ ...options, keepsTrace: true })).entries);
    expect([seen.mostDown, [...seen.kinds].sort()]).toEqual([mostDown, kinds]);
  });
});

describe('the plan', () => {
  it('never crashes all programs if only a minority may fail, not even in the final reads', () => {
    const prepared = prepareScenario({ ...cluster, chaos: ['crashes'], model: { faulty: 'minority' } }, {});
    const plan = chaosOf(prepared).plan(clusterProfile);
    expect(plan.entries.filter(({ name }) => name.includes('all-servers'))).toEqual([]);
    expect(plan.caseOf(['crashes/db2'], '1').finalReads.crash).toBe(false);
  });
});

it('changes no voters under crash-stop, and draws no disk fault that could stop a further replica', () => {
  const model = { failures: 'crash-stop', faulty: 'minority' } as const;
  const prepared = prepareScenario({ protocol: 'raft-chat', chaos: 'everything', model }, {});
  const drawn = JSON.stringify(randomRunsOf(prepared, 20).map((options) => printCase(options.case)));
  expect(drawn).toContain('"command"');
  expect(drawn).not.toMatch(/voters|fail-sync|fail-write|disk-full|quorum|"rot"/);
});

it('counts a minority among the voters, and not among spare replicas', () => {
  const faults = ['s1r1', 's1r2', 's1r5'].map((crash, index) => ({ at: `${index + 1}s` as const, crash }));
  const model = { failures: 'crash-stop', faulty: 'minority' } as const;
  const cluster = {
    topology: { replicas: 3, clients: 2 },
    settings: { spares: 2 },
    workload: { broadcasts: 1 },
  } as const;
  const prepared = prepareScenario({ protocol: 'raft-chat', ...cluster, model, faults }, {});
  expect(execute(statedOptions(prepared)).nemesis.faultCounts).toEqual([1, 0, 1]);
});

it.each<[Model['faulty'], number]>([
  ['minority', 3],
  [1, 5],
])('shrinks a failure of five peers with `faulty: %s` to %i peers', (faulty, clients) => {
  const operations = [{ at: '1ms', client: 'c1', broadcast: 'general', count: 2, every: '10ms' }];
  const faults = [{ after: { sent: 'data', to: 'c2' }, crash: 'c1' }];
  const prepared = peers({ failures: 'crash-stop', faulty }, { operations, faults });
  const failure = failureOf(prepared, caseOf(prepared.scenario));
  expect(scenarioOfRun({ system: prepared, case: shrink(prepared, failure!)!.case }).topology.clients).toBe(clients);
});
