/**
 * Handles the unhandled rejections that the sandbox causes. The sandbox keeps protocol code (a system written against
 * tutti's own API) deterministic.
 */

import { BannedCall, HostMisuse } from '../../simulator/sandbox/guard.ts';

/**
 * Keeps rejected promises of protocol code from ending the process. The sandbox causes them when it throws inside
 * asynchronous code, at a nondeterministic call (`BannedCall`) or a wrong use of tutti's API (`HostMisuse`), and has
 * recorded that mistake by then. Any other rejection is a bug in tutti and ends the process as usual.
 */
export function ignoreSandboxRejections(): void {
  process.on('unhandledRejection', (reason) => {
    if (!(reason instanceof BannedCall) && !(reason instanceof HostMisuse)) throw reason;
  });
}
