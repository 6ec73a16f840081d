/**
 * When one process runs several virtual users, the trace attributes all traffic to the machine, but each delivery or
 * outcome to a user. This file reassigns each connection to its user, so that explanations can treat a user like any
 * other client.
 *
 * A connection belongs to a user if that user reports something during an event in which the process read only that
 * connection, and no other user ever does. Other connections, such as pooled ones, stay with the process, and so do the
 * machine's faults. The process gets the negated machine id, because the machine id itself also identifies the
 * machine's first user.
 */
import type { NodeId } from '../../contract/index.ts';
import type { EntryOf, TraceEntry } from '../../simulator/index.ts';

/** Returns the machine whose process runs this virtual user together with others, or undefined for any other node. */
export type SharedMachineOf = (node: NodeId) => NodeId | undefined;

export function processOf(machine: NodeId): NodeId {
  return -machine;
}

export function attributeToUsers(entries: readonly TraceEntry[], machineOf: SharedMachineOf): readonly TraceEntry[] {
  const users = usersOfConnections(entries, machineOf);
  return entries.map((entry) => {
    const [user, another] = entry.what === 'socket' ? (users.get(entry.detail.connection) ?? []) : [];
    const actorOf = (node: NodeId) => {
      if (machineOf(node) !== node || isOfUser(entry)) return node;
      return user !== undefined && another === undefined && machineOf(user) === node ? user : processOf(node);
    };
    if (hasLinks(entry))
      return {
        ...entry,
        detail: { ...entry.detail, from: entry.detail.from.map(actorOf), to: entry.detail.to.map(actorOf) },
      };
    const node = actorOf(entry.node);
    const other = actorOf(entry.other);
    return node === entry.node && other === entry.other ? entry : { ...entry, node, other };
  });
}

function hasLinks(entry: TraceEntry): entry is EntryOf<'cut' | 'clog' | 'grey' | 'link-restored'> {
  return ['cut', 'clog', 'grey', 'link-restored'].includes(entry.what);
}

function isOfUser(entry: TraceEntry): boolean {
  if (entry.what === 'operation') return entry.detail.kind !== 'disconnect' || entry.detail.isSilent !== true;
  return entry.what === 'observe' && entry.name !== 'printed' && entry.name !== 'sometimes';
}

function usersOfConnections(entries: readonly TraceEntry[], machineOf: SharedMachineOf) {
  const users = new Map<string, Set<NodeId>>();
  let current = { event: 0, connections: new Set<string>() };
  for (const entry of entries) {
    if (machineOf(entry.node) === undefined) continue;
    if (entry.event !== current.event) current = { event: entry.event, connections: new Set() };
    if (entry.what === 'socket' && entry.name === 'read') current.connections.add(entry.detail.connection);
    if (entry.what !== 'observe' || !isOfUser(entry) || current.connections.size !== 1) continue;
    for (const connection of current.connections)
      users.getOrInsertComputed(connection, () => new Set()).add(entry.node);
  }
  return users;
}
