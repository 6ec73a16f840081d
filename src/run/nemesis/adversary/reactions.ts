/** A tactic reacts to only some kinds of rare events in one run, so that an exchange can get as far as these. */
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack } from './attack.ts';
import type { RareEvent } from './rare-events.ts';

/** A kind that first appears after a permanent crash belongs to the recovery, and few crashes are left for it. */
const recoveryPercent = 50;

/** About the time of a disk call or of a round trip. */
const maxReactionUs = 20_000;

export class Reactions {
  readonly #attack: Attack;
  readonly #random: RandomStream;
  readonly #awaitedPercent: number;
  readonly #isAwaited = new Map<string, boolean>();

  /** `awaitedPercent` is the share of kinds that get a reaction. */
  constructor(attack: Attack, random: RandomStream, awaitedPercent: number) {
    this.#attack = attack;
    this.#random = random;
    this.#awaitedPercent = awaitedPercent;
  }

  reactsTo({ kind }: RareEvent): boolean {
    const isAwaited = this.#isAwaited.getOrInsertComputed(kind, () => {
      const isRecovery = this.#attack.victims.some(({ retired }) => retired);
      return this.#random.chance(isRecovery ? recoveryPercent : this.#awaitedPercent);
    });
    return isAwaited && this.#random.chance(50);
  }

  /** Calls `act` at once, or after the node has taken a few more steps. */
  soon(act: () => void): void {
    this.#attack.after(this.#random.chance(50) ? 0 : this.#random.logUniform(100, maxReactionUs), act);
  }
}
