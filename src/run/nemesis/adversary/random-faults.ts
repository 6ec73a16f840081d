/** The tactics that inject faults without regard to what the protocol does. */

import { retiresNode } from '../../../scenario/faults/action.ts';
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { someOf } from './rules.ts';

/**
 * Hits groups of nodes again and again, each at its own pace. Most runs hit only one group, because an outage of the
 * servers would mask the faults of the clients. Only this tactic crashes clients.
 */
export function randomFaults(attack: Attack, random: RandomStream): Tactic {
  const { links, crashes, nodes, clients } = attack.rules;
  const { unitUs } = attack;
  const inject = (rule: number, group: readonly FaultTarget[], longestUs: number) => {
    if (crashes.includes(rule) && random.chance(20)) {
      attack.crashAfterEffects(rule, random.oneOf(group), random.logUniform(1, 20) - 1);
      return;
    }
    const fault = attack.inject(rule, drawTargets(attack, random, group, rule), attack.nodes);
    fault.endAt(attack.nowUs + 1 + random.logUniform(longestUs / 8, longestUs));
  };
  const groups = random.chance(70) ? [random.oneOf(attack.groups)] : someOf(random, attack.groups);
  for (const group of groups) {
    const isOfClients = group.every((node) => !attack.victims.includes(node));
    // Each sort of fault gets the same share, however many rules it has.
    for (const rules of [links, crashes, nodes, isOfClients ? clients : []]) {
      const used = someOf(random, rules);
      if (used.length === 0) continue;
      const isPermanent = used.some((rule) => retiresNode(attack.ruleAt(rule)));
      // A client recovers without an election, so it can take faults more often.
      const shortestGapUs = isOfClients ? unitUs / 5 : unitUs / 2;
      const gapUs = isPermanent ? attack.remainingUs / 2 : random.logUniform(shortestGapUs, 3 * unitUs);
      const longestUs = random.oneOf([1.5, 1.5, 5]) * gapUs;
      attack.repeat(random, gapUs, () => inject(random.oneOf(used), group, longestUs));
    }
  }
  return {};
}

/** One node, the leader, some nodes, or all. If the model allows fewer failures, it is one node. */
function drawTargets(attack: Attack, random: RandomStream, group: readonly FaultTarget[], rule: number) {
  const one = [random.oneOf(group)];
  const { leader } = attack;
  const targets = random.weighted([
    [3, one],
    [3, leader !== undefined && group.includes(leader) ? [leader] : one],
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

/** Wipes and corrupts disks. A wipe is permanent and therefore comes only a few times. */
export function diskDamage(attack: Attack, random: RandomStream): Tactic {
  for (const rule of attack.rules.damage) {
    const isPermanent = retiresNode(attack.ruleAt(rule));
    const gapUs = isPermanent ? attack.remainingUs / 3 : random.logUniform(attack.unitUs / 4, attack.unitUs);
    const groups = attack.groups.filter((group) => group.some((node) => attack.allows(rule, [node])));
    // A corrupt file matters where the model counts it: on servers and peers.
    const group = isPermanent ? random.oneOf(groups) : attack.victims;
    if (group === undefined) continue;
    attack.repeat(random, gapUs, () => {
      const { leader } = attack;
      const hitsLeader = leader !== undefined && group.includes(leader) && random.chance(30);
      attack.inject(rule, [hitsLeader ? leader : random.oneOf(group)]);
    });
  }
  return {};
}
