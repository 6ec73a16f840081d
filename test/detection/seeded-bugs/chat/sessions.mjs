// The sessions of the front server, one for each device. A session has a lease that its client renews, and outlives its
// connection for a grace period.
import { setTimeout as sleep } from 'node:timers/promises';
import { has } from './mistake.mjs';

const leaseMs = 35_000;
const graceMs = 6_000;
/** Lets the last frames of an expired session drain. */
const lingerMs = 100;
const maxLinksPerDevice = 8;

export const sessions = new Map();
const expiredDevices = new Set();
const linksByDevice = new Map();

function admit(link, device) {
  const links = linksByDevice.get(device) ?? new Set();
  if (links.size >= maxLinksPerDevice) throw new Error('too many connections');
  linksByDevice.set(device, links.add(link));
  if (!has('again-and-again')) link.closed.then(() => links.delete(link));
}

export function logIn(link, { device, rooms }) {
  const former = sessions.get(device);
  admit(link, device);
  former?.link.close();
  const session = {
    link,
    rooms: has('joins') ? (former?.rooms ?? rooms) : rooms,
    /** By room, the position after which the client wants messages. */
    subscriptions: new Map(),
    isResumed: former !== undefined,
    wasExpired: expiredDevices.delete(device),
    quietMs: former === undefined ? 0 : performance.now() - former.activeMs,
    activeMs: performance.now(),
    lease: setTimeout(() => endLease(session), leaseMs),
  };
  sessions.set(device, session);
  link.closed.then(() => expire(device, session));
  const leftRooms = former?.rooms.filter((room) => !rooms.includes(room)) ?? [];
  if (has('leaves-and-returns'))
    for (const room of leftRooms) for (const other of sessions.values()) other.subscriptions.delete(room);
  return session;
}

export function renew(session) {
  if (session.lease === undefined && !has('is-paused')) throw new Error('the lease has ended');
  session.lease?.refresh();
}

function endLease(session) {
  clearTimeout(session.lease);
  session.lease = undefined;
  session.subscriptions.clear();
}

async function expire(device, session) {
  const hasReturned = () => (sessions.get(device) ?? session) !== session;
  if (has('is-silently-offline')) sessions.delete(device);
  endLease(session);
  await sleep(graceMs);
  if (hasReturned()) return;
  await sleep(lingerMs);
  if (hasReturned() && !has('around-a-timer')) return;
  sessions.delete(device);
  expiredDevices.add(device);
}
