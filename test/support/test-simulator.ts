import type { AnyPacket, ContractViolation, Host, NodeSpec, Process } from '../../src/contract/index.ts';
import {
  type LinkModel,
  latencyDistribution,
  type RunObserver,
  Simulator,
  type SimulatorOptions,
} from '../../src/simulator/index.ts';
import { Decisions, type Schedule } from '../../src/simulator/random/index.ts';

/** An observer that records every event and observation, one line each. */
export class ObserverLog implements Partial<RunObserver> {
  readonly isDecided = false;
  readonly lines: string[] = [];
  readonly contractViolations: ContractViolation[] = [];

  static create(): { notes: ObserverLog; observer: RunObserver } {
    const notes = new ObserverLog();
    const observer = new Proxy(notes, {
      get: (target, name) => {
        if (name in target) return Reflect.get(target, name);
        return (...report: unknown[]) => target.lines.push([name, ...report].join(' '));
      },
    }) as unknown as RunObserver;
    return { notes, observer };
  }

  contractBroken(node: number, violation: ContractViolation): void {
    this.contractViolations.push(violation);
    this.lines.push(`violation ${node} ${violation.check}`);
  }
}

/**
 * `handlerMs` only ends a test that hangs. With a short limit, `run` throws `Starved` on a busy machine, so a test that
 * sets one must repeat its run with `retryOnSpuriousTimeout`.
 */
const defaultLimits = { events: 100_000, virtualUs: 1_000_000_000, handlerMs: 600_000 };

const stragglerUs = { min: 10_000_000, max: 600_000_000 };

export type Boot = (host: Host<AnyPacket>) => Process<AnyPacket>;

export interface TestSimulator {
  readonly simulator: Simulator;
  readonly notes: ObserverLog;
}

/**
 * Nodes `n1`, `n2`, … replicas unless other roles are given, on a perfect network with a latency of 10 us by default.
 */
export function testSimulator(
  boots: readonly Boot[],
  options: Partial<Omit<SimulatorOptions, 'limits'>> & {
    limits?: Partial<SimulatorOptions['limits']>;
    link?: Partial<LinkModel>;
    schedule?: Schedule;
    role?: NodeSpec['role'];
    roles?: readonly NodeSpec['role'][];
  } = {},
): TestSimulator {
  const { link: linkOptions, schedule = { seed: '1', overrides: [] }, role = 'replica', roles = [], ...rest } = options;
  const steady = latencyDistribution({ minUs: 10, p50Us: 10, p90Us: 10, p99Us: 10, maxUs: 10 });
  const link = {
    latency: steady,
    lossPpm: 0,
    duplicatePpm: 0,
    reorderPpm: 0,
    stragglePpm: 0,
    corruptPpm: 0,
    bandwidth: undefined,
    ...linkOptions,
  };
  const { notes, observer } = ObserverLog.create();
  const simulator = new Simulator({
    layout: boots.map((boot, index) => ({ name: `n${index + 1}`, role: roles[index] ?? role, boot })),
    decisions: new Decisions(schedule, { nameOf: (id) => `n${id}` }),
    network: { 'client-server': link, 'gateway-replica': link, 'server-server': link, stragglerUs },
    disk: { latency: steady, sectorBytes: 16 },
    clocks: { skewUs: 0, driftPpm: 0 },
    startDateUs: Date.UTC(2026, 0) * 1_000,
    observer,
    ...rest,
    limits: { ...defaultLimits, ...rest.limits },
  });
  simulator.schedule(0, () => {
    for (let id = 1; id <= boots.length; id++) simulator.nodeControl.restart(id);
  });
  return { simulator, notes };
}
