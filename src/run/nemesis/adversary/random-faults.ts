/** The tactics that inject faults without regard to what the protocol does. */

import { retiresNode } from '../../../scenario/faults/action.ts';
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { FaultRule } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { someOf } from './rules.ts';

/**
 * Hits the servers in one half of the attack, and the clients in the other, because an outage of the servers would mask
 * the faults of clients. Clients mostly come second, when they have a history to catch up with.
 */
export function randomFaults(attack: Attack, random: RandomStream): Tactic {
  const { links, crashes, nodes } = attack.rules;
  const hitsServers = links.length + crashes.length + nodes.length > 0;
  const middleUs = attack.nowUs + attack.remainingUs / 2;
  const areServersFirst = random.chance(75);
  const isTurnOfServers = () => attack.clients.length === 0 || areServersFirst === attack.nowUs < middleUs;
  faultsOfServers(attack, random.fork('servers'), isTurnOfServers);
  if (attack.clients.length > 0)
    faultsOfClients(attack, random.fork('clients'), () => !hitsServers || !isTurnOfServers());
  return {};
}

/** Hits some groups of servers or peers again and again, each at its own pace. */
function faultsOfServers(attack: Attack, random: RandomStream, isActive: Series['isActive']): void {
  const { links, crashes, nodes } = attack.rules;
  const groups = attack.groups.filter((group) => group.some((node) => attack.victims.includes(node)));
  for (const group of someOf(random, groups))
    for (const rules of [links, crashes, nodes])
      repeatFaults(attack, random, { rules, group, minGapUnits: 0.5, isActive });
}

/** A client recovers without an election, so it can take faults more often. No other tactic crashes clients. */
function faultsOfClients(attack: Attack, random: RandomStream, isActive: Series['isActive']): void {
  const { links, crashes, nodes, clients } = attack.rules;
  // A spared client keeps the rooms busy, so that the others have something to miss.
  const sparesOne = attack.clients.length > 1 && random.chance(70);
  const group = random.shuffled(attack.clients).slice(sparesOne ? 1 : 0);
  for (const rules of [links, crashes, nodes, clients])
    repeatFaults(attack, random, { rules, group, minGapUnits: 0.2, isActive });
}

interface Series {
  /** The rules of one sort, such as crashes. Each sort gets the same share, however many rules it has. */
  readonly rules: readonly number[];
  readonly group: readonly FaultTarget[];
  /** The mean time between two faults is at least this many units of time. */
  readonly minGapUnits: number;
  /** No fault begins while this is false. */
  isActive(): boolean;
}

function repeatFaults(attack: Attack, random: RandomStream, series: Series): void {
  const { rules, group, minGapUnits } = series;
  const { unitUs } = attack;
  const used = someOf(random, rules);
  if (used.length === 0) return;
  const isPermanent = used.some((rule) => retiresNode(attack.ruleAt(rule)));
  const gapUs = isPermanent ? attack.remainingUs / 3 : random.logUniform(minGapUnits * unitUs, 2 * unitUs);
  const longestUs = random.oneOf([1.5, 1.5, 5]) * gapUs;
  attack.repeat(random, gapUs, () => {
    if (!series.isActive()) return;
    const rule = random.oneOf(used);
    if (attack.rules.crashes.includes(rule) && random.chance(20)) {
      attack.crashAfterEffects(rule, random.oneOf(group), random.logUniform(1, 20) - 1);
      return;
    }
    const fault = attack.inject(rule, drawTargets(attack, random, group, rule), attack.nodes);
    if (!leavesNodeWorking(attack.ruleAt(rule)))
      fault.endAt(attack.nowUs + 1 + random.logUniform(longestUs / 8, longestUs));
  });
}

/** Such a fault masks no other, so it lasts as long as its rule allows, and other faults happen during it. */
function leavesNodeWorking(rule: FaultRule): boolean {
  return rule.verb === 'clock-freeze' && rule.clock === 'wall';
}

/**
 * One node, the leader, some nodes, or all. A group without the leader is more often hit as a whole. If the model allows
 * fewer failures, it is one node.
 */
function drawTargets(attack: Attack, random: RandomStream, group: readonly FaultTarget[], rule: number) {
  const one = [random.oneOf(group)];
  const { leader } = attack;
  const targets = random.weighted([
    [3, one],
    [3, leader !== undefined && group.includes(leader) ? [leader] : group],
    [1, someOf(random, group)],
    [2, group],
  ]);
  return attack.allows(rule, targets) ? targets : one;
}

/** Delays packets on the links of all nodes, or of some, for as long as the rule allows. */
export function latePackets(attack: Attack, random: RandomStream): Tactic {
  const { delays } = attack.rules;
  if (delays.length === 0) return {};
  const rule = random.oneOf(delays);
  // A fault spares the links among its targets, so each node gets its own.
  for (const node of random.chance(70) ? attack.victims : someOf(random, attack.nodes)) attack.inject(rule, [node]);
  return {};
}
