/** Calls that duplicate, configure and close descriptors. */

import { openFlags } from '../../machine/files/calls.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { i32 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { type MaybeBlocking, O_CLOEXEC, O_DIRECT, O_NONBLOCK, type OpenDescription } from './description.ts';
import { descriptorsOf } from './table.ts';

const F_DUPFD = 0;
const F_GETFD = 1;
const F_SETFD = 2;
const F_GETFL = 3;
const F_SETFL = 4;
const F_SETOWN = 8;
const F_DUPFD_CLOEXEC = 1030;
const FD_CLOEXEC = 1;

const O_ASYNC = 0o20000;
const O_NOATIME = 0o1000000;
const changeableFlags = openFlags.O_APPEND | O_NONBLOCK | O_ASYNC | O_DIRECT | O_NOATIME;

const FIONREAD = 0x541b;
const FIONBIO = 0x5421;
const FIONCLEX = 0x5450;
const FIOCLEX = 0x5451;
const FIOASYNC = 0x5452;

const CLOSE_RANGE_CLOEXEC = 4;

export const controlCalls: CallTable = {
  close,
  close_range: closeRange,
  dup,
  dup2: (call) => duplicateTo(call, 0),
  dup3,
  fcntl,
  ioctl,
};

/** close(2) */
function close(call: Call): Result {
  descriptorsOf(call.process).close(call.int(0));
  return 0;
}

/** close_range(2) */
function closeRange(call: Call): Result {
  const descriptors = descriptorsOf(call.process);
  const first = call.uint(0);
  const last = call.uint(1);
  if (first > last) fail('EINVAL');
  for (const descriptor of descriptors.numbers.filter((each) => each >= first && each <= last)) {
    if (call.int(2) & CLOSE_RANGE_CLOEXEC) descriptors.entry(descriptor).closesOnExec = true;
    else descriptors.close(descriptor);
  }
  return 0;
}

/** dup(2) */
function dup(call: Call): Result {
  const descriptors = descriptorsOf(call.process);
  return descriptors.add(descriptors.get(call.int(0)));
}

/** dup2(2) */
function duplicateTo(call: Call, flags: number): Result {
  const descriptors = descriptorsOf(call.process);
  const description = descriptors.get(call.int(0));
  const target = call.uint(1);
  if (target === call.int(0)) return target;
  return target < descriptors.limit ? descriptors.set(target, description, flags) : fail('EBADF');
}

/** dup3(2) */
function dup3(call: Call): Result {
  const flags = call.int(2);
  return call.int(0) === call.int(1) || flags & ~O_CLOEXEC ? fail('EINVAL') : duplicateTo(call, flags);
}

/** fcntl(2) */
function fcntl(call: Call): MaybeBlocking<Result> {
  const descriptors = descriptorsOf(call.process);
  const entry = descriptors.entry(call.int(0));
  const { description } = entry;
  const command = call.int(1);
  const argument = call.uint(2);
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC:
      if (argument >= descriptors.limit) fail('EINVAL');
      return descriptors.add(description, command === F_DUPFD ? 0 : O_CLOEXEC, argument);
    case F_GETFD:
      return entry.closesOnExec ? FD_CLOEXEC : 0;
    case F_SETFD:
      entry.closesOnExec = (argument & FD_CLOEXEC) !== 0;
      return 0;
    case F_GETFL:
      return processor.convertOpenFlags(description.flags);
    case F_SETFL:
      return setFlags(description, changeableFlags, processor.convertOpenFlags(argument));
    case F_SETOWN:
      call.kernel.machine.process.warn('asks for SIGIO or SIGURG with F_SETOWN, and the simulator sends neither');
      return 0;
    default:
      return description.fcntl?.(call, command) ?? fail('EINVAL');
  }
}

/** ioctl(2) */
function ioctl(call: Call): Result {
  const entry = descriptorsOf(call.process).entry(call.int(0));
  const { description } = entry;
  const request = call.uint(1);
  switch (request) {
    case FIONBIO:
    case FIOASYNC: {
      const flag = request === FIONBIO ? O_NONBLOCK : O_ASYNC;
      return setFlags(description, flag, call.memory.get(call.pointer(2), i32) === 0 ? 0 : flag);
    }
    case FIOCLEX:
    case FIONCLEX:
      entry.closesOnExec = request === FIOCLEX;
      return 0;
    case FIONREAD:
      call.memory.set(call.pointer(2), i32, description.unreadBytes?.() ?? fail('ENOTTY'));
      return 0;
    default:
      return description.ioctl?.(call, request) ?? fail('ENOTTY');
  }
}

function setFlags(description: OpenDescription, mask: number, flags: number): Result {
  description.flags = (description.flags & ~mask) | (flags & mask);
  return 0;
}
