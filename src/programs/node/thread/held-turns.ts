/**
 * A hold of a turn of the event loop. On a busy machine, a process gets to its poll phase late, and then handles all that
 * has become ready in that one turn. The hold only adds such delays, and never reorders callbacks.
 *
 * The held turn waits for half of the hold, so that a second request can join it. During the other half the loop stays
 * slow, so that the two requests also share later turns, such as those that get their answers from a database.
 */
import { simulator, watchesTurns } from './system.ts';
import { monotonicUs, sleep } from './time.ts';

/** In the second half, each wake-up is late by one of this many parts of the hold. */
const partsOfHold = 32;

/** A loop of `setImmediate` would otherwise make a round trip to the simulator in each microsecond of the hold. */
const maxSlowTurns = 100;

let hold = { endUs: 0, lateUs: 0, slowTurnsLeft: 0 };

/** Call it before each turn handles what is ready. A busy turn is one that has not waited for an event. */
export function delayHeldTurn(isBusy: boolean): void {
  const heldUs = watchesTurns ? simulator.process.startTurn() : 0;
  const nowUs = monotonicUs();
  if (heldUs > 0) {
    hold = { endUs: nowUs + heldUs, lateUs: Math.ceil(heldUs / partsOfHold), slowTurnsLeft: maxSlowTurns };
    sleep(Math.ceil(heldUs / 2));
  } else if (nowUs < hold.endUs && hold.slowTurnsLeft > 0) {
    hold.slowTurnsLeft--;
    // A busy turn usually runs ahead of the machine. The shortest sleep lets it see the input that is waiting.
    sleep(isBusy ? 1 : Math.min(hold.lateUs, hold.endUs - nowUs));
  }
}
