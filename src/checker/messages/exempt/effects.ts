/** Says what each fault can do to a message. The table of exemptions asks for effects, and never for a fault's name. */
import type { NodeId } from '../../../contract/index.ts';
import type { Assumption, EventOf } from '../events.ts';
import { type Disturbances, effects } from './disturbances.ts';

const { erases, loses, delays, stalls, skews } = effects;

/** A client's exit or reconnect is its reaction to a handler error only within this time. */
export const handlerReactionUs = 5_000_000;

export function effectsOf(fault: EventOf<'fault'>, disturbances: Disturbances): number {
  const { name = '', scope, node, needs, atUs = 0 } = fault;
  // An unlogged fault does not excuse a stated deadline, because no log could then show a late message.
  if (fault.assumption === 'unlogged') return erases | loses | stalls;
  if (name === 'wrong-clocks') return skews;
  if (name === 'command') return loses;
  if (fault.onlyDelays) return delays | stalls;
  if (name === 'exit' && !explainsExit(disturbances, { node, isClient: scope === 'client', needs }, atUs)) return 0;
  const isOfClock = fault.stepUs !== undefined || name.startsWith('clock-');
  return loses | delays | stalls | (scope === 'crash' ? erases : 0) | (isOfClock ? skews : 0);
}

/** An exit is as doubtful as the faults that explain it. */
export function assumptionOf(fault: EventOf<'fault'>, disturbances: Disturbances): Assumption | undefined {
  const { name, scope, node, needs, assumption, atUs = 0 } = fault;
  if (assumption !== undefined || name !== 'exit') return assumption;
  const program = { node, isClient: scope === 'client', needs };
  const isGuess = explainsExit(disturbances, program, atUs) && !explainsExit(disturbances, program, atUs, false);
  return isGuess ? 'no-end' : undefined;
}

export interface ExitingProgram {
  /** A log need not name it. */
  readonly node: NodeId | undefined;
  readonly isClient: boolean;
  /** The servers that a server depends on, including itself. Default: all that it has reached. */
  readonly needs?: readonly NodeId[] | undefined;
}

/**
 * Whether a recent fault explains this program's exit. A fault explains the exit of the program that it hits, and of
 * programs that depend on that program. A client depends on every server that its traffic has reached. A server never
 * depends on a client or on a client's link.
 */
export function explainsExit(
  disturbances: Disturbances,
  program: ExitingProgram,
  atUs: number,
  mayAssume = true,
): boolean {
  const { node, isClient, needs } = program;
  const faults = disturbances
    .near(node, atUs)
    .filter((fault) => fault.effects & delays && (mayAssume || fault.assumption === undefined));
  if (isClient) return faults.length > 0 || disturbances.hadHandlerError(node ?? 0, atUs - handlerReactionUs, atUs);
  const isNeeded = (server: NodeId | undefined) => server === undefined || (needs?.includes(server) ?? true);
  return faults.some((fault) => fault.scope !== 'client' && (isNeeded(fault.node) || fault.peers?.some(isNeeded)));
}
