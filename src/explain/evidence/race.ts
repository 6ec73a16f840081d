/**
 * Finds the race of a finding: one operation is held, and a second one runs meanwhile. The block then has a column for
 * each of them. It says that the two overlap, and not that this has caused the finding.
 */
import type { NodeId } from '../../contract/index.ts';
import type { RaceHeading, RankedRow } from '../../run/evidence.ts';
import { broadcastOf, operationOf, type SourceLine, type TraceEntry } from '../../simulator/index.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { type ClientOperation, endOfHoldUs, heldWriteOf, Operations } from '../graph/operations.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Scope } from './scope.ts';

export interface ObservedRace {
  readonly operations: Operations;
  /** The held operation, and the other one. */
  readonly pair: readonly [ClientOperation, ClientOperation];
  readonly holdIndex: number;
  /** The index just past the last entry during the hold. */
  readonly releaseIndex: number;
  /** The target's last join or read before the finding. */
  readonly catchUp: ClientOperation | undefined;
}

/**
 * Returns the last race in which an operation is about a message of the finding, or else the last one with the target's
 * catch-up. A finding after a fault has no race, because its block must show that fault.
 */
export function raceOf({ graph, finding, followed, target, hasWorked, startIndex }: Scope): ObservedRace | undefined {
  if (finding.faults.length > 0) return undefined;
  const endIndex = graph.endOf(finding.event);
  const holds = graph.entries.flatMap(({ what }, index) => (what === 'hold' && index < endIndex ? index : []));
  if (holds.length === 0) return undefined;
  const operations = new Operations(graph);
  const catchUp = operations.all.findLast(
    ({ kind, client, index }) => client === target && index < endIndex && ['join', 'rejoin', 'read'].includes(kind),
  );
  const ids = [...followed, finding.messageId];
  const ties = [
    ({ messageId }: ClientOperation) => messageId !== undefined && ids.includes(messageId),
    (operation: ClientOperation) => operation === catchUp,
  ];
  // A timer or a disk call may belong to an operation that has long ended, and a send may wait in its client's queue.
  const isStep = (entry: TraceEntry) => !['timer', 'disk', 'observe'].includes(entry.what) && !broadcastOf(entry);
  const activeAt = (index: number) => (isStep(graph.at(index)) ? operations.at(index) : undefined);
  for (const isTied of ties) {
    for (const holdIndex of holds.toReversed()) {
      const held = operations.at(holdIndex);
      if (held === undefined) continue;
      const releaseIndex = releaseIndexOf(graph, operations, holdIndex);
      // A message that was sent after the race has still arrived.
      if (isTied === ties[1] && hasWorked && releaseIndex <= startIndex) continue;
      const running = graph.entries.slice(holdIndex, releaseIndex).map((_, nth) => activeAt(holdIndex + nth));
      const others = running.filter((each) => each !== undefined).filter((each) => each !== held);
      const other = others.find(isTied) ?? (isTied(held) ? others[0] : undefined);
      if (other !== undefined) return { operations, pair: [held, other], holdIndex, releaseIndex, catchUp };
    }
  }
  return undefined;
}

/** A thread or an event loop is only slow, and any event runs a timer that is due. So these holds may end early. */
function releaseIndexOf(graph: HopGraph, operations: Operations, holdIndex: number): number {
  const { name = '', node } = graph.at(holdIndex);
  const endIndex = graph.endOfTime(endOfHoldUs(graph, holdIndex) - 1);
  if (name === 'turn') return graph.indicesOf(node, holdIndex, endIndex).find((at) => graph.writtenAt(at)) ?? endIndex;
  if (!['thread', 'lock', 'timer'].includes(name)) return endIndex;
  const goesOn = (index: number) => graph.writtenAt(index) && operations.at(index) === operations.at(holdIndex);
  return graph.indicesOf(node, holdIndex, endIndex).find(goesOn) ?? endIndex;
}

const words: Readonly<Record<ClientOperation['kind'], { readonly noun: string; readonly verb: string }>> = {
  send: { noun: 'a send', verb: 'sends' },
  join: { noun: 'a join', verb: 'joins' },
  leave: { noun: 'a leave', verb: 'leaves' },
  rejoin: { noun: 'a rejoin', verb: 'rejoins' },
  edit: { noun: 'an edit', verb: 'edits' },
  delete: { noun: 'a delete', verb: 'deletes' },
  read: { noun: 'a read', verb: 'reads the history' },
};

export function headingOf(graph: HopGraph, race: ObservedRace): RaceHeading {
  const [held, other] = race.pair;
  // An operation can wake another client, such as a worker, whose request is then held.
  const writer = heldWriteOf(graph, race.holdIndex)?.from ?? 0;
  const isOfThird = graph.isOnlyClient(writer) && !graph.isAt(writer, held.client);
  const columns = race.pair.map((operation) => {
    if (isOfThird && operation === held) return `${graph.nameOf(writer)} makes a request`;
    const { kind, client, messageId } = operation;
    const server = serverOf(graph, race, operation);
    const request = operationOf(graph.at(operation.index));
    const manner = request?.kind === 'connect' && request.isFresh && 'without a cursor';
    const action = [graph.nameOf(client), words[kind].verb, messageId, manner].filter(Boolean).join(' ');
    return server === undefined ? action : `${action}, on ${graph.nameOf(server)}`;
  });
  if (isOfThird) return { pair: `a request and ${words[other.kind].noun}`, columns };
  const pair =
    held.kind === other.kind ? `two ${held.kind}s` : `${words[held.kind].noun} and ${words[other.kind].noun}`;
  return { pair, columns };
}

/** The receiver of the operation's first write. */
function serverOf(graph: HopGraph, { operations }: ObservedRace, operation: ClientOperation): NodeId | undefined {
  const isFirst = ({ index, from }: Transfer) =>
    operations.at(index) === operation && graph.isAt(from, operation.client);
  return graph.transfers.find(isFirst)?.to;
}

export function inColumns(race: ObservedRace, rows: readonly RankedRow[]): readonly RankedRow[] {
  const { operations, pair, holdIndex, releaseIndex } = race;
  return rows.map((row) => {
    const { index = -1, mark } = row;
    const operation = mark !== 'violation' ? operations.at(index) : undefined;
    const column = operation === undefined ? -1 : pair.indexOf(operation);
    return {
      ...row,
      ...(column >= 0 && { column }),
      ...(holdIndex <= index && index < releaseIndex && { isDuringHold: true }),
    };
  });
}

/** The line that has sent the request whose answer is held, or that has made the held write or disk call. */
export function heldLineOf(graph: HopGraph, { operations, holdIndex }: ObservedRace): SourceLine | undefined {
  const write = heldWriteOf(graph, holdIndex);
  if (write !== undefined) return graph.at((operations.requestOf(write) ?? write).index).source;
  const { name, node, cause } = graph.at(holdIndex);
  if (name !== 'disk') return undefined;
  const calls = graph.indicesOf(node, holdIndex).map((index) => graph.at(index));
  const [call, another] = calls.filter((entry) => entry.what === 'disk' && entry.cause === cause);
  return another === undefined ? call?.source : undefined;
}
