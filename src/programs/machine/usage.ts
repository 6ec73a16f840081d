/** Measures what the processes of one program cost in a run. Only reports read this, because it includes wall time. */
import type { ProgramUsage } from '../../simulator/index.ts';
import { realNowMs } from '../../simulator/sandbox/time-limit.ts';
import type { Guest } from './guest.ts';

/** A place is named if it has set the timers of this fraction of the program's timer events. */
const minPlaceFraction = 1 / 3;

export class Usage {
  readonly #liveGuests = new Set<Guest>();
  #endedGuestsMs = 0;
  #bootCount = 0;
  #bootMs = 0;
  #timerEvents = 0;
  readonly #firingsByPlace = new Map<string, number>();

  started(guest: Guest): void {
    this.#bootCount++;
    this.#liveGuests.add(guest);
  }

  /** Call this before the guest is killed. */
  ended(guest: Guest): void {
    if (this.#liveGuests.delete(guest)) this.#endedGuestsMs += guest.cpuMs();
  }

  /** The time includes the system calls that the guest makes in this time slice. */
  measureBoot<State>(boot: () => State): State {
    const startMs = realNowMs();
    const state = boot();
    this.#bootMs += realNowMs() - startMs;
    return state;
  }

  wokenByTimer(): void {
    this.#timerEvents++;
  }

  timersFired(place: string, count: number): void {
    this.#firingsByPlace.set(place, (this.#firingsByPlace.get(place) ?? 0) + count);
  }

  summary(program: string): ProgramUsage {
    const [place, firings = 0] = [...this.#firingsByPlace].sort(([, one], [, other]) => other - one)[0] ?? [];
    return {
      program,
      cpuMs: [...this.#liveGuests].reduce((sum, guest) => sum + guest.cpuMs(), this.#endedGuestsMs),
      boots: { count: this.#bootCount, wallMs: this.#bootMs },
      timers: { events: this.#timerEvents, place: firings >= minPlaceFraction * this.#timerEvents ? place : undefined },
    };
  }
}
