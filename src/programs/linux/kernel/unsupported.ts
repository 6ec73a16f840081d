/** Calls that tutti cannot simulate fail as in a restricted container. The real kernel never gets them. */
import type { Call } from './call.ts';
import { type ErrnoName, fail } from './errno.ts';

/** These need a capability, or the default seccomp profile of containers forbids them. */
const privilegedCalls = new Set(
  `acct delete_module fanotify_init finit_module fsmount fsopen fspick init_module ioperm iopl kcmp
  kexec_file_load kexec_load mount mount_setattr move_mount open_by_handle_at open_tree personality pivot_root
  process_madvise process_vm_readv process_vm_writev ptrace quotactl quotactl_fd reboot setns swapoff swapon umount2
  unshare vhangup`.split(/\s+/),
);

/** Fails the call with a warning. `feature` is a phrase such as "futex with operation 11". */
export function unsupported({ kernel }: Call, feature: string, error: ErrnoName): never {
  kernel.machine.process.warn(`uses ${feature}, which tutti cannot simulate: the call fails with ${error}`);
  return fail(error);
}

/** The handler of every call that no table lists. */
export function unsupportedCall(call: Call): never {
  return unsupported(call, `the system call ${call.name}`, privilegedCalls.has(call.name) ? 'EPERM' : 'ENOSYS');
}
