/** The tactics that send messages and commands. */
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { Reactions } from './reactions.ts';

/** Spreads the messages over the attack. */
export function steadyMessages(attack: Attack, random: RandomStream): Tactic {
  const count = attack.remainingMessages;
  if (count > 0) attack.repeat(random, attack.remainingUs / count, () => attack.broadcast(1));
  return {};
}

const burstPercent = 15;

/** Sends some messages in bursts, so that a backlog can wait at a closed gate. Rare events get requests too. */
export function burstsAndCommands(attack: Attack, random: RandomStream): Tactic {
  const count = attack.remainingMessages;
  const broadcast = () => attack.broadcast(random.chance(burstPercent) ? random.integer(2, 6) : 1);
  // Bursts and reactions send about half of the messages.
  if (count > 0) attack.repeat(random, (2 * attack.remainingUs) / count, broadcast);
  const messages = new Reactions(attack, random, random.oneOf([0, 10]));
  const commands = new Reactions(attack, random, random.oneOf([0, 10, 30]));
  return {
    onRareEvent(event) {
      if (messages.reactsTo(event)) attack.after(random.integer(0, Math.floor(attack.unitUs / 10)), broadcast);
      if (commands.reactsTo(event)) attack.command(random, event.node);
    },
  };
}
