/**
 * Quorums protect a message only through the nodes that they share. This tactic lets each quorum share a single node
 * with the next, the pivot, and strikes that node in between:
 *
 * 1. r1 is cut off. r2 and r3 commit a message.
 * 2. The pivot r2 restarts, perhaps with a corrupt file, or it has just taken a snapshot.
 * 3. Now r3 is cut off. r1 never had the message, so it survives only if r2 remembers it.
 */
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { ChosenFault } from '../chosen-faults.ts';
import type { Attack, Tactic } from './attack.ts';
import { restarterOf } from './disks.ts';
import type { RareEvent } from './rare-events.ts';
import { Reactions } from './reactions.ts';
import { lossyCutOf } from './rules.ts';

/** The groups of servers or peers that can go on without a minority. */
export function groupsWithMinority({ groups, victims }: Attack): readonly (readonly FaultTarget[])[] {
  return groups.filter((group) => group.length >= 3 && group.every((node) => victims.includes(node)));
}

export class AlternatingQuorums implements Tactic {
  readonly #attack: Attack;
  readonly #random: RandomStream;
  readonly #group: readonly FaultTarget[];
  readonly #linkRule: number;
  readonly #restart: (node: FaultTarget) => void;
  readonly #restartPercent: number;
  readonly #reactions: Reactions;
  /** The model limits the number of damaged nodes. So if files may rot, the pivot is always the same. */
  readonly #fixedPivot: FaultTarget | undefined;
  #minority: readonly FaultTarget[] = [];
  #cut: ChosenFault | undefined;
  #lastSwapUs: number;

  constructor(attack: Attack, random: RandomStream) {
    this.#attack = attack;
    this.#random = random;
    this.#group = random.oneOf(groupsWithMinority(attack));
    this.#linkRule = lossyCutOf(attack, random);
    this.#restart = restarterOf(attack, random);
    this.#fixedPivot = attack.rules.rot.length > 0 ? random.oneOf(this.#group) : undefined;
    this.#restartPercent = this.#fixedPivot === undefined ? random.oneOf([0, 0, 50]) : 100;
    this.#reactions = new Reactions(attack, random, random.oneOf([25, 50]));
    this.#lastSwapUs = attack.nowUs;
    this.#swapAfter(random.integer(attack.unitUs, 2 * attack.unitUs));
  }

  onRareEvent(event: RareEvent): void {
    const attack = this.#attack;
    const hadTimeToCommit = attack.nowUs - this.#lastSwapUs > attack.unitUs;
    if (event.isSend || !hadTimeToCommit || !this.#majority.includes(event.node)) return;
    if (this.#reactions.reactsTo(event)) this.#swap(event.node);
  }

  get #majority(): readonly FaultTarget[] {
    return this.#group.filter((node) => !this.#minority.includes(node));
  }

  #swapAfter(delayUs: number): void {
    const swapUs = this.#lastSwapUs;
    this.#attack.after(delayUs, () => {
      if (this.#lastSwapUs !== swapUs) return;
      // A leader that is cut off writes entries that it must later give up.
      const followers = this.#majority.filter((node) => node !== this.#attack.leader);
      this.#swap(this.#random.oneOf(this.#random.chance(70) ? followers : this.#majority));
    });
  }

  /** Clients and gateways reach both sides. Other servers, such as a master, are with the majority. */
  #swap(node: FaultTarget): void {
    const attack = this.#attack;
    const random = this.#random;
    const pivot = this.#fixedPivot ?? node;
    const others = random.shuffled(this.#majority.filter((other) => other !== pivot));
    this.#minority = others.slice(0, Math.floor((this.#group.length - 1) / 2));
    this.#cut?.endAt(attack.nowUs + 1);
    const servers = attack.victims.filter((other) => other.spec.role !== 'gateway' || this.#group.includes(other));
    this.#cut = attack.inject(
      this.#linkRule,
      this.#minority,
      servers.filter((other) => !this.#minority.includes(other)),
    );
    if (this.#fixedPivot !== undefined) attack.inject(random.oneOf(attack.rules.rot), [pivot]);
    if (random.chance(this.#restartPercent)) this.#restart(pivot);
    attack.after(random.integer(0, Math.floor(attack.unitUs / 10)), () => attack.broadcast(random.integer(1, 4)));
    this.#lastSwapUs = attack.nowUs;
    this.#swapAfter(random.integer(2 * attack.unitUs, 4 * attack.unitUs));
  }
}
