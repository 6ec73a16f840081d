/**
 * The adversary's strategies. A run has one, and each of its tactics draws its own probabilities and uses only some of
 * the rules, because one kind of attack can mask another (swarm testing: Groce et al., ISSTA 2012).
 */

import { retiresNode } from '../../../scenario/faults/action.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { crashAtRandomTimes, crashAtRareEvents, crashSoleHolders } from './crashes.ts';
import { Gates } from './gates.ts';
import { burstsAndCommands, steadyMessages } from './messages-and-commands.ts';
import { Periods } from './periods.ts';
import { diskDamage, faultsOfClients, faultsOfServers, latePackets } from './random-faults.ts';

interface Strategy {
  readonly name: string;
  /** Its share of the runs, among the strategies that the rules allow. */
  readonly weight: number;
  isPossible(attack: Attack): boolean;
  readonly tactics: readonly ((attack: Attack, random: RandomStream) => Tactic)[];
}

const periods = (attack: Attack, random: RandomStream) => new Periods(attack, random);
const gates = (attack: Attack, random: RandomStream) => new Gates(attack, random);

const hasGates = ({ rules }: Attack) => rules.links.length + rules.kinds.length > 0;
/** The other strategies cover the gates, but no disconnects. */
const needsRandomFaults = (attack: Attack) => !hasGates(attack) || attack.rules.clients.length > 0;
const hitsOnlyClients = ({ rules, clients }: Attack) =>
  clients.length > 0 &&
  rules.clients.length > 0 &&
  rules.links.length + rules.crashes.length + rules.nodes.length === 0;
const hasCrashes = ({ rules }: Attack) => rules.crashes.length > 0;
const hasPermanentCrashes = (attack: Attack) => attack.rules.crashes.some((rule) => retiresNode(attack.ruleAt(rule)));

const strategies: readonly Strategy[] = [
  {
    name: 'isolated minorities',
    weight: 6,
    isPossible: hasGates,
    tactics: [periods, latePackets, diskDamage, steadyMessages],
  },
  {
    name: 'gates',
    weight: 2,
    isPossible: hasGates,
    tactics: [gates, latePackets, crashAtRandomTimes, diskDamage, burstsAndCommands],
  },
  {
    name: 'crashes at rare events',
    weight: 2,
    isPossible: hasCrashes,
    tactics: [gates, latePackets, crashAtRareEvents, diskDamage, burstsAndCommands],
  },
  {
    name: 'sole holders',
    weight: 3,
    isPossible: (attack) => hasGates(attack) && hasPermanentCrashes(attack),
    tactics: [gates, crashSoleHolders, burstsAndCommands],
  },
  {
    name: 'faults of servers',
    weight: 5,
    isPossible: (attack) => needsRandomFaults(attack) && !hitsOnlyClients(attack),
    tactics: [faultsOfServers, latePackets, diskDamage, steadyMessages],
  },
  {
    name: 'faults of clients',
    weight: 4,
    isPossible: (attack) => needsRandomFaults(attack) && attack.clients.length > 0,
    tactics: [faultsOfClients, latePackets, diskDamage, steadyMessages],
  },
];

/** Draws a strategy, and starts its tactics. */
export function startStrategy(attack: Attack, random: RandomStream): readonly Tactic[] {
  const possible = strategies.filter(({ isPossible }) => isPossible(attack));
  const { name, tactics } = random.weighted(possible.map((strategy) => [strategy.weight, strategy]));
  return tactics.map((start, index) => start(attack, random.fork(`${name} ${index}`)));
}
