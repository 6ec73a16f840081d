/** Finds out which replicas had a message on disk when it was lost. Needs the disk readers of the protocol. */
import type { DiskReader, MessageId, NodeId, RoomId, Violation } from '../contract/index.ts';
import { type LiveRun, nodeNamerOf, nodesOf, type RunDetails, type RunNode, runUnjudged } from '../run/index.ts';
import type { RunOptions } from '../run/options.ts';
import type { CopiesBeforeLoss, ReplicaCopy } from '../run/result.ts';
import { eventKinds, type SimNode, type TraceEntry } from '../simulator/index.ts';
import { describeEvent } from './trace/describe.ts';
import { mentions } from './trace/mentions.ts';

/** The message that a violation is about. */
interface ViolatedMessage {
  readonly messageId: MessageId;
  readonly room: RoomId | undefined;
  readonly position: number | undefined;
}

/** An event, and which nodes had the message in memory just before it. */
interface DecisiveEvent {
  readonly event: number;
  readonly atUs: number;
  /** Simultaneous crashes, power losses or disk wipes, in order; empty if the event is the violating one. */
  readonly crashes: readonly TraceEntry[];
  readonly holders: ReadonlySet<NodeId>;
}

/**
 * Where the message of a violation was, on disk and in memory, just before the decisive event. That is the last crash,
 * power loss or disk wipe of a replica that held the message or should have held it. Without one, it is the violating
 * event.
 *
 * Memory is inferred from packets and reports since the last boot. Data that a process reads from its disk without a
 * report is not seen.
 *
 * Executes the run once more. `entries` are its trace up to the violation. Null if the violation is about no message,
 * or no disk matters.
 */
export function copiesBeforeLossOf(
  options: RunOptions,
  violation: Violation,
  entries: readonly TraceEntry[],
  details: RunDetails,
): CopiesBeforeLoss | null {
  const message = messageOfViolation(violation, entries);
  if (message === undefined) return null;
  const replicas = nodesOf(details).filter(({ role }) => role === 'replica');
  const decisive = decisiveEventOf(message, violation, entries, replicas);
  let live: LiveRun | undefined;
  let found: readonly ReplicaCopy[] | undefined;
  const record = ({ event }: TraceEntry) => {
    if (event !== decisive.event || found !== undefined || live === undefined) return;
    const { simulator, diskReaders } = live;
    const crashedNodes = new Set(decisive.crashes.map(({ node }) => node));
    found = replicasConcerned(replicas, decisive.holders, crashedNodes).flatMap(({ id }) =>
      copyOn(message, simulator.node(id), diskReaders[id], decisive.holders.has(id)),
    );
    simulator.stop();
  };
  const onStart = (started: LiveRun) => {
    live = started;
  };
  runUnjudged({ ...options, keepGoing: false }, { tracer: { record }, onStart });
  if (found === undefined || found.length === 0) return null;
  const nameOf = nodeNamerOf(details);
  return {
    atUs: decisive.atUs,
    event: decisive.event,
    messageId: message.messageId,
    faults: decisive.crashes.map((entry) => describeEvent(entry, nameOf)),
    affectedNodes: decisive.crashes.map(({ node }) => nameOf(node)),
    replicas: found,
  };
}

/**
 * The first message reported at the violated position, because later reports must agree with it. Otherwise the message
 * that the violation names.
 */
function messageOfViolation(
  { room, position, messageId }: Violation,
  entries: readonly TraceEntry[],
): ViolatedMessage | undefined {
  const details = entries.flatMap(({ what, name, detail }) =>
    what === 'observe' && (name === 'applied' || name === 'delivered') ? [detail] : [],
  );
  const first = details.find(([where, reportedPosition]) => where === room && reportedPosition === position);
  const known = first?.[2].id ?? messageId;
  if (known === undefined) return undefined;
  const positioned = first ?? details.find(([, , message]) => message.id === known);
  return { messageId: known, room: positioned?.[0] ?? room, position: positioned?.[1] };
}

function decisiveEventOf(
  message: ViolatedMessage,
  violation: Violation,
  entries: readonly TraceEntry[],
  replicas: readonly RunNode[],
): DecisiveEvent {
  const shards = new Map(replicas.map(({ id, shard }) => [id, shard]));
  const holders = new Set<NodeId>();
  const affectedShards = new Set<number | undefined>();
  let latest: { readonly crashes: TraceEntry[]; readonly holders: ReadonlySet<NodeId> } | undefined;
  for (const entry of entries) {
    const { node, what, event, atUs } = entry;
    if (event >= violation.event) break;
    if (!shards.has(node)) continue;
    if (eventKinds[what].endsProcess) {
      const first = latest?.crashes[0];
      const isSimultaneous = first?.atUs === atUs && first.what === what;
      if (isSimultaneous) latest?.crashes.push(entry);
      else if (affectedShards.has(shards.get(node))) latest = { crashes: [entry], holders: new Set(holders) };
      holders.delete(node);
    } else if (what === 'boot') {
      holders.delete(node);
    } else if (!holders.has(node) && showsMessage(entry, message)) {
      holders.add(node);
      affectedShards.add(shards.get(node));
    }
  }
  const [firstCrash] = latest?.crashes ?? [];
  if (latest === undefined || firstCrash === undefined) {
    return { event: violation.event, atUs: violation.atUs, crashes: [], holders };
  }
  return { event: firstCrash.event, atUs: firstCrash.atUs, ...latest };
}

/** Whether the node of this entry has the message from now on. */
function showsMessage({ what, name, detail }: TraceEntry, { messageId, room, position }: ViolatedMessage): boolean {
  if (what === 'receive' || what === 'operation') return mentions(detail, messageId);
  if (what !== 'observe') return false;
  if (name === 'restored') return detail[0] === room && position !== undefined && detail[1] >= position;
  return name === 'applied' && mentions(detail, messageId);
}

/** The replicas of all shards in which a node had the message or had a fault; all replicas if there are none. */
function replicasConcerned(
  replicas: readonly RunNode[],
  holders: ReadonlySet<NodeId>,
  crashedNodes: ReadonlySet<NodeId>,
): readonly RunNode[] {
  const affectedReplicas = replicas.filter(({ id }) => holders.has(id) || crashedNodes.has(id));
  const shards = new Set(affectedReplicas.map(({ shard }) => shard));
  return shards.size === 0 ? replicas : replicas.filter(({ shard }) => shards.has(shard));
}

/** Empty for a replica without a disk reader. */
function copyOn(
  { messageId, room }: ViolatedMessage,
  { name, state, retired, disk }: SimNode,
  reader: DiskReader | undefined,
  isHolder: boolean,
): readonly ReplicaCopy[] {
  const { files, inFlight } = disk.unsyncedChanges();
  if (reader === undefined || room === undefined) return [];
  // The disk of a retired node does not count. A disk wipe retires its node too.
  const onDisk = !retired && reader.slotOf(room, messageId) !== undefined;
  return [{ node: name, onDisk, inMemory: isHolder && state !== 'down', unsynced: files, pendingOperations: inFlight }];
}
