/** Writes the history of a simulated run as a log for `tutti check`. */

import { defined } from '../../base/assert.ts';
import type { EventOf, HistoryEvent, MessageCopy } from '../../checker/index.ts';
import type { NodeId } from '../../contract/index.ts';
import { printPercentiles } from '../../scenario/deadlines.ts';
import type { Scenario } from '../../scenario/index.ts';
import { formatHistory } from '../../scenario/values/history.ts';
import type { WrittenLine } from './line.ts';

export interface ExportedRun {
  readonly events: readonly HistoryEvent[];
  readonly scenario: Pick<Scenario, 'guarantees' | 'model' | 'deadlines' | 'heal'>;
  readonly isFinished: boolean;
  nameOf(node: NodeId): string;
}

/** Line 1 is the `options` line. */
const firstEventLine = 2;

/** Yields the lines, each with its newline. */
export function* exportHistory({ events, scenario, isFinished, nameOf }: ExportedRun): Iterable<string> {
  const { guarantees, model, deadlines, heal } = scenario;
  // Latency is checked only if the scenario sets a limit itself.
  const latencyMs = deadlines.hasDeliveryDeadline === true ? deadlines.deliveryUs / 1_000 : undefined;
  yield format({
    event: 'options',
    ...guarantees,
    history: formatHistory(guarantees.history),
    latencyMs,
    percentilesMs: printPercentiles(deadlines.percentiles, (us) => us / 1_000),
    healWithinMs: heal.withinUs / 1_000,
    crashStop: model.failures === 'crash-stop' || undefined,
    complete: true,
    unfinished: !isFinished,
  });
  for (const event of events)
    yield format({ ...lineOf(event, nameOf), time: defined(event.atUs, 'the time of an event') / 1_000 });
}

function format(line: WrittenLine): string {
  return `${JSON.stringify(line)}\n`;
}

function lineOf(event: HistoryEvent, nameOf: ExportedRun['nameOf']): WrittenLine {
  switch (event.type) {
    case 'sent':
      return {
        event: 'broadcast',
        node: nameOf(defined(event.node, 'the sender')),
        room: event.room,
        ...idAndBodyOf(event),
        probe: event.isProbe,
        underLoad: event.mayBeRefused,
      };
    case 'applied':
      return { event: event.type, node: nameOf(event.node), room: event.room, ...idAndBodyOf(event) };
    case 'peer':
    case 'stopped':
    case 'disconnected':
      return { event: event.type, node: nameOf(event.node) };
    case 'delivered':
      return {
        event: event.type,
        node: nameOf(event.node),
        room: event.room,
        ...idAndBodyOf(event),
        position: event.position,
      };
    case 'listed':
      return {
        event: event.type,
        node: nameOf(event.node),
        room: event.room,
        messages: event.entries.map((entry) => ({ ...idAndBodyOf(entry), pending: entry.isPending })),
        keptAbove: event.keptAbove,
        keptBelow: event.keptBelow,
        fromStart: event.isFromStart,
        state: event.state === undefined ? undefined : JSON.parse(event.state),
      };
    case 'edit':
    case 'delete': {
      const line = { node: nameOf(event.node), message: event.message, change: event.change };
      return event.type === 'edit'
        ? { event: 'edit', ...line, body: event.content ?? '' }
        : { event: 'delete', ...line };
    }
    case 'removing':
      return { event: event.type, node: nameOf(event.node), room: event.room, change: event.change };
    case 'compared':
      return { event: event.type, node: nameOf(event.node), room: event.room, peer: nameOf(event.peer) };
    case 'outcome':
      return { event: event.outcome, message: event.message };
    case 'refused':
      return { event: event.type, message: event.message };
    case 'restarted': // `durable`: the client still knows which messages it has delivered.
      return { event: event.type, node: nameOf(event.node), durable: event.isDurable };
    case 'fault': // `scope` is what the fault hits, such as a server or the network.
    case 'recovered':
      return faultLineOf(event, nameOf);
    case 'hold-started':
    case 'hold-ended':
      return { event: event.type };
    case 'contact':
      return { event: event.type, scope: event.scope, node: nameOf(event.node), peer: nameOf(event.peer) };
    case 'declared-lost':
      return { event: event.type, messages: [...event.messages] };
    case 'exempt': // The node need not get the message.
    case 'stored':
      return { event: event.type, node: nameOf(event.node), message: event.message };
    case 'read':
      return {
        event: event.type,
        node: nameOf(event.node),
        room: event.room,
        messages: event.items.map(idAndBodyOf),
        extent: event.extent,
        startLine: firstEventLine + event.startedSeq,
        beyondHead: event.beyondHead?.slice(),
      };
    default:
      return { event: event.type, node: nameOf(event.node), room: event.room };
  }
}

function faultLineOf(event: EventOf<'fault' | 'recovered'>, nameOf: ExportedRun['nameOf']): WrittenLine {
  return {
    event: event.type,
    scope: event.scope,
    node: event.node === undefined ? undefined : nameOf(event.node),
    peers: event.peers?.map(nameOf),
    name: event.name,
    onlyDelays: event.onlyDelays,
    stepMs: event.stepUs === undefined ? undefined : event.stepUs / 1_000,
  };
}

/** A client may deliver bytes without a message id, but the log format requires a non-empty id. */
function idAndBodyOf({ message, content }: MessageCopy) {
  return { message: message || '(empty)', body: content };
}
