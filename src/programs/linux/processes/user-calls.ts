/** The calls that read and change the user and the groups of a thread. They follow Linux's kernel/sys.c. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import {
  allIds,
  CAP_SETGID,
  CAP_SETUID,
  type Ids,
  isCapable,
  withFileSystemUid,
  withUid,
} from '../kernel/credentials.ts';
import { fail } from '../kernel/errno.ts';
import { array, u32 } from '../kernel/struct.ts';

const NGROUPS_MAX = 65_536;
/** `(uid_t) -1` */
const noId = 2 ** 32 - 1;

export const userCalls: CallTable = {
  ...idCalls('uid', CAP_SETUID),
  ...idCalls('gid', CAP_SETGID),
  getgroups,
  setgroups,
};

/** An argument of type `uid_t` or `gid_t`. Undefined for -1, which leaves an id as it is. */
export function idArgument(call: Call, index: number): number | undefined {
  return call.uint(index) === noId ? undefined : call.uint(index);
}

function idCalls(kind: 'uid' | 'gid', capability: bigint): CallTable {
  const idsOf = (call: Call) => call.thread.credentials[kind];
  const isPrivileged = (call: Call) => isCapable(call.thread.credentials, capability);
  /** Without the capability, an argument must be one of `allowed`. */
  const checked = (call: Call, index: number, allowed: readonly number[]) => {
    const id = idArgument(call, index);
    return id === undefined || isPrivileged(call) || allowed.includes(id) ? id : fail('EPERM');
  };
  const set = ({ thread }: Call, { real, effective, saved }: Omit<Ids, 'fileSystem'>): Result => {
    const ids = { real, effective, saved, fileSystem: effective };
    thread.credentials = kind === 'uid' ? withUid(thread.credentials, ids) : { ...thread.credentials, gid: ids };
    return 0;
  };
  return {
    [`get${kind}`]: (call) => idsOf(call).real,
    [`gete${kind}`]: (call) => idsOf(call).effective,
    [`getres${kind}`](call) {
      for (const [index, id] of threeOf(idsOf(call)).entries()) call.memory.set(call.pointer(index), u32, id);
      return 0;
    },
    [`set${kind}`](call) {
      const old = idsOf(call);
      const id = checked(call, 0, [old.real, old.saved]) ?? fail('EINVAL');
      return set(call, isPrivileged(call) ? allIds(id) : { ...old, effective: id });
    },
    [`setre${kind}`](call) {
      const old = idsOf(call);
      const real = checked(call, 0, [old.real, old.effective]);
      const given = checked(call, 1, threeOf(old));
      const effective = given ?? old.effective;
      const keepsSaved = real === undefined && (given === undefined || given === old.real);
      return set(call, { real: real ?? old.real, effective, saved: keepsSaved ? old.saved : effective });
    },
    [`setres${kind}`](call) {
      const old = idsOf(call);
      const given = (index: number) => checked(call, index, threeOf(old));
      return set(call, {
        real: given(0) ?? old.real,
        effective: given(1) ?? old.effective,
        saved: given(2) ?? old.saved,
      });
    },
    // Returns the previous id, even if the change is refused.
    [`setfs${kind}`](call) {
      const { credentials } = call.thread;
      const old = idsOf(call);
      const id = idArgument(call, 0);
      if (id !== undefined && (isPrivileged(call) || threeOf(old).includes(id))) {
        call.thread.credentials =
          kind === 'uid' ? withFileSystemUid(credentials, id) : { ...credentials, gid: { ...old, fileSystem: id } };
      }
      return old.fileSystem;
    },
  };
}

function threeOf({ real, effective, saved }: Ids): readonly number[] {
  return [real, effective, saved];
}

/** getgroups(2) */
function getgroups(call: Call): Result {
  const { groups } = call.thread.credentials;
  if (call.int(0) === 0) return groups.length;
  if (call.int(0) < groups.length) fail('EINVAL');
  if (groups.length > 0) call.memory.set(call.pointer(1), array(u32, groups.length), groups);
  return groups.length;
}

/** setgroups(2) */
function setgroups(call: Call): Result {
  const { thread } = call;
  const count = call.uint(0);
  if (!isCapable(thread.credentials, CAP_SETGID)) fail('EPERM');
  if (count > NGROUPS_MAX) fail('EINVAL');
  const groups = count === 0 ? [] : call.memory.get(call.pointer(1), array(u32, count));
  if (groups.includes(noId)) fail('EINVAL');
  thread.credentials = { ...thread.credentials, groups: groups.sort((a, b) => a - b) };
  return 0;
}
