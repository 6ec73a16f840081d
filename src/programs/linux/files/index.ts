/** The system calls for paths and files, on top of the simulated machine's file system. */
import type { CallTable } from '../kernel/call.ts';
import { attributeCalls } from './attributes.ts';
import { contentCalls } from './content.ts';
import { DiskRequests } from './disk.ts';
import { inotifyCalls } from './inotify.ts';
import { Locks } from './locks.ts';
import { mappingCalls, PageCache } from './mappings.ts';
import { nameCalls } from './names.ts';
import { openCalls } from './open.ts';
import { PathContexts } from './paths.ts';
import { statusCalls } from './status.ts';

export const fileCalls: CallTable = {
  ...attributeCalls,
  ...contentCalls,
  ...inotifyCalls,
  ...mappingCalls,
  ...nameCalls,
  ...openCalls,
  ...statusCalls,
};

/** The kernel's state for files: waits for the disk, each process's working directory and umask, mapped files and locks. */
export const fileSubsystems = [DiskRequests, PathContexts, PageCache, Locks];
