import { available } from './available.ts';
import { cursors } from './cursors.ts';
import { durable } from './durable.ts';
import type { Invariant } from './invariant.ts';
import { oneLeader } from './one-leader.ts';
import { oneLog } from './one-log.ts';
import { requests } from './requests.ts';

/** If one event breaks several invariants, the finding names the first in this list. */
export const invariants: readonly Invariant[] = [oneLog, cursors, durable, requests, available, oneLeader];
