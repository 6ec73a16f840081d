/** The base class and the helpers of the built-in properties: those that are checked for every protocol. */
import type { Finding, MessageId, NodeId, ObservationName, PropertyContext, RoomId } from '../../contract/index.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { RoomRecord } from '../history/room.ts';

/** The context of a built-in property: the whole history, and a way to report violations of its own checks. */
export interface CheckerContext<Check extends string> extends Omit<PropertyContext, 'reportViolation' | 'history'> {
  readonly history: HistoryRecorder;
  reportViolation(check: Check, finding: Finding): void;
}

/**
 * Base of the built-in properties. For speed, they do not see a `delivered` or `applied` event that is in order, within
 * the scenario's latency limit, and not the first for its message.
 */
export abstract class BuiltInProperty<Check extends string> {
  protected readonly context: CheckerContext<Check>;
  protected readonly appliedIsReported: boolean;

  constructor(context: CheckerContext<Check>) {
    this.context = context;
    this.appliedIsReported = context.observes.has('applied');
  }

  protected nameOf(node: NodeId): string {
    return this.context.nodes[node]?.name ?? `node ${node}`;
  }
}

/** A position is the sequence number of a message in its room: `general#1`. */
export function formatPosition(room: RoomId, position: number): string {
  return `${room}#${position}`;
}

/** A message that does not match the room's log at this position: "b instead of a (general#1)". */
export function describeMisplaced(messageId: MessageId, { name, log }: RoomRecord, position: number): string {
  const expected = log[position]?.broadcast.messageId;
  const where = formatPosition(name, position);
  if (expected === undefined) return `${messageId} as ${where}, which is not its position`;
  return expected === messageId
    ? `${messageId} (${where}) with other content`
    : `${messageId} instead of ${expected} (${where})`;
}

/** "a (general#1)", or only the position if its message is unknown. */
export function describeMessageAt({ name, log }: RoomRecord, position: number): string {
  const messageId = log[position]?.broadcast.messageId;
  return messageId === undefined ? formatPosition(name, position) : `${messageId} (${formatPosition(name, position)})`;
}

/** The part of a finding that names a position, and its message if that is known. */
export function messageFieldsAt(
  { name, log }: RoomRecord,
  position: number,
): Pick<Finding, 'room' | 'position' | 'messageId'> {
  const messageId = log[position]?.broadcast.messageId;
  return { room: name, position, ...(messageId !== undefined && { messageId }) };
}

/** In whole milliseconds. */
export function formatMs(us: number): string {
  return `${Math.floor(us / 1000)} ms`;
}

/**
 * The checks that are not possible, because the protocol does not report what they need, or has no parser for its files
 * (disk reader).
 */
export function impossibleChecks(
  { observes, nodes }: Pick<PropertyContext, 'observes' | 'nodes'>,
  checks: readonly (readonly [check: string, needs: ObservationName | 'disk reader'])[],
): readonly string[] {
  const hasDiskReader = nodes.some((node) => node?.role === 'replica' && node.disk !== undefined);
  return checks
    .filter(([, needs]) => (needs === 'disk reader' ? !hasDiskReader : !observes.has(needs)))
    .map(([check, needs]) => {
      return `${check}: the protocol ${needs === 'disk reader' ? 'has no disk reader' : `does not report \`${needs}\``}`;
    });
}
