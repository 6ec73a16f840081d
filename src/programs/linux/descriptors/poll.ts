/** Waiting for a list or for sets of descriptors. There is no urgent data, so no descriptor is ever exceptional. */

import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { alignUp, array, type CType, i32, i64, struct, timespec, timeval, u16 } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import { deadlineAfter, toTimespec, toTimeval } from '../time/time-values.ts';
import { POLLERR, POLLHUP, POLLIN, POLLOUT } from './description.ts';
import { awaitReadiness, deadlineOfMs, reportedEvents, withOptionalSignalMask } from './readiness.ts';
import { descriptorsOf } from './table.ts';

const POLLPRI = 0x2;
const POLLNVAL = 0x20;
const FD_SETSIZE = 1024;
const pollfd = struct({ descriptor: i32, wanted: u16, ready: u16 });
/** The events of the three sets of select(2). */
const eventsOfSets = [POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI];

export const pollCalls: CallTable = { poll: (call) => poll(call, deadlineOfMs(call, 2)), ppoll, select, pselect6 };

/** poll(2) */
function* poll(call: Call, deadlineNs: number | undefined): Blocking<Result> {
  const descriptors = descriptorsOf(call.process);
  if (call.uint(1) > descriptors.limit) fail('EINVAL');
  const list = array(pollfd, call.uint(1));
  const entries = call.memory.get(call.pointer(0), list);
  const descriptions = entries.flatMap(({ descriptor }) => descriptors.find(descriptor) ?? []);
  const result = yield* awaitReadiness(call, descriptions, deadlineNs, () => {
    for (const entry of entries) {
      const events = entry.descriptor < 0 ? 0 : descriptors.find(entry.descriptor)?.poll(call);
      entry.ready = events === undefined ? POLLNVAL : reportedEvents(events, entry.wanted);
    }
    return entries.filter(({ ready }) => ready !== 0).length;
  });
  call.memory.set(call.pointer(0), list, entries);
  return result;
}

/** ppoll(2) */
function* ppoll(call: Call): Blocking<Result> {
  const deadlineNs = deadlineAfter(call, call.pointer(2));
  const result = yield* withOptionalSignalMask(call, call.pointer(3), call.long(4), poll(call, deadlineNs));
  if (deadlineNs !== undefined) call.memory.set(call.pointer(2), timespec, toTimespec(leftNs(call, deadlineNs)));
  return result;
}

/** select(2) */
function* select(call: Call): Blocking<Result> {
  if (call.pointer(4) === 0) return yield* selectUntil(call, undefined);
  const { seconds, microseconds } = call.memory.get(call.pointer(4), timeval);
  if (seconds < 0 || microseconds < 0) fail('EINVAL');
  const deadlineNs = call.kernel.clock.nowNs + seconds * 1e9 + microseconds * 1e3;
  const result = yield* selectUntil(call, deadlineNs);
  call.memory.set(call.pointer(4), timeval, toTimeval(leftNs(call, deadlineNs)));
  return result;
}

/** pselect(2) */
function* pselect6(call: Call): Blocking<Result> {
  const deadlineNs = deadlineAfter(call, call.pointer(4));
  const [mask = 0, maskBytes = 0] = call.pointer(5) === 0 ? [] : call.memory.get(call.pointer(5), array(i64, 2));
  const result = yield* withOptionalSignalMask(call, mask, maskBytes, selectUntil(call, deadlineNs));
  if (deadlineNs !== undefined) call.memory.set(call.pointer(4), timespec, toTimespec(leftNs(call, deadlineNs)));
  return result;
}

function* selectUntil(call: Call, deadlineNs: number | undefined): Blocking<Result> {
  const descriptors = descriptorsOf(call.process);
  if (call.int(0) < 0) fail('EINVAL');
  // Programs pass their limit of descriptors with smaller sets. Linux reads no more bits than its table has entries.
  const bitCount = Math.min(call.int(0), Math.max(FD_SETSIZE, descriptors.size));
  const sets = eventsOfSets.flatMap((events, index) => {
    const address = call.pointer(index + 1);
    return address === 0 ? [] : [{ address, events, members: call.memory.get(address, descriptorSet(bitCount)) }];
  });
  const readyIn = ({ members, events }: (typeof sets)[number]) =>
    members.filter((member) => (descriptors.find(member)?.poll(call) ?? POLLERR) & events);
  const descriptions = sets.flatMap(({ members }) => members.map((member) => descriptors.get(member)));
  const result = yield* awaitReadiness(call, descriptions, deadlineNs, () => sets.flatMap(readyIn).length);
  if (result >= 0) for (const set of sets) call.memory.set(set.address, descriptorSet(bitCount), readyIn(set));
  return result;
}

/** `fd_set`, as a list of descriptors. */
function descriptorSet(bitCount: number): CType<number[]> {
  return {
    size: alignUp(bitCount / 8, i64.size),
    alignment: i64.alignment,
    decode: (bytes, offset = 0) =>
      [...Array(bitCount).keys()].filter((bit) => bytes.readUInt8(offset + (bit >> 3)) & (1 << (bit & 7))),
    encodeInto(bytes, offset, members) {
      for (const bit of members) {
        const index = offset + (bit >> 3);
        bytes[index] = bytes.readUInt8(index) | (1 << (bit & 7));
      }
    },
  };
}

function leftNs({ kernel }: Call, deadlineNs: number): number {
  return Math.max(0, deadlineNs - kernel.clock.nowNs);
}
