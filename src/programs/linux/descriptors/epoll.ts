/**
 * epoll(7). As in Linux, a wait polls only the ready list, so an idle descriptor costs nothing. `EPOLLEXCLUSIVE` wakes
 * all waiters, as the manual allows.
 */

import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { array, type CValue } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { deadlineAfter } from '../time/time-values.ts';
import { type MaybeBlocking, O_CLOEXEC, O_RDWR, OpenDescription, POLLIN } from './description.ts';
import { awaitReadiness, deadlineOfMs, reportedEvents, withOptionalSignalMask } from './readiness.ts';
import { descriptorsOf } from './table.ts';

const EPOLL_CTL_ADD = 1;
const EPOLL_CTL_DEL = 2;
const EPOLL_CTL_MOD = 3;
const EPOLLONESHOT = 1 << 30;
const EPOLLET = 1 << 31;

const interruptedByStop = { isInterruptedByStop: true };

type EpollEvent = CValue<typeof processor.epollEvent>;

export const epollCalls: CallTable = {
  epoll_create: (call) => (call.int(0) > 0 ? create(call, 0) : fail('EINVAL')),
  epoll_create1: (call) => create(call, call.int(0)),
  epoll_ctl: control,
  epoll_wait: (call) => wait(call, deadlineOfMs(call, 3)),
  epoll_pwait: (call) => wait(call, deadlineOfMs(call, 3), call.pointer(4)),
  epoll_pwait2: (call) => wait(call, deadlineAfter(call, call.pointer(3)), call.pointer(4)),
};

/** epoll_create(2) */
function create(call: Call, flags: number): Result {
  return flags & ~O_CLOEXEC ? fail('EINVAL') : descriptorsOf(call.process).add(new Epoll(O_RDWR), flags);
}

/** epoll_ctl(2) */
function control(call: Call): Result {
  const operation = call.int(1);
  const descriptor = call.int(2);
  const target = descriptorsOf(call.process).get(descriptor);
  if (target.kind === 'file' || target.kind === 'directory') fail('EPERM');
  const epoll = epollOf(call);
  if (target === epoll) fail('EINVAL');
  const interest = epoll.find(descriptor, target);
  const wanted = () => call.memory.get(call.pointer(3), processor.epollEvent);
  if (operation === EPOLL_CTL_ADD) epoll.add(descriptor, interest ? fail('EEXIST') : target, wanted());
  else if (operation === EPOLL_CTL_MOD) epoll.modify(interest ?? fail('ENOENT'), wanted());
  else if (operation === EPOLL_CTL_DEL) epoll.remove(interest ?? fail('ENOENT'));
  else fail('EINVAL');
  return 0;
}

/** epoll_wait(2) */
function wait(call: Call, deadlineNs: number | undefined, maskAddress = 0): MaybeBlocking<Result> {
  const epoll = epollOf(call);
  const maxEvents = call.int(2) > 0 ? call.int(2) : fail('EINVAL');
  const takeEvents = () => {
    const events = epoll.take(call, maxEvents);
    if (events.length > 0) call.memory.set(call.pointer(1), array(processor.epollEvent, events.length), events);
    return events.length;
  };
  // One in six calls of a Go server is a poll without a timeout, and needs no generator.
  if (maskAddress === 0 && deadlineNs !== undefined && deadlineNs <= call.kernel.clock.nowNs) return takeEvents();
  const blocking = awaitReadiness(call, [epoll], deadlineNs, takeEvents, interruptedByStop);
  return withOptionalSignalMask(call, maskAddress, call.long(5), blocking);
}

function epollOf(call: Call): Epoll {
  const description = descriptorsOf(call.process).get(call.int(0));
  return description instanceof Epoll ? description : fail('EINVAL');
}

/** An entry of the interest list. It does not keep its target open, and ends with the target's last descriptor. */
interface Interest {
  readonly descriptor: number;
  readonly target: OpenDescription;
  readonly onChange: () => void;
  readonly onSilentChange: () => void;
  wanted: EpollEvent;
  /** After a report, `EPOLLET` awaits the next edge, and `EPOLLONESHOT` is disabled. */
  state: 'armed' | 'awaits-edge' | 'disabled';
}

class Epoll extends OpenDescription {
  readonly kind = 'anonymous';
  readonly #interests = new Map<OpenDescription, Interest[]>();
  /** The interests that may be ready, oldest first. Invariant: no other interest has events to report. */
  readonly #readyList = new Set<Interest>();

  find(descriptor: number, target: OpenDescription): Interest | undefined {
    return this.#interests.get(target)?.find((each) => each.descriptor === descriptor);
  }

  add(descriptor: number, target: OpenDescription, wanted: EpollEvent): void {
    if (this.#isWatchedBy(target)) fail('ELOOP');
    const interest: Interest = {
      descriptor,
      target,
      wanted,
      state: 'armed',
      onChange: () => this.#onChange(interest),
      onSilentChange: () => this.#enlist(interest),
    };
    this.#interests.getOrInsertComputed(target, () => []).push(interest);
    target.changes.add(interest.onChange);
    target.silentChanges.add(interest.onSilentChange);
    this.#arm(interest);
  }

  modify(interest: Interest, wanted: EpollEvent): void {
    interest.wanted = wanted;
    this.#arm(interest);
  }

  remove(interest: Interest): void {
    const { target } = interest;
    const others = this.#interests.get(target)?.filter((each) => each !== interest) ?? [];
    if (others.length > 0) this.#interests.set(target, others);
    else this.#interests.delete(target);
    this.#readyList.delete(interest);
    target.changes.remove(interest.onChange);
    target.silentChanges.remove(interest.onSilentChange);
  }

  take(call: Call, maxEvents: number): readonly EpollEvent[] {
    const taken: EpollEvent[] = [];
    const levelTriggered: Interest[] = [];
    for (const interest of this.#readyList) {
      const events = readyEvents(call, interest);
      this.#readyList.delete(interest);
      if (events === 0) continue;
      if (interest.wanted.events & EPOLLONESHOT) interest.state = 'disabled';
      else if (interest.wanted.events & EPOLLET) interest.state = 'awaits-edge';
      else levelTriggered.push(interest);
      if (taken.push({ events, data: interest.wanted.data }) === maxEvents) break;
    }
    // They go to the end, so that no other interest starves.
    for (const interest of levelTriggered) this.#readyList.add(interest);
    return taken;
  }

  override poll(call: Call): number {
    for (const interest of this.#readyList) {
      if (readyEvents(call, interest) !== 0) return POLLIN;
      this.#readyList.delete(interest);
    }
    return 0;
  }

  protected override onClose(): void {
    for (const interest of [...this.#interests.values()].flat()) this.remove(interest);
  }

  #onChange(interest: Interest): void {
    const { target, state, wanted } = interest;
    if (!target.isOpen) this.remove(interest);
    else if (state !== 'disabled' && reportedEvents(target.changedEvents, wanted.events) !== 0) this.#arm(interest);
    else if (state === 'armed') this.#enlist(interest);
  }

  #arm(interest: Interest): void {
    interest.state = 'armed';
    this.#readyList.add(interest);
    this.notify(POLLIN);
  }

  /** The next wait polls the target, but no waiter wakes. */
  #enlist(interest: Interest): void {
    this.#readyList.add(interest);
    this.silentChanges.wake();
  }

  #isWatchedBy(other: OpenDescription): boolean {
    return (
      other instanceof Epoll &&
      [...other.#interests.keys()].some((target) => target === this || this.#isWatchedBy(target))
    );
  }
}

function readyEvents(call: Call, interest: Interest): number {
  // `poll` comes first, because it may discover an edge, which arms the interest.
  const events = interest.target.poll(call);
  return interest.state === 'armed' ? reportedEvents(events, interest.wanted.events) : 0;
}
