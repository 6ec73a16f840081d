/** The end of a process, as the machine sees it. */
import { constants } from 'node:os';
import type { Exit } from '../../machine/guest.ts';
import type { ExitStatus } from '../kernel/kernel.ts';

const signalExitBase = 128;

export function exitOf(status: ExitStatus): Exit {
  if ('code' in status) return { type: 'exited', code: status.code };
  const name = Object.entries(constants.signals).find(([, number]) => number === status.signal)?.[0];
  return { type: 'exited', code: signalExitBase + status.signal, signal: name ?? `signal ${status.signal}` };
}
