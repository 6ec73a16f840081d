/** The tactics that crash nodes. Permanent crashes are few, so a run has only one of these tactics. */
import type { MessageId } from '../../../contract/index.ts';
import { retiresNode } from '../../../scenario/faults/action.ts';
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { Reactions } from './reactions.ts';
import { someOf } from './rules.ts';

/** Crashes a node soon after a rare event, or inside its handler, such as between the sends of a fan-out. */
export function crashAtRareEvents(attack: Attack, random: RandomStream): Tactic {
  const rules = someOf(random, attack.rules.crashes);
  if (rules.length === 0) return {};
  const reactions = new Reactions(attack, random, random.oneOf([10, 20, 40]));
  const crash = crasherOf(attack, random, random.chance(50));
  let calmUntilUs = 0;
  return {
    onRareEvent(event) {
      if (attack.nowUs < calmUntilUs || !reactions.reactsTo(event)) return;
      // Each event of a restarted node is rare, so without pauses no message would ever get through.
      if (random.chance(50)) calmUntilUs = attack.nowUs + random.integer(0, 6 * attack.unitUs);
      const rule = random.oneOf(rules);
      if (random.chance(50)) attack.crashAfterEffects(rule, event.node, random.integer(0, attack.victims.length - 1));
      else reactions.soon(() => crash(rule, event.node));
    },
  };
}

/** Crashes a node now and then. */
export function crashAtRandomTimes(attack: Attack, random: RandomStream): Tactic {
  const rules = someOf(random, attack.rules.crashes);
  if (rules.length === 0) return {};
  const crash = crasherOf(attack, random, random.chance(50));
  attack.repeat(random, random.oneOf([3, 10]) * attack.unitUs, () => {
    crash(random.oneOf(rules), random.oneOf(attack.victims));
  });
  return {};
}

/**
 * Saves the permanent crashes for the nodes that alone have delivered a message:
 *
 * 1. c1 and c2 are on the far side of a gate, and deliver a message.
 * 2. Both crash, and take their held packets with them.
 * 3. If two nodes were enough to deliver the message, the other three never get it.
 */
export function crashSoleHolders(attack: Attack, random: RandomStream): Tactic {
  const rule = random.oneOf(attack.rules.crashes.filter((each) => retiresNode(attack.ruleAt(each))));
  const holders = new Map<MessageId, FaultTarget[]>();
  attack.repeat(random, attack.unitUs, () => {
    const groups = [...holders.values()].map((nodes) => nodes.filter(({ retired }) => !retired));
    const mayCrashAll = (nodes: readonly FaultTarget[]) => attack.allows(rule, nodes);
    const exposed = groups.filter(mayCrashAll);
    if (exposed.length > 0) crashWithHeldPackets(attack, rule, random.oneOf(exposed));
  });
  return {
    onEvent(event, node) {
      if (event.what !== 'observe' || event.name !== 'delivered') return;
      const nodes = holders.getOrInsertComputed(event.detail[2].id, noHolders);
      if (!nodes.includes(node)) nodes.push(node);
    },
  };
}

function noHolders(): FaultTarget[] {
  return [];
}

/** If a whole group restarts, no node's memory hides what another has failed to store. */
function crasherOf(attack: Attack, random: RandomStream, takesHeldPackets: boolean) {
  return (rule: number, node: FaultTarget) => {
    if (!retiresNode(attack.ruleAt(rule))) attack.inject(rule, random.chance(30) ? attack.groupOf(node) : [node]);
    else if (takesHeldPackets) crashWithHeldPackets(attack, rule, [node]);
    else attack.inject(rule, [node]);
  };
}

/** A gate that never opens takes over the packets that other gates release. */
function crashWithHeldPackets(attack: Attack, rule: number, nodes: readonly FaultTarget[]): void {
  if (!attack.allows(rule, nodes)) return;
  const gate = attack.rules.links.find((each) => attack.ruleAt(each).verb === 'clog');
  attack.inject(rule, nodes);
  if (gate !== undefined) attack.inject(gate, nodes, attack.nodes);
}
