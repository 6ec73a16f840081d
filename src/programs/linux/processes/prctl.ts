/** The options of prctl(2). Any other option fails as on a kernel that was built without it. */

import type { Call, CallTable, Handler, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import { i32 } from '../kernel/struct.ts';
import { isSignal } from '../signals/signal.ts';
import { capabilityOptions } from './capability-calls.ts';
import { ProcessTree } from './process-tree.ts';

const PR_SET_PDEATHSIG = 1;
const PR_GET_PDEATHSIG = 2;
const PR_GET_DUMPABLE = 3;
const PR_SET_DUMPABLE = 4;
export const PR_SET_NAME = 15;
const PR_GET_NAME = 16;
const PR_SET_TIMERSLACK = 29;
const PR_GET_TIMERSLACK = 30;
const PR_SET_CHILD_SUBREAPER = 36;
const PR_GET_CHILD_SUBREAPER = 37;
const PR_SET_NO_NEW_PRIVS = 38;
const PR_GET_NO_NEW_PRIVS = 39;
const PR_SET_THP_DISABLE = 41;

const timerSlackNs = 50_000;

const runInRealKernel: Handler = (call) => call.runInRealKernel();
const relations = (call: Call) => call.kernel.get(ProcessTree).of(call.process);

const options: Readonly<Record<number, Handler>> = {
  ...capabilityOptions,
  [PR_SET_PDEATHSIG](call) {
    if (call.int(1) !== 0 && !isSignal(call.int(1))) return -errno.EINVAL;
    relations(call).parentDeathSignal = call.int(1);
    return 0;
  },
  [PR_GET_PDEATHSIG]: (call) => writeResult(call, relations(call).parentDeathSignal),
  [PR_SET_CHILD_SUBREAPER](call) {
    relations(call).isSubreaper = call.int(1) !== 0;
    return 0;
  },
  [PR_GET_CHILD_SUBREAPER]: (call) => writeResult(call, Number(relations(call).isSubreaper)),
  // The simulator cannot read a process that is not dumpable.
  [PR_SET_DUMPABLE]: () => 0,
  [PR_GET_DUMPABLE]: () => 1,
  [PR_SET_TIMERSLACK]: () => 0,
  [PR_GET_TIMERSLACK]: () => timerSlackNs,
  [PR_SET_NAME]: runInRealKernel,
  [PR_GET_NAME]: runInRealKernel,
  [PR_SET_NO_NEW_PRIVS]: runInRealKernel,
  [PR_GET_NO_NEW_PRIVS]: runInRealKernel,
  [PR_SET_THP_DISABLE]: runInRealKernel,
};

export const prctlCalls: CallTable = { prctl: (call) => options[call.int(0)]?.(call) ?? -errno.EINVAL };

function writeResult(call: Call, value: number): Result {
  call.memory.set(call.pointer(1), i32, value);
  return 0;
}
