/** Selects the rows of a race: the steps of its two operations, and then the way of the target to their messages. */
import type { MessageId, NodeId } from '../../contract/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import { deliveredId, type EntryOf, operationOf } from '../../simulator/index.ts';
import { connectionsOf, isRoutine } from '../graph/connections.ts';
import { endOfHoldUs, heldWriteOf } from '../graph/operations.ts';
import { describeBriefly } from '../rows/brief.ts';
import { joinedTextOf } from '../rows/writes.ts';
import { isHeartbeat } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { Race } from './race.ts';
import { type Candidate, type Scope, Tier } from './scope.ts';

/** The operations are followed for so long after the hold, and a later catch-up for so long after its start. */
const followedUs = 1_000_000;

/** Whether the entry lies between the start of the two operations and the time that they have to end. */
export function isDuringRace({ graph }: Scope, { pair, holdIndex }: Race, index: number): boolean {
  const hasBegun = pair.some((operation) => operation.index <= index);
  return hasBegun && graph.timeOf(index) <= endOfHoldUs(graph, holdIndex) + followedUs;
}

interface Row {
  readonly index: number;
  tier: Tier;
  answer?: Transfer;
}

/** `ofPaths` has the entries on the paths of the finding's messages. */
export function raceCandidatesOf(scope: Scope, race: Race, ofPaths: readonly number[]): readonly Candidate[] {
  const { graph, followed } = scope;
  const held = heldWriteOf(graph, race.holdIndex);
  const required = new Set([race.holdIndex, held?.index, ...ofPaths]);
  const tiers = new Map<number, Tier>();
  for (const index of graph.entries.keys()) {
    const tier = required.has(index) ? Tier.path : tierOf(scope, race, index);
    if (tier === undefined) continue;
    tiers.set(index, tier);
    const request = requestAt(scope, race, index);
    if (request !== undefined && !tiers.has(request.index)) tiers.set(request.index, tier);
  }
  const rows = withAnswers(scope, race, tiers);
  return rows.map(({ index, tier, answer }, nth) => {
    const writes = [graph.writtenAt(index), answer].filter((write) => write !== undefined);
    const ofWrites = writes.map((write) => describeBriefly(graph, write, followed)).join(' → ');
    const text = index === race.holdIndex ? describeHold(scope, race, rows.slice(0, nth)) : ofWrites || undefined;
    return { tier, lines: [{ index, text, remark: describeLack(scope, race, writes.at(-1)) }] };
  });
}

/** The history that a client asks for may lack the missing message. */
function describeLack({ path, isMissing }: Scope, { operations, releaseIndex }: Race, write: Transfer | undefined) {
  if (write === undefined || path === undefined || !isMissing) return undefined;
  if (path.sentIndex > Math.max(write.index, releaseIndex)) return undefined;
  const isHistory = operations.at(write.index)?.messageId === undefined && operations.requestOf(write) !== undefined;
  return isHistory && write.ids.length > 0 && !write.ids.includes(path.id) ? `without ${path.id}` : undefined;
}

function requestAt({ graph }: Scope, { operations }: Race, index: number): Transfer | undefined {
  const write = graph.writtenAt(index);
  return write && operations.requestOf(write);
}

/** An answer to a server joins the row of its request, unless the hold or another operation comes between them. */
function withAnswers(scope: Scope, race: Race, tiers: ReadonlyMap<number, Tier>): readonly Row[] {
  const { graph } = scope;
  const { operations, holdIndex } = race;
  const rows: Row[] = [];
  for (const [index, tier] of [...tiers].sort(([one], [other]) => one - other)) {
    const answer = graph.writtenAt(index);
    const request = requestAt(scope, race, index);
    const isBetween = (row: Row) => row.index === holdIndex || operations.at(row.index) !== operations.at(index);
    const row = rows.findLast((each) => each.index === request?.index || isBetween(each));
    if (answer === undefined || row === undefined || row.index !== request?.index || graph.isOnlyClient(answer.to)) {
      rows.push({ index, tier });
      continue;
    }
    row.answer = answer;
    if (tier < row.tier) row.tier = tier;
  }
  return rows;
}

/** Refers to the row above it in its column, if that has the held write. */
function describeHold({ graph }: Scope, { operations, holdIndex, pair }: Race, earlier: readonly Row[]) {
  const held = heldWriteOf(graph, holdIndex);
  const above = earlier.findLast(({ index }) => operations.at(index) === pair[0]);
  if (held === undefined || (above?.answer?.index ?? above?.index) !== held.index) return undefined;
  const length = formatDuration(endOfHoldUs(graph, holdIndex) - graph.timeOf(holdIndex));
  return `${above?.answer === undefined ? 'that write' : 'the answer'} is held for ${length}`;
}

/** Undefined for an entry without a row. */
function tierOf(scope: Scope, race: Race, index: number): Tier | undefined {
  const { graph, target } = scope;
  const { operations, pair } = race;
  if (isOfLaterCatchUp(scope, race, index)) return tierInCatchUp(scope, race, index);
  if (!isDuringRace(scope, race, index)) return undefined;
  const entry = graph.at(index);
  const clients = [target, ...pair.map(({ client }) => client)];
  const isBystander = (node: NodeId) => graph.isOnlyClient(node) && !clients.some((each) => graph.isAt(node, each));
  if (isBystander(entry.node) || isBystander(entry.other)) return undefined;
  const isOfRace = (id: MessageId | undefined) => id !== undefined && pair.some(({ messageId }) => messageId === id);
  if (isOfRace(deliveredId(entry))) return entry.node === target ? Tier.near : undefined;
  const operation = operations.at(index);
  const isOfPair = pair.some((each) => each === operation);
  const write = tellingWriteAt(scope, index);
  if (write === undefined) return isOfPair ? tierOfStep(scope, race, index) : undefined;
  const isToTarget = graph.isAt(write.to, target) && write.ids.length > 0;
  if (isToTarget && write.ids.some(isOfRace)) return Tier.decisive;
  if (isOfPair && write.isRequest && write.ids.length > 0) return Tier.decisive;
  const isFetched = write.ids.some(isOfRace) && operations.requestOf(write) !== undefined;
  if (isOfPair && (write.isRequest || isToTarget || isFetched)) return Tier.message;
  if (isOfPair) return graph.isOnlyClient(write.to) ? Tier.far : Tier.near;
  // A poll belongs to no operation, but it may fetch their messages.
  const isEcho = graph.isOnlyClient(write.to) && !isToTarget;
  return operation === undefined && write.ids.some(isOfRace) && !isEcho ? Tier.message : undefined;
}

function isOfLaterCatchUp({ graph, endIndex }: Scope, { operations, pair, catchUp }: Race, index: number): boolean {
  if (catchUp === undefined || operations.at(index) !== catchUp) return false;
  const isLater = pair.every((operation) => operation.index < catchUp.index);
  return isLater && index < endIndex && graph.timeOf(index) <= graph.timeOf(catchUp.index) + followedUs;
}

function tierInCatchUp(scope: Scope, race: Race, index: number): Tier | undefined {
  if (index === race.catchUp?.index) return Tier.decisive;
  const write = tellingWriteAt(scope, index);
  if (write === undefined) return undefined;
  const isHistory = write.ids.length > 0 && requestAt(scope, race, index) !== undefined;
  return isHistory ? Tier.decisive : Tier.far;
}

function tellingWriteAt({ graph }: Scope, index: number): Transfer | undefined {
  const write = graph.writtenAt(index);
  if (write === undefined || joinedTextOf(graph, [write]) === '') return undefined;
  return write.ids.length === 0 && isHeartbeat(graph, write) ? undefined : write;
}

const diskTiers: Partial<Record<EntryOf<'disk'>['name'], Tier>> = {
  rename: Tier.near,
  sync: Tier.far,
};

/** The steps other than writes. Of the calls that end a lasting connection, only the first one of a server counts. */
function tierOfStep({ graph }: Scope, { holdIndex }: Race, index: number): Tier | undefined {
  const entry = graph.at(index);
  const hold = graph.at(holdIndex);
  if (entry.what === 'hold' || operationOf(entry)?.kind === 'disconnect') return Tier.message;
  // A database makes dozens of disk calls for one request.
  const isOfHeldDisk = hold.name === 'disk' && hold.node === entry.node;
  if (entry.what === 'disk' && isOfHeldDisk) return Tier.message;
  if (entry.what === 'disk' && entry.name === 'write')
    return graph.idsIn(entry.diskArguments[2]).length > 0 ? Tier.near : undefined;
  if (entry.what === 'disk') return diskTiers[entry.name];
  if (entry.what !== 'socket' || graph.isOnlyClient(entry.node)) return undefined;
  const connection = connectionsOf(graph).get(entry.detail.connection);
  const end = connection?.indices.find((each) => {
    const { node, name = '' } = graph.at(each);
    return node === entry.node && ['close', 'eof', 'error'].includes(name);
  });
  if (connection === undefined || end !== index || isRoutine(graph, connection)) return undefined;
  return hold.what === 'hold' && hold.detail.connection === entry.detail.connection ? Tier.message : Tier.near;
}
