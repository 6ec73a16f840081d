/**
 * Virtual time within a process, and blocking. Time passes while the process blocks, and a little while it computes.
 * Events that arrive meanwhile wait in the inbox for the event loop.
 */
import { Queue } from '../../../base/queue.ts';
import type { ClockReadings, MachineEvent } from '../../machine/guest.ts';
import { waitForNextEvent } from './system.ts';

/** A busy process advances its own clock at most this far beyond the machine's clock. */
const maxLeadUs = 1_000;

/**
 * `machineUs` is the clock of the machine, and `nowUs` that of the process. Invariant: machineUs <= nowUs < machineUs +
 * maxLeadUs.
 */
let nowUs = 0;
let machineUs = 0;
let wallOffsetUs = 0;

export const inbox = new Queue<MachineEvent>();

/** Reading these two clocks takes no virtual time, unlike a clock read by the program. */
export const monotonicUs = (): number => nowUs;
export const wallUs = (): number => nowUs + wallOffsetUs;

/** The monotonic clock at the start of the process. */
export let startUs = 0;

export function startTime(clocks: ClockReadings): void {
  setClocks(clocks);
  startUs = nowUs;
}

function setClocks(clocks: ClockReadings): void {
  machineUs = clocks.monotonicUs;
  nowUs = Math.max(nowUs, machineUs);
  wallOffsetUs = clocks.wallUs - machineUs;
}

/** Blocks until one event or the deadline, which may be infinite. */
export function block(deadlineUs: number): void {
  const event = nextEvent(deadlineUs);
  if (event.type !== 'deadline') inbox.push(event);
}

/** For synchronous calls: blocks until a new event matches, and takes it. No callback runs meanwhile. */
export function blockUntil<Event extends MachineEvent>(matches: (event: MachineEvent) => event is Event): Event {
  for (;;) {
    const event = nextEvent(Infinity);
    if (matches(event)) return event;
    if (event.type !== 'deadline') inbox.push(event);
  }
}

function nextEvent(deadlineUs: number): MachineEvent {
  const [event, clocks] = waitForNextEvent(deadlineUs === Infinity ? undefined : deadlineUs);
  setClocks(clocks);
  return event;
}

/** The process computes or sleeps for this long. */
export function spendTime(durationUs: number): void {
  const endUs = nowUs + durationUs;
  if (endUs - machineUs < maxLeadUs) nowUs = endUs;
  else sleep(durationUs);
}

/** Like `spendTime`, but the machine always keeps up, so the inbox gets every event of that time. */
export function sleep(durationUs: number): void {
  const endUs = nowUs + durationUs;
  while (machineUs < endUs) block(endUs);
}
