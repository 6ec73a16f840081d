// Chooses the messages that a client gets when it subscribes. The correct choice is all that follow its cursor.
import { has } from './mistake.mjs';

const minuteMs = 60_000;
const weekMs = 7 * 24 * 60 * minuteMs;

/** The times of all catch-ups of resumed sessions. */
const resumptionsMs = [];
/** The highest cursor that a client has brought from an earlier process. */
let publishedPosition = 0;

const youngerThan = (ms) => (message) => performance.now() - message.arrivedMs < ms;

/** `newer` has the room's messages after the position `after`, which is 0 for a fresh client. */
export function missedMessages(newer, session, after) {
  if (has('clock-steps-back')) return newer.toSorted((one, other) => one.time - other.time);
  if (has('clock-jumps-ahead')) return newer.filter(({ time }) => newer.at(-1).time - time < weekMs);
  if (has('in-a-crowd') && session.isResumed) {
    resumptionsMs.push(performance.now());
    if (resumptionsMs.filter((ms) => performance.now() - ms < 1_000).length > 16) return [];
  }
  if (has('at-the-start') && session.isResumed && after === 0) return [];
  if (after === 0) return newer;
  if (has('in-a-fan-out') && !session.isResumed) {
    publishedPosition = Math.max(publishedPosition, after);
    return newer.filter(({ position }) => position > publishedPosition);
  }
  if (has('reconnects')) return [];
  if (has('is-away') && session.wasExpired) return [];
  if (has('after-a-silence') && session.quietMs > 3 * minuteMs) return [];
  if (has('for-very-long')) return newer.filter(youngerThan(10 * minuteMs));
  if (has('with-a-backlog')) return newer.slice(0, 50);
  if (has('with-a-thousand-messages')) return newer.slice(-1_000);
  return newer;
}
