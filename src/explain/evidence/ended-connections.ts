/** Lists what is special about ended connections: the requests that no later one has, and an end that was never seen. */
import { groupBy, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { ConnectionNote, TimelineRow } from '../../run/evidence.ts';
import { type Connection, connectionsOf, endOf, isHttp, isRoutine } from '../graph/connections.ts';
import { carriesMessage } from '../graph/routes.ts';
import { timelineRowOf } from '../rows/lines.ts';
import { contrast, shapeOf } from '../trace/contrast.ts';
import { formatTime } from '../trace/describe.ts';
import { commandsOf } from '../trace/transfer-text.ts';
import { RowTier, type Scope } from './scope.ts';
import { tierOfLink } from './traffic.ts';

interface Command {
  readonly index: number;
  readonly text: string;
}

export interface EndedConnection extends Connection {
  readonly endIndex: number;
  readonly isUnseen: boolean;
  /** Its requests, without those that upload a message. */
  readonly commands: readonly Command[];
}

const maxRequests = 4;
const maxRequestLength = 140;

/** The connections that were in use when they ended, on the links at which the message has stopped. */
export function endedConnectionsOf(scope: Scope): readonly EndedConnection[] {
  const { graph, endIndex } = scope;
  return [...connectionsOf(graph).values()].flatMap((connection) => {
    const { opener, acceptor, openIndex } = connection;
    // The notes and the fix say what has not happened since, so they need all later writes and segments.
    if (!graph.isCompleteFrom(openIndex)) return [];
    const tier = tierOfLink(scope, opener, acceptor, Math.max(openIndex, scope.path?.sentIndex ?? 0));
    if (tier === undefined || graph.isFreshClient(opener) || isRoutine(graph, connection)) return [];
    const end = endOf(graph, connection, endIndex);
    if (end === undefined || (tier !== RowTier.near && !end.isUnseen && graph.isClient(opener))) return [];
    return { ...connection, endIndex: end.index, isUnseen: end.isUnseen, commands: commandsOn(scope, connection) };
  });
}

function commandsOn({ graph, endIndex }: Scope, connection: Connection): readonly Command[] {
  const requests = connection.writes.filter(({ isRequest, index }) => isRequest && index < endIndex);
  // The earlier requests of HTTP have ended with their responses.
  const lastHttp = isHttp(graph, connection) ? requests.findLastIndex((write) => commandsOf(graph, write)[0]?.http) : 0;
  return requests.slice(lastHttp).flatMap((write) => {
    const isUpload = (text: string) => write.ids.some((id) => text.includes(id)) && carriesMessage(graph, write);
    return commandsOf(graph, write).flatMap(({ text }) =>
      text === '' || isUpload(text) ? [] : { index: write.index, text },
    );
  });
}

export function connectionNotesOf(scope: Scope, ended: readonly EndedConnection[]): readonly ConnectionNote[] {
  const { graph } = scope;
  const links = groupBy(ended, ({ opener, acceptor }) => `${opener} ${graph.programOf(acceptor)}`);
  return links.flatMap((same) => {
    const unseen = same.findLast(({ isUnseen, commands }) => isUnseen && commands.length > 0);
    if (unseen !== undefined) return unseenEndNote(scope, unseen);
    const needed = same.filter((connection) => isOfMissingHop(scope, connection));
    return needed.length > 0 ? unrepeatedNote(scope, needed) : [];
  });
}

/**
 * Whether the message has reached one end of the connection, and was expected at the other. That is so on the path of an
 * earlier message, at the target, and where a subscriber has connected to a node that has the message.
 */
function isOfMissingHop(scope: Scope, { opener, acceptor, endIndex: end }: EndedConnection): boolean {
  const { graph, path, target, links, missingLink, isMissing, hasWorked, endIndex } = scope;
  if (!isMissing) return false;
  if (path === undefined) return graph.isAt(opener, target);
  const isOn = (ends: readonly NodeId[]) =>
    [opener, acceptor].every((node) => ends.some((end) => graph.areAlike(end, node)));
  if (missingLink !== undefined && isOn(missingLink)) return true;
  const hasMessage = (node: NodeId) =>
    (graph.isAt(node, path.sender) && (node !== target || path.hops.length === 0)) ||
    path.hops.some(({ to, readIndex = endIndex }) => to === node && readIndex < endIndex && !graph.isAt(to, target));
  if (hasMessage(opener) === hasMessage(acceptor)) return false;
  // A pool closes its idle connections by itself.
  const isReleased = graph.at(end).node === opener && graph.at(end).name === 'close';
  if (!hasWorked) return graph.isClient(opener) || (hasMessage(acceptor) && !isReleased);
  return links.some(({ ends }) => isOn(ends));
}

function unseenEndNote(scope: Scope, { opener, acceptor, endIndex, commands }: EndedConnection): ConnectionNote {
  const { graph } = scope;
  const lastTime = formatTime(graph.timeOf(scope.endIndex - 1));
  const ending = `A connection to ${graph.nameOf(acceptor)} ended there at ${formatTime(graph.timeOf(endIndex))}`;
  const text = `${ending}, but no FIN or RST reached ${graph.nameOf(opener)} on it by ${lastTime}. Its last request:`;
  return { text, requests: [rowOfCommand(scope, lastOf(commands))] };
}

/** Of the last connection that has such requests, returns those that the opener has written on no other one since. */
function unrepeatedNote(scope: Scope, ended: readonly EndedConnection[]): readonly ConnectionNote[] {
  const { graph, focusIndex, endIndex } = scope;
  const { opener, acceptor } = lastOf(ended);
  const requests = graph.transfers
    .filter(({ from, to, index }) => from === opener && graph.areAlike(to, acceptor) && index < endIndex)
    .flatMap((write) => commandsOf(graph, write).map(({ text }) => ({ write, shape: shapeOf(text) })));
  for (const connection of ended.toSorted((one, other) => other.endIndex - one.endIndex)) {
    // A message has arrived since then, so the requests that are missing now were not needed.
    if (scope.hasWorked && connection.endIndex < scope.startIndex) break;
    const id = connection.writes[0]?.connection;
    const others = requests.filter(({ write }) => write.index > connection.openIndex && write.connection !== id);
    const later = [...new Set(others.map(({ shape }) => shape))].map((shape) => new Set(wordsOf(shape)));
    // A request may gain a cursor after a reconnect, so a later one may have further words.
    const isRepeated = ({ text }: Command) =>
      later.some((words) => wordsOf(shapeOf(text)).every((word) => words.has(word)));
    const shapes = groupBy(connection.commands, ({ text }) => shapeOf(text)).map(([first]) => first);
    const unrepeated = shapes.filter((command) => command.index < focusIndex && !isRepeated(command));
    if (unrepeated.length === 0) continue;
    const ending = `the connection to ${graph.nameOf(connection.acceptor)} that ended at ${formatTime(graph.timeOf(connection.endIndex))}`;
    const count = unrepeated.length > maxRequests ? ` (the last ${maxRequests} of ${unrepeated.length} requests)` : '';
    const text = `${graph.nameOf(opener)} wrote this on ${ending}, and on no later one${count}:`;
    return [{ text, requests: unrepeated.slice(-maxRequests).map((command) => rowOfCommand(scope, command)) }];
  }
  return [];
}

function wordsOf(shape: string): readonly string[] {
  return shape.match(/\w+/g) ?? [];
}

function rowOfCommand({ graph, followed }: Scope, { index, text }: Command): TimelineRow {
  const line = { index, text: contrast(text, { keep: followed, maxLength: maxRequestLength }) };
  return { ...timelineRowOf(graph, line, followed), actor: '' };
}
