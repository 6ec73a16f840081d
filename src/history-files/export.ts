/** Writes the history of a simulated run as a log for `tutti check`. */
import type { HistoryEvent, MessageCopy } from '../checker/index.ts';
import type { NodeId } from '../contract/index.ts';
import type { Scenario } from '../scenario/index.ts';
import type { HistoryLine } from './line.ts';

export interface ExportedRun {
  readonly events: readonly HistoryEvent[];
  readonly scenario: Pick<Scenario, 'guarantees' | 'deadlines'>;
  readonly isFinished: boolean;
  nameOf(node: NodeId): string;
}

/** Line 1 has the options. */
const firstEventLine = 2;

/** Each line has its line end. */
export function* exportHistory({ events, scenario, isFinished, nameOf }: ExportedRun): Iterable<string> {
  const { guarantees, deadlines } = scenario;
  const latencyMs = deadlines.isDeliveryStated === true ? deadlines.deliveryUs / 1_000 : undefined;
  yield format({ event: 'options', ...guarantees, latencyMs, complete: true, unfinished: !isFinished });
  for (const event of events) yield format({ ...lineOf(event, nameOf), time: event.atUs! / 1_000 });
}

function format(line: HistoryLine): string {
  return `${JSON.stringify(line)}\n`;
}

function lineOf(fact: HistoryEvent, nameOf: ExportedRun['nameOf']): HistoryLine {
  switch (fact.type) {
    case 'sent':
      return { event: 'broadcast', node: nameOf(fact.node!), room: fact.room, ...itemOf(fact) };
    case 'delivered':
      return { event: fact.type, node: nameOf(fact.node), room: fact.room, ...itemOf(fact), position: fact.position };
    case 'outcome':
      return { event: fact.outcome, message: fact.message };
    case 'restarted':
      return { event: fact.type, node: nameOf(fact.node), durable: fact.isDurable };
    case 'fault':
    case 'recovered':
      return { event: fact.type, scope: fact.scope, node: fact.node === undefined ? undefined : nameOf(fact.node) };
    case 'exempt':
    case 'stored':
      return { event: fact.type, node: nameOf(fact.node), message: fact.message };
    case 'read':
      return {
        event: fact.type,
        node: nameOf(fact.node),
        room: fact.room,
        messages: fact.items.map(itemOf),
        extent: fact.extent,
        startLine: firstEventLine + fact.startedAt,
        baseline: fact.baseline?.slice(),
      };
    default:
      return { event: fact.type, node: nameOf(fact.node), room: fact.room };
  }
}

/** A client may deliver bytes that have no id. */
function itemOf({ message, digest }: MessageCopy) {
  return { message: message || '(empty)', body: digest?.toString(36) };
}
