/** The tactics that inject faults without regard to what the protocol does. */

import { retiresNode } from '../../../scenario/faults/action.ts';
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { someOf } from './rules.ts';

/** Hits some groups of servers or peers again and again, each at its own pace. */
export function faultsOfServers(attack: Attack, random: RandomStream): Tactic {
  const { links, crashes, nodes } = attack.rules;
  const groups = attack.groups.filter((group) => group.some((node) => attack.victims.includes(node)));
  for (const group of someOf(random, groups))
    for (const rules of [links, crashes, nodes]) repeatFaults(attack, random, { rules, group, minGapUnits: 0.5 });
  return {};
}

/**
 * Hits only the clients, because an outage of the servers would mask their faults. A client recovers without an
 * election, so it can take faults more often. Only this tactic crashes clients.
 */
export function faultsOfClients(attack: Attack, random: RandomStream): Tactic {
  const { links, crashes, nodes, clients } = attack.rules;
  for (const rules of [links, crashes, nodes, clients])
    repeatFaults(attack, random, { rules, group: attack.clients, minGapUnits: 0.2 });
  return {};
}

interface Series {
  /** The rules of one sort, such as crashes. Each sort gets the same share, however many rules it has. */
  readonly rules: readonly number[];
  readonly group: readonly FaultTarget[];
  /** The mean time between two faults is at least this many units of time. */
  readonly minGapUnits: number;
}

function repeatFaults(attack: Attack, random: RandomStream, { rules, group, minGapUnits }: Series): void {
  const { unitUs } = attack;
  const used = someOf(random, rules);
  if (used.length === 0) return;
  const isPermanent = used.some((rule) => retiresNode(attack.ruleAt(rule)));
  const gapUs = isPermanent ? attack.remainingUs / 2 : random.logUniform(minGapUnits * unitUs, 3 * unitUs);
  const longestUs = random.oneOf([1.5, 1.5, 5]) * gapUs;
  attack.repeat(random, gapUs, () => {
    const rule = random.oneOf(used);
    if (attack.rules.crashes.includes(rule) && random.chance(20)) {
      attack.crashAfterEffects(rule, random.oneOf(group), random.logUniform(1, 20) - 1);
      return;
    }
    const fault = attack.inject(rule, drawTargets(attack, random, group, rule), attack.nodes);
    fault.endAt(attack.nowUs + 1 + random.logUniform(longestUs / 8, longestUs));
  });
}

/** One node, the leader, some nodes, or all. A group without the leader is more often hit as a whole. If the model allows fewer failures, it is one node. */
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
