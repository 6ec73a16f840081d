/** The deterministic simulator of nodes, network, disks and clocks. The `…Control` types inject faults. */
export type { ClockControl } from './control/clocks.ts';
export type { DiskControl } from './control/disks.ts';
export type { LinkControl } from './control/links.ts';
export type { NodeControl } from './control/nodes.ts';
export type { TabControl } from './control/tabs.ts';
export {
  type Diagnosis,
  type NodeOutput,
  noDiagnosis,
  type ProgramUsage,
  type RealUsage,
  type Remarks,
  type RootCause,
  rootCauses,
  type Symptom,
} from './diagnosis.ts';
export { type CheckpointOptions, type Checkpoints, type DivergenceWindow, findDivergence } from './digest/digest.ts';
export { blockBytes, crossesBlocks } from './disk/blocks.ts';
export { type DiskDamage, lostDataCounters, type UnsyncedLoss, unsyncedLosses } from './disk/context.ts';
export { fileNameRule, isFileName } from './disk/file-names.ts';
export type { DiskFaults } from './disk/operations.ts';
export type { FileTreeNode } from './disk/volume.ts';
export { FaultCounters, type RunObserver } from './engine/event-log.ts';
export { latencyDistribution } from './engine/latency.ts';
export {
  broadcastOf,
  type ClockChange,
  changeOf,
  deliveredId,
  diskArgumentsOf,
  type EffectKind,
  type EntryOf,
  type HeldStep,
  type HostCall,
  type Interruption,
  isFault,
  isObservation,
  isPacketEntry,
  type Links,
  type LostData,
  type Opening,
  operationOf,
  type PacketEntry,
  packetOf,
  type SocketCall,
  type SourceFinder,
  type SourceLine,
  type StepKind,
  sidesOf,
  stepKinds,
  type TraceEntry,
  type Tracer,
} from './engine/trace.ts';
export { eventKinds } from './events.ts';
export { type Holds, isStepSince, type ProgramStep } from './holds.ts';
export type { LinkFault } from './network/link-faults.ts';
export type { LinkModel, NetworkModel, RegionModel } from './network/packet-fate.ts';
export type { PacketWatcher } from './network/transport.ts';
export type { CrashPoint, DueFault } from './nodes/crash-points.ts';
export { type ExecEnd, type ExecRequest, type Machine, type MachineHost, OutOfResources } from './nodes/machine.ts';
export type { SimNode } from './nodes/node.ts';
export type { Box, PageControl, Screen, Sighting, WantedMessage } from './nodes/page.ts';
export type { ProgramFacts, ProgramStatus } from './nodes/program-status.ts';
export type { BusyTimeListener } from './nodes/service-queue.ts';
export type { ProgramNodeSpec, SimNodeSpec } from './nodes/spec.ts';
export { isPacketOfKind } from './nodes/spec.ts';
export { type StateTracer, unreadState } from './nodes/state-recorder.ts';
export { isPlaceholder, isStateRecord, omittedKey, placeholder } from './nodes/state-snapshot.ts';
export type { ModuleLoader } from './runtime/modules.ts';
export { runOutsideProcesses, runUserCode, type UserCodeResult, underOneWatchdog } from './runtime/user-code.ts';
export { describeFullMemory, MemoryLimit } from './sandbox/memory-limit.ts';
export { callSite, describeThrown } from './sandbox/stack-trace.ts';
export { retryOnSpuriousTimeout } from './sandbox/time-limit.ts';
export {
  type EndReason,
  type EventSampler,
  Simulator,
  type SimulatorOptions,
} from './simulator.ts';
export type {
  ClientSetup,
  Confinement,
  Declarations,
  FinalReader,
  InstanceOptions,
  NeededMachines,
  NewDevice,
  ReadBack,
  RunCost,
  SetupState,
  SparedVolume,
  SystemLayout,
  SystemUnderTest,
} from './system.ts';
export { type TabAction, type TabFault, tabActions } from './tab-faults.ts';
