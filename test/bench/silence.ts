import type { RunObserver } from '../../src/simulator/index.ts';

const nothing = () => undefined;

/** An observer that ignores everything. */
export function silentObserver(): RunObserver {
  return {
    isDecided: false,
    broadcast: nothing,
    outcome: nothing,
    delivered: nothing,
    resumed: nothing,
    truncated: nothing,
    connected: nothing,
    disconnected: nothing,
    subscribed: nothing,
    listed: nothing,
    unsubscribed: nothing,
    readStarted: nothing,
    readReturned: nothing,
    applied: nothing,
    restored: nothing,
    memberJoined: nothing,
    memberLeft: nothing,
    recoveryEnded: nothing,
    custom: nothing,
    becameLeader: nothing,
    sometimes: nothing,
    printed: nothing,
    booted: nothing,
    crashed: nothing,
    paused: nothing,
    lostPower: nothing,
    unpaused: nothing,
    degraded: nothing,
    recovered: nothing,
    retired: nothing,
    outageStarted: nothing,
    outageEnded: nothing,
    clockStepped: nothing,
    commandStarted: nothing,
    commandEnded: nothing,
    requested: nothing,
    healed: nothing,
    settled: nothing,
    ended: nothing,
    contractBroken: nothing,
  };
}
