/**
 * Prepares a program's disk in a simulation of its own: one machine, no faults, and the same result each time. It runs
 * a `setup` command, such as `initdb`, or the first start of a server whose entrypoint does that work.
 */

import { defined } from '../../base/assert.ts';
import type { ContractViolation, NodeId } from '../../contract/index.ts';
import { startDateHints } from '../../scenario/start-date.ts';
import type { ReadyCheck } from '../../scenario/types.ts';
import { blockBytes } from '../../simulator/disk/blocks.ts';
import { latencyDistribution, type ProgramNodeSpec, type RunObserver, Simulator } from '../../simulator/index.ts';
import { Decisions, hashText } from '../../simulator/random/index.ts';
import { Diagnostics } from '../machine/diagnostics.ts';
import type { SavedNode } from '../machine/files/saved-tree.ts';
import type { MachineCalls } from '../machine/guest.ts';
import { type MachineOptions, ProgramMachine } from '../machine/machine.ts';
import { codec, Hosts, type MachinePacket } from '../machine/network/index.ts';
import { PreemptionBudget } from '../machine/preemption-budget.ts';
import { SentTexts } from '../machine/sent-texts.ts';
import { SharedSetup } from '../machine/shared-setup.ts';
import { UserAdapter } from '../machine/user-adapter.ts';
import { ProgramError } from '../program-error.ts';

export type MachineSetup = Pick<MachineOptions, 'processSpec' | 'diskImage' | 'createGuest'> & {
  readonly program: string;
  readonly node: string;
  /** The same as in a run, because a server may store its address. */
  readonly id: NodeId;
  readonly startDateUs: number;
  /** Defined if the process is the program itself, and not its `setup` command. */
  readonly firstStart: FirstStart | undefined;
};

interface FirstStart {
  readonly check: ReadyCheck | undefined;
  readonly stopSignal: string;
  /** The host names that mean only this machine, besides the name of its node. */
  readonly aliases: readonly string[];
}

const maxMinutes = 10;
const limits = { events: 10_000_000, virtualUs: maxMinutes * 60_000_000, handlerMs: 60_000 };
/** After a port has opened, a script may still create users, and a member of a cluster may look for its peers. */
const settleUs = 10_000_000;
/** For the start, the settling and the stop together. */
const maxFirstStartUs = 90_000_000;
const latency = latencyDistribution({ minUs: 10, p50Us: 10, p90Us: 10, p99Us: 10, maxUs: 10 });
const link = {
  latency,
  lossPpm: 0,
  duplicatePpm: 0,
  reorderPpm: 0,
  stragglePpm: 0,
  corruptPpm: 0,
  bandwidth: undefined,
};

/**
 * Returns the root of the file tree that the process leaves, or undefined for a first start that has failed.
 * @throws ProgramError unless the exit code of a `setup` command is 0.
 */
export function runSetup(setup: MachineSetup): SavedNode | undefined {
  return setup.firstStart === undefined ? runCommand(setup) : runFirstStart(setup, setup.firstStart);
}

function runCommand(setup: MachineSetup): SavedNode {
  const { program } = setup;
  const machine = loneMachine(setup);
  const failure = runToExit(machine);
  if (failure === undefined) return machine.save();
  const rule = 'the command runs alone on its machine, and must end with exit code 0';
  const remedy = [rule, ...startDateHints(setup.startDateUs, [failure])].join('; ');
  throw new ProgramError(program, 'setup', `the setup of ${program} ${failure}`, remedy);
}

/** Runs a command for its outcome only, and describes its failure. Undefined after exit code 0. */
export function failureOfCommand(setup: MachineSetup): string | undefined {
  return runToExit(loneMachine(setup));
}

function runToExit({ simulator, diagnostics, violations }: ReturnType<typeof loneMachine>): string | undefined {
  simulator.run();
  const violation = violations[0]?.description ?? simulator.exhaustedResource;
  const { hasSucceeded, exitReason, output } = diagnostics;
  if (hasSucceeded && violation === undefined) return undefined;
  const end =
    exitReason === undefined ? `does not end within ${maxMinutes} virtual minutes` : `ends with ${exitReason}`;
  const cause = violation === undefined ? end : `fails: ${violation}`;
  const printed = output.length === 0 ? '' : ` after it printed "${output.join(' / ')}"`;
  return cause + printed;
}

/** The server must become ready, look for no other host, and answer its stop signal with exit code 0. */
function runFirstStart(setup: MachineSetup, { stopSignal }: FirstStart): SavedNode | undefined {
  const { simulator, diagnostics, violations, save } = loneMachine(setup);
  let wasReady = false;
  let wasStopped = false;
  const poll = () => {
    if (diagnostics.unknownHosts.size > 0 || simulator.nowUs >= maxFirstStartUs) {
      simulator.stop();
      return;
    }
    if (wasReady && !wasStopped) {
      wasStopped = true;
      simulator.nodeControl.signal(setup.id, stopSignal, maxFirstStartUs);
    }
    wasReady = diagnostics.isReady;
    simulator.schedule(simulator.nowUs + settleUs, poll);
  };
  simulator.schedule(settleUs, poll);
  simulator.run();
  const isClean = wasStopped && diagnostics.hasCompleted && violations.length + diagnostics.unknownHosts.size === 0;
  return isClean ? save() : undefined;
}

/** The simulation ends when the process exits, or at a contract violation or a limit. */
function loneMachine({
  program,
  node: name,
  id,
  startDateUs,
  processSpec,
  diskImage,
  createGuest,
  firstStart,
}: MachineSetup) {
  // The nodes with lower ids stay powered off, and their names are no valid host names.
  const names = [...Array.from({ length: id - 1 }, (_, index) => `#${index}`), name];
  const aliases = [processSpec.hostName, ...(firstStart?.aliases ?? [])];
  const hosts = new Hosts(names, [{ name, nodes: [name], balance: 'dns', aliases }]);
  const diagnostics = new Diagnostics(program, (port) => hosts.isListening(id, port), undefined, firstStart?.check);
  let machineCalls: MachineCalls | undefined;
  const options: MachineOptions = {
    processSpec,
    diskImage,
    diagnostics,
    hosts,
    // Every machine needs one.
    users: new Map([[id, new UserAdapter({ diagnostics, sentTexts: new SentTexts(), isFinalReader: true })]]),
    clientSetup: new SharedSetup([], [], []),
    preemptionBudget: new PreemptionBudget(false),
    restartUs: undefined,
    // The caller checks the exit code.
    mayExit: true,
    createGuest(_, calls) {
      machineCalls = calls;
      // The replicas of a program must not generate the same ids.
      return createGuest({ ...processSpec, seed: hashText(name) }, calls);
    },
  };
  const violations: ContractViolation[] = [];
  const node: Omit<ProgramNodeSpec<MachinePacket>, 'name'> = {
    role: 'server',
    program: diagnostics,
    after: [],
    powerOn: (host) => new ProgramMachine(host, options),
  };
  const simulator = new Simulator({
    layout: names.map((name) => ({ ...node, name })),
    enforcesHandlerLimit: true,
    codec,
    limits,
    // Every random choice takes its default (no fault), so no seed is needed.
    decisions: new Decisions({ seed: undefined, overrides: [] }, { nameOf: () => name }),
    // The simulator needs a model for each pair of roles, although a single machine uses none.
    network: {
      'client-server': link,
      'gateway-replica': link,
      'server-server': link,
      stragglerUs: { min: 0, max: 0 },
    },
    disk: { latency, sectorBytes: blockBytes },
    clocks: { skewUs: 0, driftPpm: 0 },
    startDateUs,
    observer: ignoringAllBut({
      contractBroken: (_, violation) => void violations.push(violation),
      // True ends the simulation.
      get isDecided() {
        return violations.length + diagnostics.exitCount > 0;
      },
    }),
  });
  simulator.schedule(0, () => {
    // Timestamps that the command stores must be earlier than the start of a run.
    simulator.clocks.step(id, -limits.virtualUs);
    // A node begins powered off, so this is its first boot.
    simulator.nodeControl.restart(id);
  });
  return { simulator, diagnostics, violations, save: () => defined(machineCalls, 'the machine').inodes.save() };
}

function ignoringAllBut(observer: Partial<RunObserver>): RunObserver {
  return new Proxy(observer, { get: (_, name) => Reflect.get(observer, name) ?? (() => undefined) }) as RunObserver;
}
