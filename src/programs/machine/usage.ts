/** Measures what the processes of one program cost in a run. Only reports read this, because it includes real time. */
import type { ProgramUsage } from '../../simulator/index.ts';
import { realNowMs } from '../../simulator/sandbox/time-limit.ts';

/** A place is named if it has set the timers of this fraction of the program's timer events. */
const minPlaceFraction = 1 / 3;

export class Usage {
  #wallMs = 0;
  #bootCount = 0;
  #bootMs = 0;
  #timerEvents = 0;
  readonly #firingsByPlace = new Map<string, number>();

  started(): void {
    this.#bootCount++;
  }

  /** The time includes the system calls that the guest makes in this step. */
  measure<State>(step: () => State, isBooting: boolean): State {
    const startMs = realNowMs();
    const state = step();
    const elapsedMs = realNowMs() - startMs;
    this.#wallMs += elapsedMs;
    if (isBooting) this.#bootMs += elapsedMs;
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
      wallMs: this.#wallMs,
      boots: { count: this.#bootCount, wallMs: this.#bootMs },
      timers: { events: this.#timerEvents, place: firings >= minPlaceFraction * this.#timerEvents ? place : undefined },
    };
  }
}
