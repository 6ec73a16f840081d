/** Signals as data: numbers, masks, default actions and `siginfo_t`. See signal(7) and sigaction(2). */
import type { LinuxProcess } from '../kernel/kernel.ts';
import { chars, encode, i32, struct, u32, u64 } from '../kernel/struct.ts';

export const SIGHUP = 1;
export const SIGINT = 2;
export const SIGQUIT = 3;
export const SIGABRT = 6;
export const SIGKILL = 9;
export const SIGPIPE = 13;
export const SIGALRM = 14;
export const SIGCHLD = 17;
export const SIGCONT = 18;
const SIGSTOP = 19;
export const SIGTSTP = 20;
const SIGTTIN = 21;
const SIGTTOU = 22;
const SIGURG = 23;
export const SIGWINCH = 28;
export const SIGRTMIN = 32;
const SIGRTMAX = 64;

export const SI_USER = 0;
export const SI_KERNEL = 0x80;
export const SI_TIMER = -2;
export const SI_TKILL = -6;

export const SIG_DFL = 0n;
export const SIG_IGN = 1n;

export const SA_NOCLDSTOP = 0x1;
export const SA_NOCLDWAIT = 0x2;
export const SA_RESTART = 0x1000_0000;
export const SA_NODEFER = 0x4000_0000;
export const SA_RESETHAND = 0x8000_0000;

export const sigaction = struct({ handler: u64, flags: u32, restorer: u64, mask: u64 });

/** A timer has its id in `pid` and its overrun in `uid`. SIGCHLD has the status in `value`. */
export const siginfo = struct({
  signal: i32,
  errno: i32,
  code: i32,
  padding: i32,
  pid: i32,
  uid: i32,
  value: u64,
  rest: chars(96),
});

export function siginfoFrom(sender: LinuxProcess, signal: number, code = SI_USER, value = 0n): Buffer {
  return encode(siginfo, { signal, code, pid: sender.pid, uid: sender.credentials.uid.real, value });
}

export function isSignal(signal: number): boolean {
  return signal >= 1 && signal <= SIGRTMAX;
}

export function maskOf(...signals: number[]): bigint {
  return signals.reduce((mask, signal) => mask | (1n << BigInt(signal - 1)), 0n);
}

export function maskHas(mask: bigint, signal: number): boolean {
  return (mask & maskOf(signal)) !== 0n;
}

export const unblockable = maskOf(SIGKILL, SIGSTOP);
export const stopByDefault = maskOf(SIGSTOP, SIGTSTP, SIGTTIN, SIGTTOU);
export const ignoredByDefault = maskOf(SIGCHLD, SIGCONT, SIGURG, SIGWINCH);
