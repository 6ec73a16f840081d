/**
 * Measures how stable decisions are: runs a scenario with many faults, then again without one of them. How many of the
 * other faults still happen, and hit the same packet, disk operation or node? Decisions guarantee less: only their
 * values are the same. The content of packets depends on the protocol.
 */

import type { AnyPacket } from '../../src/contract/index.ts';
import { execute } from '../../src/run/execution.ts';
import type { RunOptions } from '../../src/run/index.ts';
import { protocolSystem } from '../../src/run/index.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';
import { Sealer } from '../../src/simulator/digest/seal.ts';
import type { TraceEntry } from '../../src/simulator/engine/trace.ts';
import { packetName } from '../../src/simulator/random/decision.ts';
import { hashText, uniformBelow } from '../../src/simulator/random/index.ts';
import { overrideOf } from './decisions.ts';
import { optionsOf } from './run-options.ts';
import { shipped } from './shipped.ts';

/** What remains of the faults of one run. */
export interface Remains {
  /** The decision ID of the removed fault. */
  readonly taken: string;
  /** Shares, in [0, 1], of all others and of those that hit packets. */
  readonly share: number;
  readonly packetShare: number;
  /** Decisions that differ from their defaults in both runs, with different values. There must be none. */
  readonly moved: readonly string[];
}

interface Fault {
  readonly value: number | string;
  readonly plain: number;
  /** The content or the node that it hit. */
  readonly hit: string;
}

interface Faults {
  readonly values: ReadonlyMap<string, number | string>;
  readonly faults: ReadonlyMap<string, Fault>;
}

/** The kinds of decisions about whether a fault happens, not how long, how late or in which order. */
const faultDecisionKinds = / (loss|duplicate|reorder|straggle|corrupt|failure|landed|kept|torn|happens)$/;

/** What remains in each of `runs` drawn scenarios. */
export function remainsOf(runs: number): readonly Remains[] {
  return Array.from({ length: runs }, (_, nth) => {
    const scenario = shipped('everything', ['workload.broadcasts=60', 'network.loss=2%'], String(nth));
    return remains(optionsOf(protocolSystem(registry.get(scenario.protocol)!), scenario, String(nth)));
  });
}

/** The middle of some shares. */
export function medianOf(shares: readonly number[]): number {
  return [...shares].sort((a, b) => a - b)[Math.floor(shares.length / 2)] as number;
}

function remains(options: RunOptions): Remains {
  const whole = faultsOf(options);
  const decisionIds = [...whole.faults.keys()];
  const taken = decisionIds[
    uniformBelow(hashText(`which of ${options.case.seed}`) >>> 0, decisionIds.length)
  ] as string;
  const pins = [overrideOf(taken, whole.faults.get(taken)?.plain ?? 0)];
  const less = faultsOf({ ...options, case: { ...options.case, pins } });
  const fractionOf = (others: readonly string[]) => {
    const same = others.filter((decisionId) => less.faults.get(decisionId)?.hit === whole.faults.get(decisionId)?.hit);
    return others.length === 0 ? 1 : same.length / others.length;
  };
  const others = decisionIds.filter((decisionId) => decisionId !== taken);
  return {
    taken,
    share: fractionOf(others),
    packetShare: fractionOf(others.filter((decisionId) => decisionId.startsWith('send '))),
    moved: [...whole.values.keys()].filter((decisionId) => {
      const value = less.values.get(decisionId);
      return decisionId !== taken && value !== undefined && value !== whole.values.get(decisionId);
    }),
  };
}

function faultsOf(options: RunOptions): Faults {
  const sent: TraceEntry[] = [];
  const record = (entry: TraceEntry) => {
    if (isSent(entry)) sent.push(entry);
  };
  const { simulator } = execute({ ...options, recordDecisions: true, tracer: { record } });
  const recorded = simulator.decisions.recorded ?? [];
  const values = new Map(recorded.map(({ decisionId, value }) => [decisionId, value]));
  const contents = contentsOf(sent, options, (id) => simulator.node(id).name);
  const hitBy = (decisionId: string): string => {
    if (decisionId.endsWith(' happens')) return `${values.get(decisionId.replace(/ happens$/, ' target'))}`;
    if (!decisionId.startsWith('send ')) return '';
    const content = contents.get(decisionId.replace(/( copy 2| grey)? \w+$/, ''));
    if (content === undefined) throw new Error(`nobody sent what ${decisionId} hits`);
    return `${content}`;
  };
  const faults = recorded
    .filter(({ decisionId }) => faultDecisionKinds.test(decisionId))
    .map(
      ({ decisionId, value, defaultValue }) =>
        [decisionId, { value, plain: defaultValue, hit: `${value} ${hitBy(decisionId)}` }] as const,
    );
  return { values, faults: new Map(faults) };
}

/** About a packet to oneself nothing is decided. */
function isSent({ what, name, node, other }: TraceEntry): boolean {
  return (what === 'send' || (what === 'lost' && name !== 'down')) && node !== other;
}

/** Digests of packets, by their decision IDs. */
function contentsOf(sent: readonly TraceEntry[], { system }: RunOptions, nameOf: (id: number) => string) {
  const sealer = new Sealer();
  const occurrences = new Map<string, number>();
  const contents = new Map<string, number>();
  for (const { node, other, detail } of sent) {
    const packet = detail as AnyPacket;
    const key = system.code.codec?.key?.(packet);
    const id = { from: nameOf(node), to: nameOf(other), kind: packet.kind, key };
    const like = packetName({ ...id, nth: 0 });
    const occurrence = (occurrences.get(like) ?? 0) + 1;
    occurrences.set(like, occurrence);
    const decisionId = packetName({ ...id, nth: occurrence });
    contents.set(decisionId, sealer.seal(packet));
  }
  return contents;
}
