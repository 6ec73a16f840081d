/** The entries of a trace. `what` is the kind of an entry, and decides the types of its `name` and its `detail`. */
import type { Secrets } from '../../base/secrets.ts';
import type { ErrorOrigin } from '../../contract/finding-key.ts';
import {
  type AnyPacket,
  type ChangeOperation,
  type ContractViolation,
  type Disk,
  type DiskError,
  isChangeOperation,
  type MessageId,
  type NodeId,
  type ObservationName,
  type Observer,
  type Operation,
} from '../../contract/index.ts';
import { eventKinds } from '../events.ts';
import { faultBegunBy, type TabAction } from '../tab-faults.ts';

export type TraceEntry = Happening & {
  /** The number of the event, from 1. */
  readonly event: number;
  /** The number of the event in which the packet was sent or the timer was set; 0 for events that no process caused. */
  readonly cause: number;
  readonly atUs: number;
  /** 0 for events of no single node. */
  readonly node: NodeId;
  /** The other end of a packet; 0 if there is none. */
  readonly other: NodeId;
  /** The line of the project's code that caused the entry. Only the run that describes a finding records it. */
  readonly source?: SourceLine | undefined;
};

export interface SourceLine {
  /** Relative to the working directory, with forward slashes. */
  readonly file: string;
  /** From 1. */
  readonly line: number;
}

/** The calls of a process that may have a source line. A `report` is an observation, such as a delivery. */
export type HostCall = 'send' | 'report' | 'socket' | 'disk';

/** Finds the lines of the project's code in one execution. */
export interface SourceFinder {
  /** The line that is making the current call. Undefined if it is in doubt. */
  lineOfCall(call: HostCall): SourceLine | undefined;
  /** The text of a file that `lineOfCall` has named. */
  textOf(file: string): string | undefined;
}

export type Happening =
  | Unnamed<PacketEventKind, AnyPacket>
  | Named<'lost', LossReason | 'down' | 'sender-down' | 'undecodable', AnyPacket>
  | (Named<'lost', 'unsent', AnyPacket> & OfEarlierCall)
  | (Unnamed<'departure'> & OfEarlierCall)
  | Unnamed<'operation', Operation>
  | Observation
  | Output
  | Unnamed<'state', unknown>
  | DiskCompleted
  | SocketCall
  | Unnamed<'data-loss', LostData>
  | Named<'disk-damage', 'lying-sync'>
  | Named<'timer' | 'signal', string>
  | Unnamed<'detection', { readonly crashed: NodeId }>
  | ProcessEnd
  | Unnamed<'boot' | 'pause' | 'resume' | 'retire' | 'upgrade' | 'heal'>
  | ExitReason
  | Unnamed<'child-crash', { readonly binary: string; readonly signal: string }>
  | Unnamed<'preemption', string>
  | Named<'hold', StepKind, HeldStep>
  | Named<'degrade', Slowdown, { readonly costUs: number }>
  | Named<'slowdown-end', Slowdown>
  | Named<'tab', TabAction>
  | Unnamed<'fail-handler', boolean>
  | Unnamed<'handler-error', MessageId>
  | Unnamed<'cut' | 'clog' | 'grey' | 'link-restored', Links>
  | Unnamed<'reset', OnConnection & { readonly peer: NodeId }>
  | Named<'disk-fault', DiskEvent, string | undefined>
  | Unnamed<'clock', ClockChange>
  | Unnamed<'violation', ContractViolation>;

type Unnamed<What, Detail = never> = What extends string
  ? { readonly what: What; readonly name?: undefined } & WithDetail<Detail>
  : never;

type Named<What, Name, Detail = never> = What extends string
  ? { readonly what: What; readonly name: Name } & WithDetail<Detail>
  : never;

type WithDetail<Detail> = [Detail] extends [never] ? { readonly detail?: undefined } : { readonly detail: Detail };

interface OfEarlierCall {
  /** The line that has sent the packet, in an earlier event. */
  readonly source?: SourceLine | undefined;
}

type ProcessEnd = { readonly interruption?: Interruption | undefined } & (
  | Named<'crash', ProcessEnding | undefined>
  | Named<'power-loss', 'ext4' | 'posix'>
  | Unnamed<'wipe'>
);

/** What a program can wait for. `holds.ts` describes each. */
export const stepKinds = ['connection', 'disk', 'thread', 'lock', 'thread-pool', 'timer', 'turn'] as const;

export type StepKind = (typeof stepKinds)[number];

export interface HeldStep {
  readonly forUs: number;
  /** For a `connection`: the sender of the held direction. */
  readonly from?: NodeId;
  readonly connection?: string;
}

export type EffectKind = 'send' | 'disk call';

/** The place of a crash inside a handler. */
export interface Interruption {
  /** The sends of the handler that have happened. */
  readonly sendCount: number;
  /** The first effect that has not happened. */
  readonly before: EffectKind;
}

export type PacketEventKind = 'send' | 'receive' | 'corrupt' | 'duplicate' | 'straggler';

export type LossReason = 'drop' | 'cut' | 'grey-drop' | 'tail-drop';

/** Only valid observations are traced. An invalid one is a `violation`. */
export type Observation = {
  readonly [Name in ObservationName]: Named<'observe', Name, Readonly<Parameters<Observer[Name]>>>;
}[ObservationName];

/**
 * The output of the command `name`. Without a name, the last output of a process: its uncaught error, or the line that
 * it had not finished when it was killed.
 */
type Output = Named<'output', string | undefined, string>;

/** `create` makes a file without writing to it. Only the file system of programs uses it. */
export type DiskOperationKind = keyof Disk | 'create';

export type DiskArgument = string | number | Uint8Array;

interface DiskCompleted {
  readonly what: 'disk';
  readonly name: DiskOperationKind;
  /** Why the operation failed; undefined on success. */
  readonly detail: DiskError['code'] | undefined;
  /** The file, and then the new name of a rename, the new size of a truncation, or the offset and the bytes of a write. */
  readonly diskArguments: readonly DiskArgument[];
  /** The line that issued the operation, in an earlier event. */
  readonly source?: SourceLine | undefined;
}

/**
 * A call of a program on a TCP connection to the machine `other`. `eof` and `error` are results of a read or a write.
 * `connect` is the end of the handshake, on the side that began it.
 */
export type SocketCall =
  | Named<'socket', 'connect' | 'close' | 'eof', OnConnection>
  | (Named<'socket', 'write', OnConnection & { readonly bytes: Uint8Array }> & AfterGap)
  | Named<'socket', 'read', SocketRead>
  | Named<'socket', 'error', OnConnection & { readonly errno: string }>;

/** The first writes on a connection, which decide its protocol. They are not masked, and are never shown. */
export type Opening = readonly { readonly isOwn: boolean; readonly bytes: Uint8Array }[];

interface AfterGap {
  /** Set if the trace lacks the previous write on this connection. */
  readonly opening?: Opening;
}

interface OnConnection {
  readonly connection: string;
}

interface SocketRead extends OnConnection {
  readonly length: number;
  /** In a trace that lacks the start of the run: so many of the bytes belong to writes that it lacks. */
  readonly untracedLength?: number;
}

interface ExitReason {
  readonly what: 'exit-reason';
  readonly name?: undefined;
  readonly detail: string;
  /** The innermost frame of the program's error: `server.py:3, in parse`. */
  readonly frame?: string | undefined;
  /** Undefined if the exit code is 0. */
  readonly origin?: ErrorOrigin | undefined;
}

/** The changes of one file that a power loss has undone. */
export interface LostData {
  readonly file: string;
  /** The name is gone, or refers to an older file again: its directory was not synced. */
  readonly isNameLost: boolean;
  /** Set later in the run, once a process of the node opens the file for reading, looks it up, or lists its folder of data. */
  isLookedFor?: true;
  /** The parts that differ, as a process would read them. `after` may be shorter. */
  readonly ranges: readonly { readonly offset: number; readonly before: Uint8Array; readonly after: Uint8Array }[];
}

/** Why a process ends, other than by an injected crash. Only that of a protocol ends by the `upgrade` itself. */
export type ProcessEnding = 'exit' | 'SIGKILL' | 'upgrade';

export type Slowdown = 'slow' | 'stop-reading' | 'slow-handler';

export interface Links {
  /** Pairs the start of a fault with its end, because the same links may have several faults at once. */
  readonly id: number;
  readonly from: readonly NodeId[];
  readonly to: readonly NodeId[];
  /** The only kind of packet that the fault affects. */
  readonly packets?: string;
  /** Set for a grey link that also loses packets. */
  readonly isLossy?: true;
  /** Set for the clog that stands for a partition on reliable links. */
  readonly isPartition?: true;
}

/** The `detail` of `rot` is the file. */
export type DiskEvent = 'stall' | 'stall-end' | 'full' | 'full-end' | 'fail-next' | 'rot';

export type ClockName = 'wall' | 'monotonic';

export type ClockChange =
  | { readonly what: 'step'; readonly byUs: number }
  | { readonly what: 'freeze' | 'unfreeze'; readonly clock: ClockName };

export type EntryOf<What extends Happening['what']> = Extract<TraceEntry, { readonly what: What }>;

/** Receives every trace entry of a run, in order. A normal run has no tracer. */
export interface Tracer {
  /** Soon after this event it gets no more entries, so that the rest of a long run has its full speed. */
  readonly lastEvent?: number | undefined;
  /** The entries are not masked. A tracer that shows them applies these secrets, after the end of the run. */
  readonly onSecrets?: ((secrets: Secrets | undefined) => void) | undefined;
  record(entry: TraceEntry): void;
}

export type PacketEntry = EntryOf<PacketEventKind | 'lost'>;

const packetKinds: ReadonlySet<Happening['what']> = new Set([
  'send',
  'receive',
  'corrupt',
  'duplicate',
  'straggler',
  'lost',
]);

export function isPacketEntry(entry: TraceEntry): entry is PacketEntry {
  return packetKinds.has(entry.what);
}

export function packetOf(entry: TraceEntry): AnyPacket | undefined {
  return isPacketEntry(entry) ? entry.detail : undefined;
}

/** Empty for an entry that is no disk operation. */
export function diskArgumentsOf(entry: TraceEntry): readonly DiskArgument[] {
  return entry.what === 'disk' ? entry.diskArguments : [];
}

export function operationOf({ what, detail }: TraceEntry): Operation | undefined {
  return what === 'operation' ? detail : undefined;
}

export function broadcastOf(entry: TraceEntry) {
  const operation = operationOf(entry);
  return operation?.kind === 'broadcast' ? operation : undefined;
}

export function changeOf(entry: TraceEntry): ChangeOperation | undefined {
  const operation = operationOf(entry);
  return operation !== undefined && isChangeOperation(operation) ? operation : undefined;
}

export function deliveredId({ what, name, detail }: TraceEntry): MessageId | undefined {
  return what === 'observe' && name === 'delivered' ? detail[2].id : undefined;
}

export function isObservation<Name extends ObservationName>(
  entry: TraceEntry,
  name: Name,
): entry is Extract<EntryOf<'observe'>, { readonly name: Name }> {
  return entry.what === 'observe' && entry.name === name;
}

export function isFault({ what, name, detail }: TraceEntry): boolean {
  // `down`: the packet is lost only because its receiver is down. `undecodable`: or runs another version.
  if (what === 'lost') return name !== 'down' && name !== 'undecodable';
  // `fail-next`: the fault is the operation that fails later, if one does.
  if (what === 'disk-fault') return name !== 'stall-end' && name !== 'full-end' && name !== 'fail-next';
  if (what === 'disk') return detail === 'io' || detail === 'full';
  if (what === 'clock') return detail.what !== 'unfreeze';
  if (what === 'tab') return faultBegunBy(name) !== undefined;
  if (what === 'operation') return detail.kind === 'command' || (detail.kind === 'disconnect' && !detail.isVoluntary);
  return eventKinds[what].fault !== undefined;
}

/** The two ends of the links, or the one node. */
export function sidesOf({ what, node, detail }: TraceEntry): readonly (readonly NodeId[])[] {
  const isOfLinks = what === 'cut' || what === 'clog' || what === 'grey' || what === 'link-restored';
  return isOfLinks ? [detail.from, detail.to] : [[node]];
}
