import { basename, dirname, join } from 'node:path';
import { programSystem } from '../../src/programs/index.ts';
import type { ProgramPlan } from '../../src/scenario/types.ts';
import type { TraceEntry } from '../../src/simulator/index.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { type TestSimulator, testSimulator } from './test-simulator.ts';
import { outputOf } from './trace.ts';

export interface SimulatedProgram extends TestSimulator {
  /** The lines that it has printed until now. */
  readonly printed: readonly string[];
}

const topology = { shards: 1, replicas: 1, gateways: 0, tiers: {}, clients: 0, rooms: [], retention: 1, settings: {} };

/** A program that runs alone, as node 1, without checks. `source` is its text, or the path of its file. */
export function simulatedProgram(
  source: string,
  plan: Partial<ProgramPlan> = {},
  options: Parameters<typeof testSimulator>[1] = {},
): SimulatedProgram {
  const file = source.includes('\n') ? join(temporaryFolder({ 'program.cjs': source }), 'program.cjs') : source;
  const defaults = {
    name: 'server',
    nodes: ['server'],
    clients: [],
    role: 'server' as const,
    after: [],
    aliases: [],
    balance: 'sticky' as const,
    count: 1,
    args: [],
    env: {},
    files: [],
    mounts: {},
    volumes: [],
    shared: {},
    'volumes-from': [],
    'read-only': [],
    tmpfs: [],
    addons: [],
    commands: [],
    cpus: 2,
    isReliable: false,
    finalReaders: [],
    newDevices: [],
  };
  const program: ProgramPlan = { ...defaults, run: basename(file), restartUs: undefined, ...plan };
  const layout = programSystem([program], dirname(file), Date.UTC(2026, 0) * 1_000).layout(topology).nodes;
  const initialFiles = layout.map((node) => node.initialFiles?.());
  const printed: string[] = [];
  const tracer = {
    record(entry: TraceEntry) {
      const output = outputOf(entry);
      if (output !== undefined) printed.push(output.trimEnd());
    },
  };
  const made = testSimulator([() => ({ receive: () => undefined })], {
    layout,
    initialFiles,
    enforcesHandlerLimit: true,
    tracer,
    ...options,
  });
  return { ...made, printed };
}
