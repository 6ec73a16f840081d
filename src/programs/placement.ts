/**
 * Places the servers and clients of a run on nodes. Each instance of a program is a machine. A client program with `users`
 * has more clients than instances: the further ones run in the processes of the instances, in turn.
 */
import { itemAt } from '../base/lists.ts';
import type { Guarantees, NodeId, RoomId, RoomSpec } from '../contract/index.ts';
import { clientNumber } from '../scenario/index.ts';
import { newDeviceOf } from '../scenario/programs.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import type { NeededMachines } from '../simulator/index.ts';
import type { ClientAssignment } from './machine/user-messages.ts';

export interface Placed<Program extends ProgramPlan> {
  readonly id: NodeId;
  readonly name: string;
  readonly program: Program;
  readonly isFinalReader: boolean;
  /** Set for a final reader that is a new device of a user: the other devices of that user. */
  readonly devices?: readonly NodeId[];
  /** Set for a user in the process of an instance. */
  readonly runsOn?: NodeId | undefined;
  /** Set for a client. */
  readonly assignment?: ClientAssignment | undefined;
}

export interface PlacementOptions {
  /** How many clients take part. */
  readonly clients: number;
  readonly rooms: readonly RoomSpec[];
  readonly to: Guarantees['to'];
  readonly needMachines?: NeededMachines | undefined;
}

/** In the order of their ids: the servers, the clients, the final readers of each client program, and the new devices. */
export function place<Program extends ProgramPlan>(
  programs: readonly Program[],
  options: PlacementOptions,
): readonly Placed<Program>[] {
  const servers = programs
    .filter(({ role }) => role === 'server')
    .flatMap((program) => program.nodes.map((name) => ({ name, program, isFinalReader: false })));
  const clients = placeClients(programs, options, servers.length);
  // A final reader reads every room.
  const rooms = options.rooms.map(({ name }) => name);
  const finalReaders = [...new Set(clients.map(({ program }) => program))].flatMap((program) =>
    program.finalReaders.map((name) => {
      const assignment = { name, device: name, rooms, durable: options.to === 'subscribed', shared: false };
      return { name, program, isFinalReader: true, assignment: { ...assignment, isFinalReader: true as const } };
    }),
  );
  const nodes = [...servers, ...clients, ...finalReaders].map((node, index) => ({ ...node, id: index + 1 }));
  const newDevices = newDevicesOf<Program>(nodes).map((node, index) => ({ ...node, id: nodes.length + index + 1 }));
  return [...nodes, ...newDevices];
}

function newDevicesOf<Program extends ProgramPlan>(
  nodes: readonly Placed<Program>[],
): readonly Omit<Placed<Program>, 'id'>[] {
  return nodes.flatMap(({ name: user, program, assignment }) => {
    const name = newDeviceOf(user);
    if (assignment === undefined || !program.newDevices.includes(name)) return [];
    const devices = nodes.filter((node) => node.assignment?.name === user).map(({ id }) => id);
    return { name, program, isFinalReader: true, devices, assignment: { ...assignment, device: name, shared: false } };
  });
}

function placeClients<Program extends ProgramPlan>(
  programs: readonly Program[],
  { clients: count, rooms, to, needMachines }: PlacementOptions,
  serverCount: number,
): readonly Omit<Placed<Program>, 'id'>[] {
  const roomsByNumber = Array.from({ length: count + 1 }, (): RoomId[] => []);
  for (const { name, members } of rooms) for (const member of members) roomsByNumber[member]?.push(name);
  const ofGuarantees = { durable: to === 'subscribed', ...(to === 'one' && { isQueue: true }) };
  const clients: Omit<Placed<Program>, 'id'>[] = Array.from({ length: count });
  for (const program of programs) {
    const { nodes, devices = 1 } = program;
    const shared = program.clients.length > nodes.length;
    /** By instance, the machine of its further users. If the instance runs alone, the first of them takes its place. */
    const hosts = nodes.map((name) =>
      needMachines?.get(name) === 'alone' ? undefined : serverCount + clientNumber(name, programs),
    );
    for (const [index, device] of program.clients.entries()) {
      const number = clientNumber(device, programs);
      if (number > count) break;
      const name = itemAt(program.clients, index - (index % devices));
      const assignment = { name, device, rooms: itemAt(roomsByNumber, number), shared, ...ofGuarantees };
      const isMachine = index < nodes.length || needMachines?.has(device) === true;
      const runsOn = isMachine ? undefined : hosts[index % nodes.length];
      if (!isMachine) hosts[index % nodes.length] ??= serverCount + number;
      clients[number - 1] = { name: device, program, isFinalReader: false, runsOn, assignment };
    }
  }
  return clients;
}
