/** The calls that read and change the capabilities of a thread. Of the securebits, only `SECBIT_KEEP_CAPS` exists. */
import { assert } from '../../../base/assert.ts';
import type { Call, CallTable, Handler, Result } from '../kernel/call.ts';
import { CAP_LAST_CAP, CAP_SETPCAP, type Credentials, isCapable } from '../kernel/credentials.ts';
import { fail } from '../kernel/errno.ts';
import { array, i32, struct, u32 } from '../kernel/struct.ts';
import { ProcessTree } from './process-tree.ts';

const PR_GET_KEEPCAPS = 7;
const PR_SET_KEEPCAPS = 8;
const PR_CAPBSET_READ = 23;
const PR_CAPBSET_DROP = 24;
const PR_GET_SECUREBITS = 27;
const PR_CAP_AMBIENT = 47;
const PR_CAP_AMBIENT_IS_SET = 1;
const PR_CAP_AMBIENT_RAISE = 2;
const PR_CAP_AMBIENT_LOWER = 3;
const PR_CAP_AMBIENT_CLEAR_ALL = 4;
const SECBIT_KEEP_CAPS = 0x10;

const header = struct({ version: u32, pid: i32 });
/** Holds 32 bits of each set. */
const word = struct({ effective: u32, permitted: u32, inheritable: u32 });
const newestVersion = 0x2008_0522;
const wordsByVersion = new Map([
  [0x1998_0330, 1],
  [0x2007_1026, 2],
  [newestVersion, 2],
]);

export const capabilityCalls: CallTable = { capget, capset };

/** Options of prctl(2). */
export const capabilityOptions: Readonly<Record<number, Handler>> = {
  [PR_GET_KEEPCAPS]: ({ thread }) => Number(thread.credentials.keepsCapabilities),
  [PR_SET_KEEPCAPS]: (call) =>
    call.uint(1) > 1 ? fail('EINVAL') : change(call, { keepsCapabilities: call.uint(1) === 1 }),
  [PR_GET_SECUREBITS]: ({ thread }) => (thread.credentials.keepsCapabilities ? SECBIT_KEEP_CAPS : 0),
  [PR_CAPBSET_READ]: (call) => Number(isSubset(capabilityArgument(call, 1), call.thread.credentials.bounding)),
  [PR_CAPBSET_DROP](call) {
    const { credentials } = call.thread;
    if (!isCapable(credentials, CAP_SETPCAP)) fail('EPERM');
    return change(call, { bounding: credentials.bounding & ~capabilityArgument(call, 1) });
  },
  [PR_CAP_AMBIENT]: ambientOption,
};

function change({ thread }: Call, changes: Partial<Credentials>): Result {
  thread.credentials = { ...thread.credentials, ...changes };
  return 0;
}

function isSubset(set: bigint, of: bigint): boolean {
  return (set & ~of) === 0n;
}

function capabilityArgument(call: Call, index: number): bigint {
  return call.bigint(index) > CAP_LAST_CAP ? fail('EINVAL') : 1n << call.bigint(index);
}

function ambientOption(call: Call): Result {
  const { ambient, permitted, inheritable } = call.thread.credentials;
  if (call.int(1) === PR_CAP_AMBIENT_CLEAR_ALL) return change(call, { ambient: 0n });
  const capability = capabilityArgument(call, 2);
  if (call.int(1) === PR_CAP_AMBIENT_IS_SET) return Number(isSubset(capability, ambient));
  if (call.int(1) === PR_CAP_AMBIENT_LOWER) return change(call, { ambient: ambient & ~capability });
  if (call.int(1) !== PR_CAP_AMBIENT_RAISE) fail('EINVAL');
  return isSubset(capability, permitted & inheritable)
    ? change(call, { ambient: ambient | capability })
    : fail('EPERM');
}

/** For an unknown version, the kernel writes its own into the header, and `wordCount` is undefined. */
function readHeader(call: Call) {
  const { version, pid } = call.memory.get(call.pointer(0), header);
  const wordCount = wordsByVersion.get(version);
  if (wordCount === undefined) call.memory.set(call.pointer(0), u32, newestVersion);
  return { tid: pid || call.thread.tid, wordCount };
}

/** capget(2) */
function capget(call: Call): Result {
  const { tid, wordCount } = readHeader(call);
  if (call.pointer(1) === 0) return 0;
  if (wordCount === undefined || tid < 0) fail('EINVAL');
  const { credentials } = call.kernel.get(ProcessTree).thread(tid) ?? fail('ESRCH');
  const words = [0n, 32n].slice(0, wordCount).map((shift) => ({
    effective: Number(credentials.effective >> shift),
    permitted: Number(credentials.permitted >> shift),
    inheritable: Number(credentials.inheritable >> shift),
  }));
  call.memory.set(call.pointer(1), array(word, wordCount), words);
  return 0;
}

/** capset(2) */
function capset(call: Call): Result {
  const { tid, wordCount = fail('EINVAL') } = readHeader(call);
  if (tid !== call.thread.tid) fail('EPERM');
  const [low, high] = call.memory.get(call.pointer(1), array(word, wordCount));
  assert(low !== undefined, 'a capability set has at least one word');
  const setOf = (name: 'effective' | 'permitted' | 'inheritable') =>
    BigInt.asUintN(CAP_LAST_CAP + 1, BigInt(low[name]) | (BigInt(high?.[name] ?? 0) << 32n));
  const effective = setOf('effective');
  const permitted = setOf('permitted');
  const inheritable = setOf('inheritable');
  const old = call.thread.credentials;
  const mayInherit = old.inheritable | (isCapable(old, CAP_SETPCAP) ? old.bounding : old.bounding & old.permitted);
  if (!isSubset(inheritable, mayInherit) || !isSubset(permitted, old.permitted) || !isSubset(effective, permitted))
    fail('EPERM');
  return change(call, { effective, permitted, inheritable, ambient: old.ambient & permitted & inheritable });
}
