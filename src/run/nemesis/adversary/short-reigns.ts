/**
 * Each new leader may write entries that few others get, and fail before it has repaired their logs. Then the logs differ
 * in several terms at once (Raft, figures 7 and 8; KIP-279):
 *
 * 1. r1 leads. A message reaches r3 but not r2, and r1 fails.
 * 2. r2 leads, and is not heard by r3. It writes another message at the same position, and fails.
 * 3. r3 leads, and must find out where the log of r2 departs from its own.
 */
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { TriggerEvent } from '../../../scenario/faults/match-event.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { ChosenFault } from '../chosen-faults.ts';
import type { Attack, Tactic } from './attack.ts';
import { lossyCutOf } from './rules.ts';

export class ShortReigns implements Tactic {
  readonly #attack: Attack;
  readonly #random: RandomStream;
  readonly #linkRule: number;
  /** The share of new leaders that fail at once. The others get time to commit. */
  readonly #shortPercent: number;
  /** The cuts that hide the former leader. */
  #cuts: readonly ChosenFault[] = [];
  #reign = 0;

  constructor(attack: Attack, random: RandomStream) {
    this.#attack = attack;
    this.#random = random;
    this.#linkRule = lossyCutOf(attack, random);
    this.#shortPercent = random.oneOf([50, 75]);
    this.#endReignAfter(2 * attack.unitUs);
  }

  onEvent(event: TriggerEvent, node: FaultTarget): void {
    if (event.what !== 'observe' || event.name !== 'becameLeader') return;
    const attack = this.#attack;
    const random = this.#random;
    if (this.#cuts.length > 0 && random.chance(this.#shortPercent)) {
      this.#endReign(node);
      return;
    }
    this.#heal();
    attack.broadcast(1);
    this.#endReignAfter(random.integer(attack.unitUs, 3 * attack.unitUs));
  }

  /** If no node reports that it leads, any node stands for the leader. */
  #endReignAfter(delayUs: number): void {
    const attack = this.#attack;
    const reign = ++this.#reign;
    attack.after(delayUs, () => {
      if (this.#reign === reign) this.#endReign(attack.leader ?? this.#random.oneOf(attack.victims));
    });
  }

  /** First only some followers miss what the leader writes. Then all servers do. */
  #endReign(leader: FaultTarget): void {
    const attack = this.#attack;
    const random = this.#random;
    this.#heal();
    const followers = attack.groupOf(leader).filter((node) => node !== leader);
    const deaf = random.shuffled(followers).slice(0, random.integer(1, Math.max(1, followers.length)));
    this.#cuts = [attack.inject(this.#linkRule, [leader], deaf)];
    attack.after(random.integer(0, Math.floor(attack.unitUs / 10)), () => attack.broadcast(1));
    this.#endReignAfter(4 * attack.unitUs);
    const reign = this.#reign;
    attack.after(random.integer(Math.floor(attack.unitUs / 10), Math.floor(attack.unitUs / 2)), () => {
      const servers = attack.victims.filter((node) => node !== leader);
      if (this.#reign === reign) this.#cuts = [...this.#cuts, attack.inject(this.#linkRule, [leader], servers)];
    });
  }

  #heal(): void {
    for (const cut of this.#cuts) cut.endAt(this.#attack.nowUs + 1);
    this.#cuts = [];
  }
}
