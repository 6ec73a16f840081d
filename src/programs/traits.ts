/** The capabilities that all programs have, whatever their scenario says. `simulator/system.ts` documents them. */
import type { ProgramNodeSpec, SystemUnderTest } from '../simulator/index.ts';

export const systemTraits = {
  observes: ['refused', 'listed', 'readReturned', 'subscribed', 'unsubscribed'],
  // Database ids have gaps.
  positions: 'sparse',
  enforcesHandlerLimit: true,
  hasStartup: true,
  sendsBytes: true,
  printsStream: true,
  // The parser checks that the target of an upgrade has a next version.
  isUpgradable: true,
  // A command gets its arguments as environment variables, such as `BASH_ENV`.
  argumentsMayCarryCode: true,
  // A real machine would continue differently after a call that tutti does not support.
  endsRunAt: (check) => check === 'banned' || check === 'misused',
  isCrash: (check) => check === 'threw',
  advice: {
    onClientReportOfServer: 'add `role: client` to its program',
    onFailedSend: (mayBeRefused) =>
      mayBeRefused
        ? 'a service may refuse a load or a size, but must do so within a second'
        : 'if the service may refuse a message, let the client throw `Rejected`, or set `retry` to send the message again',
  },
} satisfies Partial<SystemUnderTest>;

export const nodeTraits = {
  hasSendBuffers: true,
  isSupervised: true,
  allowsStatedFaults: true,
  packetKinds: {
    withPayload: ['data', 'udp'],
    // A kernel also sends other packets for old connections, even if the process is gone.
    opening: ['syn', 'syn-ack', 'udp'],
    // For TCP, the process writes to a socket, and the kernel decides when the segments leave.
    ofProcess: ['udp'],
  },
} satisfies Partial<ProgramNodeSpec>;
