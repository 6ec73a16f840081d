/** Whether a wait for a message was too long. */
import { byFaults, type Exemption, exemptionsOfMiss, inAnyFilling } from './exemptions.ts';
import { afterHolds, isAhead, isOverdue, mayLast, type Route, recentFaults } from './faults.ts';
import { latencyLimitUs, recoveryLimitUs } from './system.ts';
import { end, type Position, type View } from './view.ts';

/** Returns the limit that a wait until this event has missed, or else its exemptions. A short wait has none. */
export function judgeWait(view: View, route: Route, until: Position): 'late' | 'overdue' | readonly Exemption[] {
  const { message, receivers } = route;
  if (receivers.every(({ joinedSeq }) => message.seq < joinedSeq)) return [];
  if (view.setting.deadline === 'none' || message.isProbe)
    return hasMissedRecovery(view, route, until) ? 'overdue' : [];
  const limitUs = afterHolds(view, message.atUs, latencyLimitUs);
  if (until.atUs <= limitUs) return [];
  const whole = wholeRouteOf(view, route);
  // A fault exempts a delay if it began before the deadline. One that the log may lack exempts none.
  const causesIn = (filled: View) =>
    recentFaults(filled, whole, 'excuses a deadline').filter((fault) => {
      const isOfConsumer = fault.scope === 'client' && fault.node !== message.sender;
      return fault.from.atUs <= limitUs && mayLast(view, isOfConsumer ? whole : route, fault);
    });
  const logged = { ...view, disturbances: view.disturbances.filter(({ kind }) => kind !== 'unlogged') };
  if (causesIn(logged).length === 0) return 'late';
  const excuses = inAnyFilling(logged, (filled) =>
    isOverdue(filled, whole, until.atUs - latencyLimitUs) ? [] : byFaults(view, message, 'delayed', causesIn(filled)),
  );
  return excuses.length === 0 ? 'overdue' : excuses;
}

/** Without a latency limit, only a message that the system may not lose has a deadline. */
function hasMissedRecovery(view: View, route: Route, until: Position): boolean {
  const { message } = route;
  const start = message.isAcknowledged && message.abandonedSeq === end.seq ? message : message.commit;
  if (!isOverdue(view, wholeRouteOf(view, route), until.atUs, start.atUs)) return false;
  // The expiry of a message does not excuse the wait before it.
  return exemptionsOfMiss(view, { ...route, message: { ...message, exemptNodes: [] }, skip: until }).length === 0;
}

/** Whether the receiver has just got another message of the same backlog. One finding may then stand for both. */
export function isCatchingUp(view: View, { message, receivers }: Route, { atUs }: Position): boolean {
  const backlog = view.messages.filter((other) => isAhead(other, message)).map(({ id }) => id);
  const isRecent = (each: Position) => atUs - each.atUs <= recoveryLimitUs + latencyLimitUs;
  return receivers.some(({ got }) => got.some((each) => backlog.includes(each.message) && isRecent(each)));
}

/** In a queue, any consumer may have held the job. */
function wholeRouteOf({ guarantees, sessions }: View, route: Route): Route {
  return guarantees.to === 'one' ? { ...route, receivers: sessions } : route;
}
