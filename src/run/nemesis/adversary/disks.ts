/** The tactics that damage disks, and that restart a node so that it meets the state of its disk. */
import { retiresNode } from '../../../scenario/faults/action.ts';
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { someOf } from './rules.ts';

/** Wipes disks. A wipe is permanent and therefore comes only a few times. */
export function wipeDisks(attack: Attack, random: RandomStream): Tactic {
  for (const rule of attack.rules.wipes) {
    const groups = attack.groups.filter((group) => group.some((node) => attack.allows(rule, [node])));
    if (groups.length === 0) continue;
    const group = random.oneOf(groups);
    attack.repeat(random, attack.remainingUs / 3, () => attack.inject(rule, [leaderOrAnyOf(attack, random, group)]));
  }
  return {};
}

/**
 * Corrupts files. A node notices that only when it reads them again, and the loss matters most when others rely on its
 * copy, as in an election. So a damaged node restarts at some of its rare events.
 */
export function corruptFiles(attack: Attack, random: RandomStream): Tactic {
  if (attack.rules.rot.length === 0) return {};
  const restart = restarterOf(attack, random);
  const restartPercent = random.oneOf([0, 50, 50]);
  /** These nodes have not restarted since their last damage. */
  const unaware = new Set<FaultTarget>();
  let lastDamaged: FaultTarget | undefined;
  attack.repeat(random, random.logUniform(attack.unitUs / 4, attack.unitUs), () => {
    // The model limits the number of damaged nodes, so other targets are mostly spared.
    const node = (random.chance(70) && lastDamaged) || leaderOrAnyOf(attack, random, attack.victims);
    attack.inject(random.oneOf(attack.rules.rot), [node]);
  });
  return {
    onEvent(event, node) {
      if (event.what === 'boot') unaware.delete(node);
      if (event.what !== 'disk-fault' || event.name !== 'rot') return;
      unaware.add(node);
      lastDamaged = node;
    },
    onRareEvent({ node }) {
      if (unaware.has(node) && random.chance(restartPercent)) restart(node);
    },
  };
}

/**
 * Restarts a node that has stopped after a disk error, as a supervisor would. Otherwise the node would be down for most
 * of the run. A node that goes on is left alone, because a restart would hide an error that it has ignored.
 */
export function restartStoppedNodes(attack: Attack, random: RandomStream): Tactic {
  const restart = restarterOf(attack, random);
  // Within `onEvent`, this closure would cost an allocation for each event.
  const restartIfStopped = (node: FaultTarget) =>
    attack.after(briefUs(attack, random), () => {
      if (node.hasStopped) restart(node);
    });
  return {
    onEvent(event, node) {
      if (event.what === 'disk' && event.detail !== undefined) restartIfStopped(node);
    },
  };
}

function leaderOrAnyOf({ leader }: Attack, random: RandomStream, nodes: readonly FaultTarget[]): FaultTarget {
  return leader !== undefined && nodes.includes(leader) && random.chance(30) ? leader : random.oneOf(nodes);
}

/** The function does nothing if the adversary may not restart nodes. */
export function restarterOf(attack: Attack, random: RandomStream): (node: FaultTarget) => void {
  const restarts = attack.rules.crashes.filter((rule) => !retiresNode(attack.ruleAt(rule)));
  const rules = someOf(random, restarts);
  return (node) => {
    if (rules.length > 0) attack.inject(random.oneOf(rules), [node]).endAt(attack.nowUs + 1 + briefUs(attack, random));
  };
}

/** Too short for other nodes to suspect a failure. */
function briefUs({ unitUs }: Attack, random: RandomStream): number {
  return random.logUniform(unitUs / 100, unitUs / 5);
}
