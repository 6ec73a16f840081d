/**
 * In a process with several users, the trace has all traffic at the machine, and each report at its user. This file
 * moves each connection to its user, so that the rules can treat a user like any client.
 *
 * A connection belongs to the user who reports something when the process has read only that connection. Any other,
 * such as one of a pool, stays with the process. So do the faults of the machine. The process gets the machine's id with
 * a minus sign, because the id itself also stands for the machine's first user.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import type { EntryOf, TraceEntry } from '../../simulator/index.ts';

/** The machine whose process runs this user and others. Undefined for any other node. */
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
    for (const connection of current.connections) getOrCreate(users, connection, () => new Set()).add(entry.node);
  }
  return users;
}
