/**
 * Runs a program's `setup` command, such as `initdb`, in a simulation of its own: one machine, no faults, and the same
 * result each time.
 */
import type { ContractViolation } from '../../contract/index.ts';
import { latencyDistribution, type ProgramNodeSpec, type RunObserver, Simulator } from '../../simulator/index.ts';
import { Decisions, hashText } from '../../simulator/random/index.ts';
import { Diagnostics } from '../machine/diagnostics.ts';
import type { SavedNode } from '../machine/files/saved-tree.ts';
import { blockBytes } from '../machine/files/source-tree.ts';
import type { MachineCalls } from '../machine/guest.ts';
import { type MachineOptions, ProgramMachine } from '../machine/machine.ts';
import { codec, Hosts, type Packet } from '../machine/network/index.ts';
import { PreemptionBudget } from '../machine/preemption-budget.ts';
import { UserAdapter } from '../machine/user-adapter.ts';
import { ProgramError } from '../program-error.ts';

export type Setup = Pick<MachineOptions, 'processSpec' | 'diskImage' | 'createGuest'> & {
  readonly program: string;
  readonly node: string;
};

export const setupNodeId = 1;

const maxMinutes = 10;
const limits = { events: 10_000_000, virtualUs: maxMinutes * 60_000_000, handlerMs: 60_000 };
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

/** Returns the root of the file tree that the command leaves. @throws ProgramError unless its exit code is 0. */
export function runSetup({ program, node, processSpec, diskImage, createGuest }: Setup): SavedNode {
  const diagnostics = new Diagnostics(program, () => false);
  let machineCalls: MachineCalls | undefined;
  const violation = simulate({
    processSpec,
    diskImage,
    diagnostics,
    hosts: new Hosts([processSpec.hostName], []),
    // Every machine needs one.
    user: new UserAdapter(diagnostics, true),
    preemptionBudget: new PreemptionBudget(false),
    restartUs: undefined,
    // The exit code is checked below.
    mayExit: true,
    reportsExceptions: false,
    createGuest(_, calls) {
      machineCalls = calls;
      // The replicas of a program must not generate the same ids.
      return createGuest({ ...processSpec, seed: hashText(node) }, calls);
    },
  });
  const { isReady, exitReason, output } = diagnostics;
  // Here `isReady` means that the command has ended with exit code 0.
  if (isReady && violation === undefined) return machineCalls!.inodes.save();
  const end =
    exitReason === undefined ? `does not end within ${maxMinutes} virtual minutes` : `ends with ${exitReason}`;
  const cause = violation === undefined ? end : `fails: ${violation}`;
  const printed = output.length === 0 ? '' : ` after it printed "${output.join(' / ')}"`;
  const remedy = 'the command runs alone on its machine, and must end with exit code 0';
  throw new ProgramError(program, 'setup', `the setup of ${program} ${cause}${printed}`, remedy);
}

/** Runs until the program exits, or until a contract violation or a limit, which it then describes. */
function simulate(options: MachineOptions): string | undefined {
  const { diagnostics, processSpec } = options;
  const violations: ContractViolation[] = [];
  const node: ProgramNodeSpec<Packet> = {
    name: processSpec.hostName,
    role: 'server',
    program: diagnostics,
    after: [],
    powerOn: (host) => new ProgramMachine(host, options),
  };
  const simulator = new Simulator({
    layout: [node],
    enforcesHandlerLimit: true,
    codec,
    limits,
    // Every random choice takes its default (no fault), so no seed is needed.
    decisions: new Decisions({ base: 'defaults', overrides: [] }, { nameOf: () => node.name }),
    // The simulator needs a model for each pair of roles, although a single machine uses none.
    network: {
      'client-server': link,
      'gateway-replica': link,
      'server-server': link,
      stragglerUs: { min: 0, max: 0 },
    },
    disk: { latency, sectorBytes: blockBytes },
    clocks: { skewUs: 0, driftPpm: 0 },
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
    simulator.clocks.step(setupNodeId, -limits.virtualUs);
    // A node begins powered off, so this is its first boot.
    simulator.nodeControl.restart(setupNodeId);
  });
  simulator.run();
  return violations[0]?.description ?? simulator.exhaustedResource;
}

function ignoringAllBut(observer: Partial<RunObserver>): RunObserver {
  return new Proxy(observer, { get: (_, name) => Reflect.get(observer, name) ?? (() => undefined) }) as RunObserver;
}
