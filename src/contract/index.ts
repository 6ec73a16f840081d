/**
 * `tutti/contract`: the interface between tutti and a protocol. `Boot` starts a process, which uses a `Host` for its packets
 * and files, and reports events to the checker through an `Observer`. A `Property` checks one guarantee, and reports a
 * `Violation` when a run breaks it.
 */
export {
  type CallbackDisk,
  type Disk,
  type DiskCallback,
  type DiskError,
  type DiskReader,
  type DurableMessage,
  type PromiseDisk,
  withPromises,
} from './disk.ts';
export { type DurableLog, type LogHost, openLog } from './durable-log.ts';
export type { ErrorOrigin, FindingKey } from './finding-key.ts';
export {
  allowsMissedMessages,
  completeGuarantees,
  type FindingKind,
  findContradiction,
  findingKinds,
  type Guarantees,
  guaranteeValues,
  isAtomicBroadcast,
  type OrderClaim,
  type StatedGuarantees,
} from './guarantees.ts';
export type { Model } from './model.ts';
export {
  type ArgumentKind,
  type ListChange,
  type ListEntry,
  type ObservationName,
  type ObservationSpec,
  type Observer,
  type Outcome,
  observationNames,
  observations,
} from './observer.ts';
export {
  defineProtocol,
  type Peer,
  type PeerHost,
  type PeerMutant,
  type PeerProtocol,
  type PeerTier,
  type TierHost,
  type TierServer,
} from './peers.ts';
export type { AnyPacket, Boot, Codec, Host, Process } from './process.ts';
export type {
  ContentDifference,
  ContractViolation,
  Deadlines,
  EnvironmentEvents,
  History,
  LinkOutage,
  NodeInfo,
  Observations,
  PercentileDeadline,
  Property,
  PropertyContext,
  PropertyFactory,
  Violation,
  ViolationDetails,
} from './property.ts';
export {
  type ClientRights,
  type CommandArgument,
  type CommandSpec,
  commandArgumentKinds,
  commandName,
  InvalidTopologyError,
  type Mutant,
  type NodeSpec,
  type Protocol,
  type Setting,
  type Tier,
  type Topology,
} from './protocol.ts';
export { type StableStorage, withStableStorage } from './stable-storage.ts';
export { whenStarted } from './startup.ts';
export {
  type ChangeKind,
  type ChangeOperation,
  changeKinds,
  isChangeOperation,
  isPosition,
  isPositionOrZero,
  type LogSlot,
  type Message,
  type MessageId,
  makeMessage,
  type NodeId,
  type Operation,
  type OperationKind,
  type Role,
  type RoomId,
  type RoomSpec,
  roles,
} from './values.ts';
