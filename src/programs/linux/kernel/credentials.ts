/**
 * The ids and capabilities of a thread, as in credentials(7) and capabilities(7). They decide who may change ids, owners
 * and the root directory. The real process always has the same user, and no privileges.
 */
import type { Owner } from '../../machine/files/calls.ts';
import type { Account } from '../../machine/guest.ts';

export const CAP_CHOWN = 1n << 0n;
export const CAP_SETGID = 1n << 6n;
export const CAP_SETUID = 1n << 7n;
export const CAP_SETPCAP = 1n << 8n;
export const CAP_SYS_CHROOT = 1n << 18n;
export const CAP_LAST_CAP = 40;
/** `CAP_FS_MASK` */
const fileCapabilities = 0x1_0800_021fn;
/** The default of Docker. It lacks `CAP_SYS_ADMIN` and `CAP_SYS_RESOURCE`. */
const containerCapabilities = 0xa804_25fbn;

export interface Ids {
  readonly real: number;
  readonly effective: number;
  readonly saved: number;
  readonly fileSystem: number;
}

export interface Credentials {
  readonly uid: Ids;
  readonly gid: Ids;
  /** The supplementary groups, in ascending order. */
  readonly groups: readonly number[];
  /** Invariant: `effective` and `ambient` are subsets of `permitted`, and `ambient` is a subset of `inheritable`. */
  readonly permitted: bigint;
  readonly effective: bigint;
  readonly inheritable: bigint;
  readonly ambient: bigint;
  readonly bounding: bigint;
  /** `PR_SET_KEEPCAPS` */
  readonly keepsCapabilities: boolean;
}

export function allIds(id: number): Ids {
  return { real: id, effective: id, saved: id, fileSystem: id };
}

export function firstCredentials({ uid, gid, groups }: Account): Credentials {
  const none = { permitted: 0n, effective: 0n, inheritable: 0n, ambient: 0n, keepsCapabilities: false };
  return afterExec({ ...none, uid: allIds(uid), gid: allIds(gid), groups, bounding: containerCapabilities });
}

export function isCapable({ effective }: Credentials, capability: bigint): boolean {
  return (effective & capability) !== 0n;
}

/** The owner of the files that the thread creates. */
export function ownerOf({ uid, gid }: Credentials): Owner {
  return { uid: uid.fileSystem, gid: gid.fileSystem };
}

/** Files have no capabilities, and their set-user-ID bit has no effect, as on a `nosuid` mount. */
export function afterExec(old: Credentials): Credentials {
  const { uid, gid, ambient } = old;
  const permitted = uid.real === 0 || uid.effective === 0 ? old.inheritable | old.bounding : ambient;
  return {
    ...old,
    uid: { ...allIds(uid.effective), real: uid.real },
    gid: { ...allIds(gid.effective), real: gid.real },
    permitted,
    effective: uid.effective === 0 ? permitted : ambient,
    keepsCapabilities: false,
  };
}

/** "Effect of user ID changes on capabilities" in capabilities(7). */
export function withUid(old: Credentials, uid: Ids): Credentials {
  const hasRoot = ({ real, effective, saved }: Ids) => [real, effective, saved].includes(0);
  let { permitted, effective, ambient } = old;
  if (hasRoot(old.uid) && !hasRoot(uid)) {
    ambient = 0n;
    if (!old.keepsCapabilities) permitted = effective = 0n;
  }
  if ((old.uid.effective === 0) !== (uid.effective === 0)) effective = uid.effective === 0 ? permitted : 0n;
  return { ...old, uid, permitted, effective, ambient };
}

export function withFileSystemUid(old: Credentials, fileSystem: number): Credentials {
  let { effective } = old;
  if (fileSystem === 0 && old.uid.fileSystem !== 0) effective |= old.permitted & fileCapabilities;
  if (fileSystem !== 0 && old.uid.fileSystem === 0) effective &= ~fileCapabilities;
  return { ...old, uid: { ...old.uid, fileSystem }, effective };
}
