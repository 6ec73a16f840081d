/**
 * The adversary's strategy for one run. Each run uses only some rules, and has its own probabilities, because one
 * kind of attack can mask another (swarm testing: Groce et al., ISSTA 2012).
 */
import { kindOf } from '../../scenario/faults/index.ts';
import type { FaultRule } from '../../scenario/index.ts';
import type { RandomStream } from '../../simulator/random/index.ts';

/** Rules are indexes into the scenario's `faults`. */
export interface Strategy {
  /** The rules that affect all packets of a link, and those that affect one packet type. */
  readonly linkRules: readonly number[];
  readonly packetRules: readonly number[];
  /** The rules that hit nodes, such as crashes. */
  readonly nodeRules: readonly number[];
  /** The rules that can hit only clients, such as disconnects. */
  readonly clientRules: readonly number[];
  readonly maxPeriodTimeouts: number;
  /** The share of event kinds that can end a period. */
  readonly awaitedPercent: number;
  /** The probabilities that a period blocks a minority, a given client, links of a given server, a given packet type. */
  readonly minorityPercent: number;
  readonly clientPercent: number;
  readonly linkPercent: number;
  readonly packetPercent: number;
  /** The probability that a fault ends with a period. */
  readonly healPercent: number;
  /** The probability that a node reaches both the minority and the majority. */
  readonly bridgePercent: number;
  /** The share of periods that begin with a fault of nodes, and with a command. */
  readonly nodeFaultPercent: number;
  readonly commandPercent: number;
  /** The share of node faults that hit all replicas of a shard, or all peers. */
  readonly wholeGroupPercent: number;
}

/** With more blocked packet types, hardly any exchange would complete. */
const maxPacketRules = 5;

export function drawStrategy(random: RandomStream, rules: readonly FaultRule[]): Strategy {
  const someRules = (isWanted: (rule: FaultRule) => boolean) => {
    const all = rules.flatMap((rule, index) => (rule.timing.kind === 'adversary' && isWanted(rule) ? index : []));
    return random.shuffled(all).slice(0, random.integer(1, all.length));
  };
  const isOfLinks = (rule: FaultRule) => kindOf(rule).category === 'network';
  const isOfClients = (rule: FaultRule) => kindOf(rule).category === 'client';
  const isOfPackets = (rule: FaultRule) => 'packets' in rule && rule.packets !== undefined;
  return {
    linkRules: someRules((rule) => isOfLinks(rule) && !isOfPackets(rule)),
    packetRules: someRules(isOfPackets).slice(0, maxPacketRules),
    nodeRules: someRules((rule) => !isOfLinks(rule) && !isOfClients(rule)),
    maxPeriodTimeouts: random.oneOf([3, 5]),
    awaitedPercent: random.oneOf([10, 25, 50]),
    minorityPercent: random.oneOf([50, 100, 100]),
    clientPercent: random.oneOf([0, 50]),
    linkPercent: random.oneOf([0, 40]),
    packetPercent: random.oneOf([0, 40]),
    healPercent: random.oneOf([60, 100]),
    bridgePercent: random.oneOf([0, 25]),
    nodeFaultPercent: random.oneOf([0, 0, 20, 70, 70]),
    wholeGroupPercent: random.oneOf([0, 60]),
    commandPercent: random.oneOf([0, 30, 100]),
    clientRules: someRules(isOfClients),
  };
}
