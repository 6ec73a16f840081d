/** The programs of a scenario as a protocol: one node for each copy of a program. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { NodeSpec, ObservationName, Protocol, Topology } from '../contract/index.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import { nameOf } from './disk-names.ts';
import { MessageOrder } from './message-order.ts';
import { codec, type Packet } from './packets.ts';
import { type Machine, ProgramProcess } from './program-process.ts';
import { StoredFiles } from './stored-files.ts';

const encoder = new TextEncoder();

/** What all processes of a run share. */
interface SharedState {
  readonly order: MessageOrder;
  /** By name of the node. */
  readonly machines: Map<string, Machine>;
}

/** Each run gets a new topology. */
const states = new WeakMap<Topology, SharedState>();

function stateOf(topology: Topology): SharedState {
  const state = states.get(topology) ?? { order: new MessageOrder(), machines: new Map() };
  states.set(topology, state);
  return state;
}

/** A program with its files, as absolute paths. */
interface LocatedProgram extends ProgramPlan {
  readonly file: string;
  readonly sourceRoot: string;
}

function locate(program: ProgramPlan, scenarioFolder: string): LocatedProgram {
  const file = resolve(scenarioFolder, program.run);
  const folder = dirname(file);
  // A path that ends with a slash is an empty folder.
  const files = program.files.map(
    ([path, content]) => [resolve(folder, path) + (path.endsWith('/') ? '/' : ''), content] as const,
  );
  return { ...program, file, files, sourceRoot: folderOfPackages(folder) ?? folder };
}

/** The next folder upwards that has `node_modules`. */
function folderOfPackages(folder: string): string | undefined {
  if (existsSync(join(folder, 'node_modules'))) return folder;
  const parent = dirname(folder);
  return parent === folder ? undefined : folderOfPackages(parent);
}

/**
 * `folder` is where the scenario lies: the paths of programs start there. `observes` lists what the clients report besides
 * broadcasts and deliveries.
 */
export function programProtocol(
  programs: readonly ProgramPlan[],
  folder = '',
  observes: readonly ObservationName[] = [],
): Protocol<Packet> {
  const located = programs.map((program) => locate(program, folder));
  return {
    name: 'programs',
    summary: 'The programs of a scenario, as they are.',
    topologyOptions: [],
    codec,
    hasUnknownSometimes: true,
    keepsHandlerLimit: true,
    // Services poll and write logs, and nothing tells that from useless work.
    neverRests: true,
    observes: ['resumed', ...observes],
    layout: (topology) => layOutPrograms(located, topology),
  };
}

function layOutPrograms(programs: readonly LocatedProgram[], topology: Topology): readonly NodeSpec<Packet>[] {
  const { order, machines } = stateOf(topology);
  // Servers first. The first clients take part.
  const clients = programs.filter(({ role }) => role === 'client').flatMap(copiesOf);
  const servers = programs.filter(({ role }) => role !== 'client').flatMap(copiesOf);
  const nodes = [...servers, ...clients.slice(0, topology.clients)];
  const hosts = new Map(nodes.map(({ name }, index) => [name, index + 1]));
  // `server` also means the first of several.
  for (const { name, nodes } of programs) {
    const first = hosts.get(nodes[0] ?? '');
    if (first !== undefined) hosts.set(name, first);
  }
  return nodes.map(({ name, program }, index): NodeSpec<Packet> => {
    const { file, sourceRoot, args, role, restartUs, addons, files } = program;
    const env = { HOME: '/home/app', HOSTNAME: name, PATH: '/usr/local/bin:/usr/bin:/bin', ...program.env };
    const start = { file, sourceRoot, args, env, nodeId: index + 1, hosts, addons };
    const place = { folder: dirname(file), sourceRoot };
    const initial = files.map(([path]) => path);
    const machine = machines.get(name) ?? { files: new StoredFiles(place, initial), opened: 0 };
    machines.set(name, machine);
    return {
      ...{ name, role },
      boot: (host) => new ProgramProcess(host, { start, restartUs, order, machine }),
      initialFiles: () => new Map(files.map(([path, content]) => [nameOf(path, place), encoder.encode(content)])),
    };
  });
}

function copiesOf(program: LocatedProgram) {
  return program.nodes.map((name) => ({ name, program }));
}
