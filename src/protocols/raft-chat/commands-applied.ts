/**
 * Checks that once faults have ended, the voters, the shard of each room and its deletion match the operators' last
 * commands.
 *
 * A command lives in the memory of the process that got it. A command is binding if that process still runs (even if it
 * is partitioned), or if the command's effect was seen. Any other command may take effect or not. A binding command
 * supersedes the earlier commands to the same process, and all commands whose effect was seen before it was given. The
 * final state must match a command that is not superseded.
 */

import { defined } from '../../base/assert.ts';
import type {
  LogSlot,
  NodeId,
  NodeInfo,
  Operation,
  Property,
  PropertyContext,
  PropertyFactory,
  RoomId,
  ViolationDetails,
} from '../../contract/index.ts';
import { replicasNumbered } from './state/configuration.ts';
import { shardOf } from './state/settings.ts';

/** The conditions of this property, by the name that a violation reports. */
const checks = {
  voters: 'after heal a shard has the voters that an operator asked for last',
  placement: 'after heal a room is in the shard that an operator asked for last',
  undeleted: 'after heal a room is deleted if an operator asked for that',
  'deleted-unasked': 'only the command delete deletes a room',
  'deleted-out-of-place': 'every replica deletes a room after its last message',
  'applied-behind-end': 'nothing is applied after the end of a deleted room',
};

interface Command {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly value: string;
  /** The earlier commands that it supersedes if it is binding. */
  readonly earlier: readonly Command[];
  /** Whether its effect was seen. */
  isDone: boolean;
  /** Whether a running process has to carry it out. */
  isInRunningProcess: boolean;
}

/** One value that commands write: a shard's voters, a room's shard, or whether a room is deleted. */
class Register {
  value: string;
  readonly commands: Command[] = [];

  constructor(value: string) {
    this.value = value;
  }

  add(node: NodeId, incarnation: number, value: string): Command {
    const earlier = this.commands.filter(
      (each) => each.isDone || (each.node === node && each.incarnation === incarnation),
    );
    const command = { node, incarnation, value, earlier, isDone: false, isInRunningProcess: true };
    this.commands.push(command);
    return command;
  }

  /** If several commands can explain a change, each of them may still be in progress. */
  observe(value: string): void {
    if (value === this.value) return;
    this.value = value;
    const [cause, other] = this.commands.filter((each) => !each.isDone && each.value === value);
    if (cause !== undefined && other === undefined) cause.isDone = true;
  }

  /** The commands that are not superseded, if the value matches none of them. Otherwise empty. */
  unmet(): readonly Command[] {
    const binding = this.commands.filter(({ isDone, isInRunningProcess }) => isDone || isInRunningProcess);
    const superseded = new Set(binding.flatMap(({ earlier }) => earlier));
    const last = this.commands.filter((each) => !superseded.has(each));
    return binding.length === 0 || last.some(({ value }) => value === this.value) ? [] : last;
  }
}

class CommandsApplied implements Property {
  readonly #context: PropertyContext;
  /** By shard. */
  readonly #replicas = new Map<number, NodeInfo[]>();
  readonly #voters = new Map<number, Register>();
  /** By shard, the slot of the newest log entry that was seen on the disks of a majority. */
  readonly #majorityHeads = new Map<number, LogSlot>();
  readonly #placements = new Map<RoomId, Register>();
  readonly #moveCounts = new Map<RoomId, number>();
  /** By room, the highest position that its current move has copied. */
  readonly #copiedPositions = new Map<RoomId, number>();
  /** By deleted room, its last position. */
  readonly #ends = new Map<RoomId, number>();
  readonly #deletions = new Map<RoomId, Register>();
  readonly #retired = new Set<NodeId>();
  /** By node, the commands of its running process. */
  readonly #commands = new Map<NodeId, Command[]>();
  readonly #wantedVoters = new Map<Command, readonly NodeId[]>();

  constructor(context: PropertyContext) {
    this.#context = context;
    for (const node of context.nodes) {
      if (node?.shard !== undefined) this.#replicas.getOrInsertComputed(node.shard, () => []).push(node);
    }
  }

  requested(node: NodeId, operation: Operation): void {
    if (operation.kind !== 'command') return;
    const { nodes, rooms, history } = this.#context;
    const { name, arguments: args } = operation;
    const { role, shard } = nodes[node] ?? {};
    if (name === 'voters' && shard !== undefined) this.#requestVoters(node, shard, `${args.replicas}`);
    if (role !== 'gateway') return;
    const room = `${args.room}`;
    // A command for a room that is not created yet may do nothing.
    const exists = history.lengthOf(room) > 0 || rooms.some((each) => each.name === room);
    if (name === 'move' && this.#replicas.has(Number(args.to))) {
      this.#add(this.#placementOf(room), node, `in shard ${Number(args.to)}`, exists);
    } else if (name === 'delete') {
      const deletion = this.#deletions.getOrInsertComputed(room, () => new Register('still there'));
      this.#add(deletion, node, 'deleted', exists);
    }
  }

  custom(node: NodeId, name: string, room: RoomId, value: number): void {
    if (name === 'copied') this.#copied(room, value);
    else if (name === 'arrived') this.#arrived(node, room, value);
    else if (name === 'deleted') this.#deleted(node, room, value);
  }

  applied(node: NodeId, room: RoomId, position: number): void {
    const end = this.#ends.get(room);
    if (end === undefined || position <= end) return;
    const description = `${this.#namesOf([node])} applied ${room}#${position}, but ${room} was deleted after #${end}`;
    this.#context.reportViolation('applied-behind-end', { description, nodes: [node], room, position });
  }

  crashed(node: NodeId): void {
    for (const command of this.#commands.get(node) ?? []) command.isInRunningProcess = false;
    this.#commands.delete(node);
  }

  retired(node: NodeId): void {
    this.#retired.add(node);
    this.crashed(node);
  }

  pending(): string | undefined {
    for (const [, { description }] of this.#unmet()) return description;
    return undefined;
  }

  onDeadline(): void {
    for (const [check, finding] of this.#unmet()) this.#context.reportViolation(check, finding);
  }

  /** A room is unavailable while it moves, message by message. */
  #copied(room: RoomId, position: number): void {
    if (position <= (this.#copiedPositions.get(room) ?? 0)) return;
    this.#copiedPositions.set(room, position);
    this.#context.progressed(room);
  }

  #arrived(node: NodeId, room: RoomId, moveCount: number): void {
    if (moveCount <= (this.#moveCounts.get(room) ?? 0)) return;
    this.#moveCounts.set(room, moveCount);
    this.#copiedPositions.delete(room);
    this.#placementOf(room).observe(`in shard ${this.#context.nodes[node]?.shard}`);
    this.#context.progressed(room);
  }

  #deleted(node: NodeId, room: RoomId, position: number): void {
    const { history, reportViolation, closeRoom } = this.#context;
    const deletion = this.#deletions.get(room);
    const end = this.#ends.get(room) ?? history.lengthOf(room);
    const action = `${this.#namesOf([node])} deleted ${room}`;
    const finding = { nodes: [node], room };
    if (deletion === undefined) {
      reportViolation('deleted-unasked', { ...finding, description: `${action}, but no operator asked for that` });
    } else if (position !== end) {
      reportViolation('deleted-out-of-place', {
        ...finding,
        description: `${action} after #${position}, but it ends at #${end}`,
      });
    } else if (!this.#ends.has(room)) {
      this.#ends.set(room, end);
      deletion.observe('deleted');
      closeRoom(room);
    }
  }

  *#unmet(): Iterable<readonly [keyof typeof checks, ViolationDetails]> {
    for (const shard of this.#voters.keys()) {
      const voters = this.#votersOf(shard);
      const unmet = voters.unmet();
      // A change waits for its new voters, so it never ends if one of them is gone for good.
      const isImpossible = unmet.some((each) => this.#wantedVoters.get(each)?.some((id) => this.#retired.has(id)));
      if (unmet.length > 0 && !isImpossible)
        yield ['voters', this.#finding(`the voters of shard ${shard} are`, voters)];
    }
    for (const [room, placement] of this.#placements) {
      if (this.#deletions.get(room)?.value === 'deleted' || placement.unmet().length === 0) continue;
      yield ['placement', { ...this.#finding(`${room} is`, placement), room }];
    }
    for (const [room, deletion] of this.#deletions) {
      if (deletion.unmet().length > 0) yield ['undeleted', { ...this.#finding(`${room} is`, deletion), room }];
    }
  }

  #finding(prefix: string, register: Register): ViolationDetails {
    const unmet = register.unmet();
    const wanted = unmet.map(({ node, value }) => `${value} (the last command to ${this.#namesOf([node])})`);
    return {
      description: `${prefix} ${register.value}, not ${wanted.join(' or ')}`,
      nodes: unmet.map(({ node }) => node),
    };
  }

  #add(register: Register, node: NodeId, value: string, canBind = true): Command {
    const command = register.add(node, this.#context.history.incarnationOf(node), value);
    command.isInRunningProcess = canBind && !this.#retired.has(node);
    this.#commands.getOrInsertComputed(node, () => []).push(command);
    return command;
  }

  #requestVoters(node: NodeId, shard: number, numbers: string): void {
    const wanted = replicasNumbered(
      this.#replicasOf(shard).map(({ id }) => id),
      numbers,
    );
    if (wanted.length > 0)
      this.#wantedVoters.set(this.#add(this.#votersOf(shard), node, this.#namesOf(wanted)), wanted);
  }

  #replicasOf(shard: number) {
    return defined(this.#replicas.get(shard), 'the shard');
  }

  #placementOf(room: RoomId): Register {
    return this.#placements.getOrInsertComputed(
      room,
      () => new Register(`in shard ${shardOf(room, this.#replicas.size)}`),
    );
  }

  /** Updates the register from the disks: it takes the voters of the newest log whose last entry is on a majority. */
  #votersOf(shard: number): Register {
    const replicas = this.#replicasOf(shard);
    const describe = (sets: readonly (readonly NodeId[])[] = []) =>
      sets.map((set) => this.#namesOf(set)).join(' jointly with ');
    const initial = () => new Register(describe(replicas[0]?.disk?.votersAt({ log: `s${shard}`, epoch: 0, index: 0 })));
    const register = this.#voters.getOrInsertComputed(shard, initial);
    for (const { disk } of replicas) {
      const head = disk?.head();
      const { epoch = 0, index = 0 } = this.#majorityHeads.get(shard) ?? {};
      if (disk === undefined || head === undefined || (head.epoch - epoch || head.index - index) <= 0) continue;
      const sets = disk.votersAt(head);
      const holds = (id: NodeId) => this.#context.nodes[id]?.disk?.holds(head);
      if (!sets.every((set) => set.filter(holds).length * 2 > set.length)) continue;
      this.#majorityHeads.set(shard, head);
      register.observe(describe(sets));
    }
    return register;
  }

  #namesOf(nodes: readonly NodeId[]): string {
    return nodes
      .toSorted((a, b) => a - b)
      .map((id) => this.#context.nodes[id]?.name)
      .join('+');
  }
}

export const commandsApplied: PropertyFactory = {
  name: 'commands-applied',
  summary: 'operators get what they asked for last: who votes, where a room lives, what is deleted',
  checks,
  livenessChecks: ['voters', 'placement', 'undeleted'],
  create: (context) => new CommandsApplied(context),
};
