/** The real resources of runs with Linux programs. */
import { type ProgramUsage, usageChannel } from '../../src/programs/linux/tracer/usage.ts';

/** `tuttiS` is the CPU time of all threads of this process, and `guestS` that of all Linux programs. */
export function measureGuests(action: () => void) {
  const guests: ProgramUsage[] = [];
  const collect = (usage: unknown) => guests.push(usage as ProgramUsage);
  usageChannel.subscribe(collect);
  const start = process.cpuUsage();
  action();
  const { user, system } = process.cpuUsage(start);
  usageChannel.unsubscribe(collect);
  return {
    tuttiS: (user + system) / 1e6,
    guestS: guests.reduce((sum, guest) => sum + guest.cpuMs, 0) / 1e3,
    stops: guests.reduce((sum, guest) => sum + guest.stops, 0),
    memoryMb: Math.max(...guests.map((guest) => guest.memoryMb)),
  };
}
