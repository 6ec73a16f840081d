/** Handles the unhandled rejections that the sandbox causes. */

import { BannedCall, HostMisuse } from '../../simulator/sandbox/guard.ts';

/**
 * Keeps rejected promises of protocol code from ending the process. The sandbox causes them when it throws `BannedCall`
 * or `HostMisuse` inside asynchronous code, and has recorded that mistake by then. Any other rejection is a bug in
 * tutti and ends the process as usual.
 */
export function ignoreSandboxRejections(): void {
  process.on('unhandledRejection', (reason) => {
    if (!(reason instanceof BannedCall) && !(reason instanceof HostMisuse)) throw reason;
  });
}
