/**
 * What a decision is about, as data. Its id, such as `send s1>s3 append #1 loss`, is made from these fields. The id
 * keys the randomness, so a change to its spelling changes every run. Nothing reads the fields back from an id.
 */
import type { NodeId } from '../../contract/index.ts';

export type Decision =
  | PacketDecision
  | DiskDecision
  | ProcessDecision
  | FaultDecision
  | WorkloadDecision
  | { readonly about: 'clock'; readonly node: string; readonly what: 'skew' | 'drift' }
  /** The delay after which the failure detector reports a crash to `node`. */
  | { readonly about: 'detection'; readonly node: string; readonly crashed: string }
  /** Picks the client that sends the probe of a room, or that reads the room back. */
  | { readonly about: 'read-back'; readonly room: string }
  /** Picks the nth replica of a shard that `heal: quorum` leaves broken. */
  | { readonly about: 'heal'; readonly shard: number; readonly nth: number };

/** A count from 1. With `*` the decision is a pattern, which stands for every count. */
export type Count = number | '*';

/** The nth packet of a kind on a link. A pattern has no `key`, and stands for every key. */
export interface PacketId {
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly key?: string | undefined;
  readonly nth: Count;
}

/** `copy 2` is the packet's duplicate, and `order` its place among the events of one microsecond. */
export const packetDecisionKinds = [
  'loss',
  'latency',
  'duplicate',
  'reorder',
  'copy 2 latency',
  'copy 2 reorder',
  'straggle',
  'corrupt',
  'copy 2 corrupt',
  'grey loss',
  'grey delay',
  'order',
  'copy 2 order',
] as const;

export interface PacketDecision extends PacketId {
  readonly about: 'packet';
  readonly what: (typeof packetDecisionKinds)[number];
}

/** The nth operation of a kind on similarly named files. `file` has `#` in place of numbers: `log-#`. */
export interface OperationId {
  readonly operation: string;
  readonly node: string;
  readonly file: string;
  readonly nth: Count;
}

/** `landed`: an operation in flight takes effect at a crash. `kept`, `torn` and `name kept` are about a power loss. */
export const diskDecisionKinds = ['latency', 'order', 'failure', 'lie', 'landed', 'kept', 'torn', 'name kept'] as const;

export interface DiskDecision extends OperationId {
  readonly about: 'disk';
  /** Among the sectors of a write. */
  readonly sector?: Count | undefined;
  readonly what: (typeof diskDecisionKinds)[number];
}

/**
 * A random number of a process, a choice of its kernel, the preemption of a thread, the order of a timer within its
 * microsecond, or the loss of a packet that was in flight when the process crashed.
 */
export interface ProcessDecision {
  readonly about: 'random' | 'kernel' | 'preemption' | 'timer' | 'in-flight';
  readonly node: string;
  readonly incarnation: number;
  /** For a preemption, the id of the thread. */
  readonly name: string;
  /** The TCP connection that the kernel decides about. */
  readonly connection?: string | undefined;
  readonly nth: Count;
}

/** A rule of the scenario. `copy` counts from 2 among rules with the same verb and target. */
export interface RuleId {
  readonly verb: string;
  readonly target: string;
  readonly copy?: number | undefined;
}

/** The nth fault of a rule. */
export interface FaultId extends RuleId {
  readonly nth: number;
}

export interface FaultDecision {
  readonly about: 'fault';
  readonly fault: FaultId;
  /** The name of a parameter, such as `happens`, `target` or `lasts`. */
  readonly what: string;
  /** One of the choices that make up a target, such as its `shard`. */
  readonly part?: string | undefined;
}

/** A parameter of the nth generated operation of a kind, such as its `room`. */
export interface WorkloadDecision {
  readonly about: 'workload';
  readonly operation: string;
  readonly nth: Count;
  readonly what: string;
}

export type NodeNameLookup = (node: NodeId) => string;

export function packetDecision({ from, to, kind, key, nth }: PacketId, what: PacketDecision['what']): PacketDecision {
  return { about: 'packet', from, to, kind, key, nth, what };
}

export function diskDecision(
  { operation, node, file, nth }: OperationId,
  what: DiskDecision['what'],
  sector?: Count,
): DiskDecision {
  return { about: 'disk', operation, node, file, nth, sector, what };
}

export function idOf(decision: Decision): string {
  switch (decision.about) {
    case 'packet':
      return `${packetName(decision)} ${decision.what}`;
    case 'disk': {
      const { operation, node, file, nth, sector, what } = decision;
      return `${operation} ${node} ${file} #${nth} ${sector === undefined ? what : `sector ${sector} ${what}`}`;
    }
    case 'random':
    case 'kernel':
    case 'preemption':
    case 'in-flight':
    case 'timer': {
      const { about, node, incarnation, name, connection, nth } = decision;
      const id = `${about} ${node}/${incarnation} ${withOptional(name, connection)} #${nth}`;
      return about === 'timer' ? `${id} order` : id;
    }
    case 'fault':
      return `fault ${faultName(decision.fault)} ${withOptional(decision.what, decision.part)}`;
    case 'workload':
      return `${decision.operation} #${decision.nth} ${decision.what}`;
    case 'clock':
      return `clock ${decision.node} ${decision.what}`;
    case 'detection':
      return `${decision.node} detects ${decision.crashed} delay`;
    case 'read-back':
      return `${decision.about} ${decision.room} member`;
    case 'heal':
      return `heal quorum of ${decision.shard} without${decision.nth === 1 ? '' : ` ${decision.nth}`}`;
  }
}

/** `send s1>s3 append 3/17 #1`, or `send s1>s3 append *`. */
export function packetName({ from, to, kind, key, nth }: PacketId): string {
  return nth === '*' ? `send ${from}>${to} ${kind} *` : `send ${from}>${to} ${withOptional(kind, key)} #${nth}`;
}

/** `crash-leader`, or `crash-leader/2`. */
export function ruleName({ verb, target, copy }: RuleId): string {
  return copy === undefined ? `${verb}-${target}` : `${verb}-${target}/${copy}`;
}

/** `crash-leader #3`. */
export function faultName(fault: FaultId): string {
  return `${ruleName(fault)} #${fault.nth}`;
}

function withOptional(word: string, next: string | undefined): string {
  return next === undefined ? word : `${word} ${next}`;
}

export function isPattern(decision: Decision): boolean {
  return 'nth' in decision && decision.nth === '*';
}

export function isOfFault(decision: Decision): decision is FaultDecision {
  return decision.about === 'fault';
}

/** The pattern that stands for this decision and all like it. A decision without a count stands for itself. */
export function patternOf(decision: Decision): Decision {
  switch (decision.about) {
    case 'packet':
      return packetDecision({ from: decision.from, to: decision.to, kind: decision.kind, nth: '*' }, decision.what);
    case 'disk':
      return { ...decision, nth: '*', sector: decision.sector === undefined ? undefined : '*' };
    case 'random':
    case 'kernel':
    case 'preemption':
    case 'in-flight':
    case 'timer':
    case 'workload':
      return { ...decision, nth: '*' };
    default:
      return decision;
  }
}

/** Equal for decisions that differ only in their counts: of packets and calls, of restarts, and of connections. */
export function seriesOf(decision: Decision): string {
  const pattern = patternOf(decision);
  const isDraw = pattern.about === 'random' || pattern.about === 'kernel' || pattern.about === 'preemption';
  return idOf(isDraw ? { ...pattern, incarnation: 0, connection: undefined } : pattern);
}
