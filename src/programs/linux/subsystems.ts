/** The parts of the emulated kernel. A system call that no table lists fails, with a warning. */

import { Descriptors, descriptorCalls } from './descriptors/index.ts';
import { fileCalls, fileSubsystems } from './files/index.ts';
import { futexCalls } from './ipc/futex-calls.ts';
import { Futexes } from './ipc/futexes.ts';
import { SystemV, systemVCalls } from './ipc/system-v.ts';
import type { CallTable } from './kernel/call.ts';
import type { Kernel, Subsystem } from './kernel/kernel.ts';
import { capabilityCalls } from './processes/capability-calls.ts';
import { ChildCrashReporter } from './processes/child-crashes.ts';
import { cloneCalls } from './processes/clone.ts';
import { Commands } from './processes/commands.ts';
import { execCalls } from './processes/exec.ts';
import { identityCalls } from './processes/identity-calls.ts';
import { limitCalls, ResourceLimits } from './processes/limits.ts';
import { prctlCalls } from './processes/prctl.ts';
import { ProcessTree } from './processes/process-tree.ts';
import { schedulingCalls } from './processes/scheduling-calls.ts';
import { Spins } from './processes/spins.ts';
import { userCalls } from './processes/user-calls.ts';
import { waitCalls } from './processes/wait-calls.ts';
import { signalCalls } from './signals/calls.ts';
import { Signals } from './signals/signals.ts';
import { socketCalls } from './sockets/index.ts';
import { LinkWatchers } from './sockets/netlink.ts';
import { TcpSockets } from './sockets/tcp.ts';
import { UdpSockets } from './sockets/udp.ts';
import { miscCalls } from './system/calls.ts';
import { Terminals } from './terminals/terminals.ts';
import { clockCalls } from './time/clock-calls.ts';
import { ClockJumps } from './time/clock-jumps.ts';
import { SignalTimers, signalTimerCalls } from './time/signal-timers.ts';
import { timerfdCalls } from './time/timerfd.ts';
import { UserDevice } from './user-device.ts';

export const callTables: readonly CallTable[] = [
  cloneCalls,
  execCalls,
  signalCalls,
  waitCalls,
  identityCalls,
  userCalls,
  capabilityCalls,
  limitCalls,
  prctlCalls,
  schedulingCalls,
  clockCalls,
  signalTimerCalls,
  timerfdCalls,
  futexCalls,
  systemVCalls,
  miscCalls,
  fileCalls,
  descriptorCalls,
  socketCalls,
];

/** The kernel notifies the subsystems of an event, such as the exit of a process, in this order. */
export const subsystems: readonly (new (kernel: Kernel) => Subsystem)[] = [
  Signals,
  Terminals,
  ProcessTree,
  ResourceLimits,
  Spins,
  UserDevice, // `/dev/tutti`, through which a client program gets the actions of its simulated user
  ClockJumps,
  SignalTimers,
  Futexes,
  SystemV,
  Descriptors,
  TcpSockets,
  UdpSockets,
  LinkWatchers,
  ...fileSubsystems,
  ChildCrashReporter, // after `Descriptors`, which prints the rest of the child's output
  Commands, // after `Descriptors`, which prints the rest of a command's output
];
