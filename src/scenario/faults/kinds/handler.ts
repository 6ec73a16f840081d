/** A fault of the application's own code: its handler of incoming messages fails once. */
import { type FaultTarget, isRunning } from '../control.ts';
import { defineFault } from '../define.ts';

export const handlerError = defineFault({
  verb: 'handler-error',
  summary:
    "A client's next call of deliver after its first one fails, inside the callback of the library under test. Only that message may then be missing, repeated or out of order at that client.",
  category: 'client',
  chaosClass: 'handler-errors',
  scenario: 'failing-job',
  keys: {},
  decisions: [],
  onlyFor: { system: 'programs', remedy: 'use crash' },
  inject({ target }, { context, draw }) {
    const clients = draw.users(target, (node) => isRunning(node.runsOn) && mayHaveCallback(node));
    for (const { id } of clients) {
      draw.expectCount('handler-error', id);
      context.simulator.nodeControl.failHandler(id);
    }
    return clients.length > 0;
  },
});

/** A client listens for the fault from its first call of `deliver` on. Until it has got a message, it may yet do so. */
export function mayHaveCallback({ runsOn: { spec } }: FaultTarget): boolean {
  const { role, program } = spec;
  if (role !== 'client' || program === undefined || program.isPage) return false;
  if (program.handledRequests.has('fail-handler')) return true;
  return program.deliveredIds.size === 0 && (program.isReceiver || !program.hasLoggedIn);
}
