/** Builds the simulator of a run, and connects its disks to the checker. */

import type { NodeId } from '../contract/index.ts';
import { Simulator, type SourceFinder, type StateTracer, type Tracer } from '../simulator/index.ts';
import type { Statistics } from './counters/statistics.ts';
import type { RunOptions } from './options.ts';
import { type CheckerWithReaders, observationsOf } from './setup/create-checker.ts';
import { callUserCodeOrThrow, SetupError, UserCodeError } from './setup/layout.ts';
import type { RunSetup } from './setup/run-setup.ts';
import { diskOf, networkOf } from './setup/simulator-config.ts';

/** @throws SetupError if a disk reader hangs, throws or violates the contract on the initial files. */
export function createSimulator(
  options: RunOptions,
  parts: {
    readonly setup: RunSetup;
    readonly checking: CheckerWithReaders;
    readonly statistics: Statistics;
    readonly tracer: Tracer | undefined;
    readonly stateTracers: readonly StateTracer[];
    readonly sources: SourceFinder | undefined;
    readonly betweenEventBatches: () => void;
  },
): Simulator {
  const { setup, checking, statistics, tracer } = parts;
  const { system, scenario, layout } = setup;
  const { checker, diskReaders, damage } = checking;
  const { nextVersion } = layout;
  const onUpgrade = (node: NodeId) =>
    diskReaders[node]?.replace(() => nextVersion?.newDiskReader?.(node), simulator.node(node).disk.durable());
  const create = () =>
    new Simulator({
      layout: layout.nodes,
      standbyNodes: layout.finalReaders,
      enforcesHandlerLimit: system.enforcesHandlerLimit,
      initialFiles: layout.initialFiles,
      codec: system.codec,
      nextVersion: nextVersion && { layout: nextVersion.nodes, codec: system.nextVersion?.codec, onUpgrade },
      positions: system.positions,
      roleRemedy: system.advice.onClientReportOfServer,
      observes: observationsOf(system),
      sometimes: system.sometimes,
      hasDetector: scenario.model.detector === 'perfect',
      assumesDetector: [scenario.model.detector, system.model?.detector].includes('perfect'),
      decisions: setup.decisions,
      // An object would carry fields to another version that the bytes do not.
      encodesPackets: scenario.network.wire === 'encoded' || system.nextVersion?.codec !== undefined,
      network: networkOf(scenario, setup.nodesByRegion),
      disk: diskOf(scenario),
      clocks: scenario.clocks,
      startDateUs: scenario.startDateUs,
      limits: scenario.limits,
      cutOffEvent: options.cutOffEvent,
      observer: checker,
      durableChangeListener: {
        changed(node, file, from, to, bytes) {
          statistics.handledBytes += bytes.length;
          diskReaders[node]?.changed(file, from, to, bytes);
          checker.storedFirst?.fileChanged(node, file, from, to, bytes);
        },
        removed: (node, file) => diskReaders[node]?.removed(file),
        synced: (node) => checker.synced(node),
      },
      onDiskDamage(node, fault, file) {
        damage?.recordDamage(node, fault, file);
        if (fault === 'lying-sync') checker.storedFirst?.syncLied(node);
      },
      betweenEventBatches: parts.betweenEventBatches,
      tracer,
      stateTracers: parts.stateTracers,
      sources: parts.sources,
      checkpoints: options.checkpoints,
      order: scenario.eventOrder,
    });
  // Disk readers are the only user code here.
  const hasReaders = diskReaders.some((reader) => reader !== undefined);
  let simulator: Simulator;
  try {
    simulator = hasReaders ? callUserCodeOrThrow(create, scenario.limits.handlerMs) : create();
    return simulator;
  } catch (error) {
    if (!(error instanceof UserCodeError)) throw error;
    throw SetupError.of(`a disk reader of ${system.name} fails on the initial files`, error);
  }
}
