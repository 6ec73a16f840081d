/** The programs of a scenario as a system under test: one machine for each instance (replica) of a program. */

import { posix } from 'node:path';
import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import type { Guarantees, NodeId, RoomId } from '../contract/index.ts';
import { clientInstancesOf } from '../scenario/clients.ts';
import { withHostName } from '../scenario/command.ts';
import { nextVersionOf, versionsOf } from '../scenario/programs.ts';
import { checkOnHost } from '../scenario/readiness.ts';
import type { ProgramPlan, ReadyCheck } from '../scenario/types.ts';
import type { ProgramNodeSpec, RunCost, SystemLayout, SystemUnderTest } from '../simulator/index.ts';
import { runUnguarded } from '../simulator/sandbox/guard.ts';
import { Accounts, defaultAccount } from './accounts.ts';
import { containerAccount, containerProcess, imageOfProgram, withImageDefaults } from './container.ts';
import { Dependencies } from './dependencies.ts';
import { ProgramDiagnosis } from './diagnosis.ts';
import { trimCache } from './images/cache.ts';
import type { Image } from './images/image.ts';
import { tryKnownGood } from './known-good.ts';
import { type PackageFiles, packageFilesOf } from './linux/files/debian-packages.ts';
import { imageLayer, systemLayer } from './linux/files/system-layer.ts';
import { LinuxGuest } from './linux/linux-guest.ts';
import { processor } from './linux/processor/index.ts';
import { unpinTracer } from './linux/tracer/affinity.ts';
import { Diagnostics } from './machine/diagnostics.ts';
import { findFileTree } from './machine/files/file-tree.ts';
import type { Share } from './machine/files/mount.ts';
import { type DiskImage, realFiles } from './machine/files/overlay.ts';
import { find } from './machine/files/resolve-path.ts';
import {
  fromImage,
  SourceNode,
  SourceTree,
  type SystemLayer,
  sharedMemoryDirectory,
} from './machine/files/source-tree.ts';
import { type MachineOptions, ProgramMachine, type ProgramVersion } from './machine/machine.ts';
import { addressOf, codec, Hosts, type MachinePacket } from './machine/network/index.ts';
import { PreemptionBudget } from './machine/preemption-budget.ts';
import { SentTexts } from './machine/sent-texts.ts';
import { SharedSetup } from './machine/shared-setup.ts';
import { Usage } from './machine/usage.ts';
import { UserAdapter } from './machine/user-adapter.ts';
import { ProgramSources } from './node/modules/program-sources.ts';
import { NodeGuest } from './node/node-guest.ts';
import { type Placed, place } from './placement.ts';
import { ProgramError } from './program-error.ts';
import { locateProgram, mountsOf, type ProgramPaths } from './project.ts';
import { programReadBack } from './read-back.ts';
import { failureOfCommand, type MachineSetup } from './setup/run-setup.ts';
import { cachedSetupResult, type SetupResult } from './setup/setup-cache.ts';
import { changesSharedFiles, SharedVolumes, type VolumeUse, volumeUsesOf } from './shared-volumes.ts';
import { sometimesNamesOf } from './sometimes-names.ts';
import { nodeTraits, systemTraits } from './traits.ts';

interface Program extends ProgramPlan {
  readonly paths: ProgramPaths;
  readonly unpacked: Image | undefined;
  /** `volumes`, `mounts` and `tmpfs`. */
  readonly mountTable: NonNullable<SystemLayer['volumes']>;
  /** Only for a program with `exec` and without an image. */
  readonly packages: PackageFiles | undefined;
  /** The program after an upgrade. */
  readonly next?: Program | undefined;
}

interface Instance extends Placed<Program> {
  /** The result of the `setup` command or the first start. */
  readonly saved?: SetupResult | undefined;
  /** The same for the container of the next version. */
  readonly savedOfNext?: SetupResult | undefined;
  /** Shared by all instances of a run. */
  readonly filesRead?: Set<string>;
  readonly sources?: ProgramSources | undefined;
  readonly shares?: readonly Share[];
}

/** A run takes about a second, and some milliseconds for each further user. `limits.events` could take days. */
function costOf(plans: readonly ProgramPlan[]): RunCost {
  const furtherUsers = plans.reduce((sum, { clients, nodes }) => sum + Math.max(0, clients.length - nodes.length), 0);
  const startsThreads = plans.flatMap(versionsOf).some(({ run }) => run !== undefined);
  return {
    timeoutMs: 300_000 + 30 * furtherUsers,
    needsPlan: true,
    // Measured with eight chats on Node. Each run keeps its trace, so a recording adds little.
    eventUs: 250,
    recordedEventUs: 250,
    // A program needs many system calls for what a protocol does in one event.
    nearEvents: 25_000,
    keepsTrace: true,
    startsThreads,
  };
}

/** Also runs setups and first starts. Relative paths are resolved against `scenarioFolder`. @throws ProgramError */
export function programSystem(
  plans: readonly ProgramPlan[],
  scenarioFolder: string,
  startDateUs: number,
  to: Guarantees['to'] = 'members',
): SystemUnderTest {
  const programs = programsOf(plans, scenarioFolder);
  const setups = new Map(
    place(programs, { clients: clientInstancesOf(programs), rooms: [], to }).map((instance) => [
      instance.name,
      {
        saved: filesAfterSetup(instance, volumeUsesOf(instance.program, programs), startDateUs),
        savedOfNext: filesOfNextContainer(instance, startDateUs),
      },
    ]),
  );
  const layoutWith =
    (sources: ProgramSources | undefined): SystemUnderTest['layout'] =>
    ({ clients, rooms }, needMachines) => {
      const placed = place(programs, { clients, rooms, to, needMachines });
      const roomNames = rooms.map(({ name }) => name);
      // This reads files and resolves modules, which may call the hooks of a test runner.
      return runUnguarded(() => layoutOf(programs, placed, setups, roomNames, sources));
    };
  const system: SystemUnderTest = {
    ...systemTraits,
    name: 'programs',
    cost: costOf(plans),
    sometimesInSource: sometimesNamesOf(plans.flatMap(versionsOf), scenarioFolder),
    topologyOptions: [],
    codec,
    hasSources: programs.some(({ run }) => run !== undefined),
    projects: programs.map(({ paths }) => paths.sourceRoot),
    explainDivergence: () => (programs.some(({ run }) => run === undefined) ? processor.untrapped() : undefined),
    findOwnFailure(name) {
      const failed = programs.find((each) => each.name === name);
      return ownFailureOf(defined(failed, 'the program'), scenarioFolder, startDateUs);
    },
    // Each process has its own thread, so none shares a variable.
    instantiate({ recordsSources }) {
      if (!recordsSources || !system.hasSources) return system;
      const sources = new ProgramSources();
      return { ...system, sources, layout: layoutWith(sources) };
    },
    layout: layoutWith(undefined),
  };
  return system;
}

/** The known good program gets the project of the failed one, but none of its settings. */
function ownFailureOf(failed: Program, scenarioFolder: string, startDateUs: number): string | undefined {
  return tryKnownGood(failed, (plan) => {
    const { name, run } = plan;
    const program = programOf(plan, scenarioFolder, run === undefined ? undefined : { ...failed.paths, file: run });
    const machine = { ...withUser(program, processSpecOf(program, name, 1)), createGuest: guestOf(program, name) };
    return failureOfCommand({ program: name, node: name, id: 1, startDateUs, firstStart: undefined, ...machine });
  });
}

/** `setups` are by the name of an instance. */
function layoutOf(
  programs: readonly Program[],
  placed: readonly Placed<Program>[],
  setups: ReadonlyMap<string, Pick<Instance, 'saved' | 'savedOfNext'>>,
  rooms: readonly RoomId[],
  sources: ProgramSources | undefined,
): SystemLayout {
  const instances = placed.filter(({ runsOn }) => runsOn === undefined);
  const hosts = new Hosts(
    placed.map(({ name, runsOn }) => (runsOn === undefined ? name : undefined)),
    programs,
  );
  const dependencies = dependenciesOf(instances);
  const usages = new Map(programs.map((program) => [program, new Usage()]));
  const finalReaders = instances.filter(({ isFinalReader }) => isFinalReader).map(({ id }) => id);
  const clientSetup = clientSetupOf(programs, placed, rooms);
  const shared = { hosts, clientSetup, preemptionBudget: new PreemptionBudget(finalReaders.length > 0) };
  const setupResults = [...setups.values()].flatMap(({ saved, savedOfNext }) => [saved, savedOfNext]);
  const filesRead = new Set(setupResults.flatMap((result) => [...(result?.filesRead ?? [])]));
  const volumes = new SharedVolumes(programs, (program) => {
    const name = itemAt(program.nodes, 0);
    return versionOf({ id: 1, name, program, isFinalReader: false, ...setups.get(name), filesRead }).diskImage;
  });
  const allDiagnostics: Diagnostics[] = [];
  const machines = new Map(
    instances.map((instance) => {
      const { id, name, program } = instance;
      const check = readyCheckOf(program, name);
      const status = new Diagnostics(program.name, (port) => hosts.isListening(id, port), usages.get(program), check);
      status.mayAwaitOthers = Object.keys(program.shared).length > 0;
      allDiagnostics.push(status);
      // A user with a machine of its own gets the disk of the first instance.
      const setup = setups.get(name) ?? setups.get(itemAt(program.nodes, 0));
      const users = new Map<NodeId, UserAdapter>();
      const complete = { ...instance, ...setup, filesRead, sources, shares: volumes.sharesOf(program, name) };
      return [id, { status, users, spec: nodeOf(complete, status, instances, { ...shared, users, allDiagnostics }) }];
    }),
  );
  watchHosts(hosts, dependencies, (id) => defined(machines.get(id), 'a machine').status);
  const machineOf = ({ id, runsOn = id }: Placed<Program>) => defined(machines.get(runsOn), 'the machine of a node');
  const sentTexts = new SentTexts();
  const nodes = placed.map((node) => {
    const { id, name, program, runsOn, isFinalReader, assignment, devices } = node;
    const { status, users } = machineOf(node);
    const first = devices && itemAt(placed, itemAt(devices, 0) - 1);
    const original = first && machineOf(first).users.get(first.id);
    users.set(id, new UserAdapter({ diagnostics: status, sentTexts, isFinalReader, assignment, original }));
    status.userCount = users.size;
    return { id, name, isClient: program.role === 'client', runsOn, status };
  });
  return {
    filesRead,
    nodes: placed.map((node) => {
      const { name, runsOn } = node;
      return runsOn === undefined ? machineOf(node).spec : { ...machineOf(node).spec, name, runsOn };
    }),
    finalReaders,
    clientSetup,
    sparedVolumes: () => volumes.spared(),
    watchVolumes(onContact) {
      const ids = new Map(instances.map(({ name, id }) => [name, id]));
      const idOf = (name: string) => defined(ids.get(name), 'the id of a machine');
      volumes.onContact = (writer, reader) => {
        dependencies.add(idOf(reader), idOf(writer));
        onContact(idOf(writer), idOf(reader));
      };
    },
    readBack: programReadBack({
      programs,
      nodes,
      readers: instances.filter(({ isFinalReader }) => isFinalReader),
      hosts,
    }),
    dependenciesOf: (server) => dependencies.of(server),
    diagnosis: new ProgramDiagnosis(nodes, finalReaders, () => shared.preemptionBudget.systemCallCount),
  };
}

function watchHosts(hosts: Hosts, dependencies: Dependencies, statusOf: (node: NodeId) => Diagnostics): void {
  hosts.onListen = (node) => {
    statusOf(node).hasListened = true;
    statusOf(node).tookOnWork();
  };
  hosts.onRoute = (from, to, transport) => {
    dependencies.add(from, to);
    if (from === to) return;
    statusOf(from).mayAwaitOthers = true;
    statusOf(to).isSought ||= transport === 'tcp';
  };
}

/** A client that starts after another one may start too late to define the setup. */
function clientSetupOf(
  programs: readonly Program[],
  placed: readonly Placed<Program>[],
  rooms: readonly RoomId[],
): SharedSetup {
  const clients = programs.filter((each) => each.role === 'client' && placed.some(({ program }) => program === each));
  const isFirst = ({ after }: Program) => !after.some(({ name }) => clients.some((other) => other.name === name));
  const names = new Set(placed.flatMap(({ assignment }) => assignment?.name ?? []));
  return new SharedSetup(
    clients.filter(isFirst).map(({ name }) => name),
    [...names],
    rooms,
  );
}

/** Begins with those that `after` states. */
function dependenciesOf(instances: readonly Instance[]): Dependencies {
  const servers = instances.filter(({ program }) => program.role === 'server');
  const dependencies = new Dependencies(new Map(servers.map(({ id, program }) => [id, program.name])));
  for (const { id, program } of servers) {
    const earlier = program.after.map(({ name }) => name);
    for (const other of servers) if (earlier.includes(other.program.name)) dependencies.add(id, other.id);
  }
  return dependencies;
}

function programsOf(plans: readonly ProgramPlan[], scenarioFolder: string): readonly Program[] {
  try {
    return plans.map((plan) => ({ ...programOf(plan, scenarioFolder), next: nextProgramOf(plan, scenarioFolder) }));
  } finally {
    if (plans.some(({ image }) => image !== undefined)) trimCache();
  }
}

function nextProgramOf(plan: ProgramPlan, scenarioFolder: string): Program | undefined {
  const next = nextVersionOf(plan);
  return next && blamingUpgrade(() => programOf(next, scenarioFolder, locateProgram(plan, scenarioFolder, next)));
}

/** The first version has passed the same step, so an error comes from the key `upgrade`. */
function blamingUpgrade<Value>(prepare: () => Value): Value {
  try {
    return prepare();
  } catch (error) {
    throw error instanceof ProgramError
      ? new ProgramError(error.program, 'upgrade', error.message, error.remedy)
      : error;
  }
}

function programOf(plan: ProgramPlan, scenarioFolder: string, paths = locateProgram(plan, scenarioFolder)): Program {
  const unpacked = imageOfProgram(plan, scenarioFolder);
  const packages = unpacked === undefined ? plan.exec && packageFilesOf(paths.binaries) : undefined;
  const tmpfs = [...plan.tmpfs, ...(unpacked ? [sharedMemoryDirectory] : [])].map(
    (path) => [posix.resolve(path)] as const,
  );
  const kept = plan.volumes.map((path) => [posix.resolve(path), fromImage] as const);
  const mountTable = [...kept, ...mountsOf(plan, scenarioFolder), ...tmpfs].sort(([a], [b]) => a.length - b.length);
  const program = { ...(unpacked ? withImageDefaults(plan, unpacked) : plan), paths, unpacked, mountTable, packages };
  // A wrong command, user or path must be an error of the scenario, and not of each run.
  if (unpacked !== undefined || plan['read-only'].length > 0)
    checkReadOnly(program, withUser(program, processSpecOf(program, plan.name, 1)).diskImage);
  return program;
}

/** `setup` may create any path. @throws ProgramError */
function checkReadOnly({ name, setup, shared, 'read-only': paths }: Program, disk: DiskImage): void {
  if (setup !== undefined) return;
  const tree = new SourceTree(realFiles, disk.sourceRoot, disk.mountPoint, disk.system);
  const exists = (path: string) =>
    Object.keys(shared).some((each) => posix.resolve(each) === posix.resolve(path)) ||
    find(tree, path, true) instanceof SourceNode ||
    disk.initialFiles.some(([file]) => `${file}/`.startsWith(posix.join(path, '/')));
  const missing = paths.find((path) => !exists(path));
  if (missing === undefined) return;
  const remedy = 'name a path that exists when the program starts; `files` can create a folder';
  throw new ProgramError(name, 'read-only', `its machine has no ${missing}`, remedy);
}

function diskImageOf(program: Program, processSpec: MachineOptions['processSpec']): DiskImage {
  const { files, unpacked, mountTable, packages } = program;
  const { sourceRoot, mountPoint, cwd } = processSpec;
  const directories = unpacked === undefined ? [] : [cwd, ...unpacked.config.volumes];
  // `join` keeps the final slash of a directory.
  const initialFiles = [...directories.map((path) => [`${path}/`, ''] as const), ...files].map(
    ([path, text]) => [posix.join(posix.isAbsolute(path) ? '/' : cwd, path), text] as const,
  );
  // Only Linux programs get the files of an operating system, such as /etc/passwd.
  const system = unpacked ? imageLayer(processSpec, unpacked) : packages && systemLayer(processSpec, packages);
  const mountModes = mountModesOf(program);
  return { sourceRoot, mountPoint, initialFiles, mountModes, system: system && { ...system, volumes: mountTable } };
}

/** Outer ones first. */
function mountPathsOf({ mountTable, unpacked }: Program): readonly string[] {
  const paths = [...(unpacked?.config.volumes ?? []), ...mountTable.map(([path]) => path)];
  return paths.sort((a, b) => a.length - b.length);
}

function mountModesOf(program: Program) {
  const readOnly = program['read-only'];
  if (readOnly.length === 0) return [];
  const mounts = ['/dev', ...mountPathsOf(program)];
  return [...mounts.map((path) => [path, 'rw'] as const), ...readOnly.map((path) => [path, 'ro'] as const)];
}

/** The file, arguments and environment with which an instance starts. */
function processSpecOf(program: Program, node: string, id: NodeId): MachineOptions['processSpec'] {
  const hostName = program.hostname ?? node;
  const { file, cwd, sourceRoot, mountPoint, binaries, moved, needsRealPath, searchPath } = program.paths;
  const expand = (word: string) => withHostName(word, hostName);
  const exec = program.exec?.map(expand);
  const args = program.args.map(expand);
  const start =
    program.unpacked === undefined
      ? { file, args: [...(exec?.slice(1) ?? []), ...args], env: { PATH: searchPath.join(':') }, cwd }
      : containerProcess({ ...program, exec, args }, program.unpacked);
  const env: Record<string, string> = { HOME: defaultAccount.home, HOSTNAME: hostName, ...start.env };
  for (const [name, value] of Object.entries(program.env)) env[name] = expand(value);
  return {
    ...start,
    fileForErrorHint: program.run && (program.cwd === undefined ? program.run : posix.relative(cwd, file)),
    env,
    account: defaultAccount,
    sourceRoot,
    mountPoint,
    binaries,
    moved,
    needsRealPath,
    addons: program.addons,
    cpus: program.cpus,
    hasInit: program.init ?? program.unpacked === undefined,
    memoryMb: program.memory,
    hostName,
    address: addressOf(id),
  };
}

/** Applies `user:` to the process, and makes the disk image, whose files that user owns. */
function withUser(
  program: Program,
  processSpec: MachineOptions['processSpec'],
): Pick<MachineOptions, 'processSpec' | 'diskImage'> {
  const { user, unpacked } = program;
  const diskImage = diskImageOf(program, processSpec);
  const { system, initialFiles } = diskImage;
  if (system === undefined) return { processSpec, diskImage };
  const accounts = new Accounts([...system.files, ...initialFiles]);
  const withoutImage = () => (user === undefined ? defaultAccount : accounts.resolve(user));
  const account = unpacked === undefined ? withoutImage() : containerAccount(program, unpacked, diskImage);
  const env = { ...processSpec.env };
  if (!('HOME' in program.env)) env.HOME = unpacked?.config.env.HOME ?? account.home;
  return {
    processSpec: { ...processSpec, account, env },
    diskImage: {
      ...diskImage,
      owner: { uid: account.uid, gid: account.gid },
      initialFiles: accounts.update(initialFiles),
      system: { ...system, files: accounts.update(system.files) },
    },
  };
}

function guestOf({ run }: Program, node: string, sources?: ProgramSources): MachineOptions['createGuest'] {
  return (processSpec, calls) => {
    unpinTracer();
    return run === undefined ? new LinuxGuest(processSpec, calls) : new NodeGuest(processSpec, calls, node, sources);
  };
}

function readyCheckOf({ ready, hostname }: Program, node: string): ReadyCheck | undefined {
  return ready ? checkOnHost(ready, hostname ?? node) : undefined;
}

/** The program runs alone, so it has only its own files at the paths of shared volumes. */
function filesAfterSetup(
  { id, name, program }: Instance,
  uses: readonly VolumeUse[],
  startDateUs: number,
): SetupResult | undefined {
  const { setup, paths, mounts } = program;
  const isBindMount = ({ path }: VolumeUse) => Object.keys(mounts).some((each) => posix.resolve(each) === path);
  const firstStart = uses.every(isBindMount) ? firstStartOf(program, name) : undefined;
  if (setup === undefined && firstStart === undefined) return undefined;
  const command = setup && {
    exec: setup,
    args: [],
    paths: { ...paths, file: defined(paths.setupFile, 'the binary of setup') },
  };
  const machine = withUser(program, processSpecOf({ ...program, ...command }, name, id));
  const createGuest = guestOf(program, name);
  const result = cachedSetupResult({
    program: program.name,
    node: name,
    id,
    startDateUs,
    firstStart,
    ...machine,
    createGuest,
  });
  return firstStart && result.tree && changesSharedFiles(result.tree, machine.diskImage, uses) ? undefined : result;
}

/** A new container has no first start: its volumes are those of the old one. */
function filesOfNextContainer(instance: Instance, startDateUs: number): SetupResult | undefined {
  const { next } = instance.program;
  if (next?.unpacked === undefined || next.setup === undefined) return undefined;
  return blamingUpgrade(() => filesAfterSetup({ ...instance, program: next }, [], startDateUs));
}

/** An image that declares a volume usually fills it at its first start, which can take longer than the rest of a run. */
function firstStartOf(program: Program, node: string): MachineSetup['firstStart'] {
  const { setup, role, after, unpacked, nodes, aliases } = program;
  if (setup !== undefined || role === 'client' || after.length > 0 || !unpacked?.config.volumes.length)
    return undefined;
  return {
    check: readyCheckOf(program, node),
    stopSignal: defined(program['stop-signal'], 'the stop signal of an image'),
    aliases: nodes.length === 1 ? aliases : [],
  };
}

function versionOf({ id, name, program, saved, filesRead, shares = [] }: Instance): ProgramVersion {
  const { processSpec, diskImage } = withUser(program, processSpecOf(program, name, id));
  // `setup` is like a step of the image's build. A first start belongs to the first container.
  const ownMounts = mountPathsOf(program);
  const container = program.unpacked && { mounts: ownMounts, keepsSaved: program.setup !== undefined };
  return {
    processSpec,
    diskImage: { ...diskImage, saved: saved?.tree, container, filesRead, shares, ownMounts },
    stopSignal: program['stop-signal'],
    readyCheck: readyCheckOf(program, name),
  };
}

function nodeOf(
  instance: Instance,
  diagnostics: Diagnostics,
  instances: readonly Instance[],
  parts: Pick<MachineOptions, 'hosts' | 'clientSetup' | 'preemptionBudget' | 'users' | 'allDiagnostics'>,
): ProgramNodeSpec<MachinePacket> {
  const { name, program, isFinalReader } = instance;
  const { role, restartUs, after, next } = program;
  const { processSpec, diskImage, stopSignal } = versionOf(instance);
  const options: MachineOptions = {
    processSpec,
    diskImage,
    nextVersion: next && versionOf({ ...instance, program: next, saved: instance.savedOfNext }),
    ...parts,
    diagnostics,
    restartUs,
    restartsOnlyOnFailure: program['restart-on'] === 'failure',
    stopSignal,
    commands: program.commands.map((command) => ({
      ...command,
      words: command.words?.map((word) => withHostName(word, processSpec.hostName)),
    })),
    mayExit: isFinalReader,
    createGuest: guestOf(program, name, instance.sources),
  };
  const idsOf = (other: string) =>
    instances.filter((each) => each.program.name === other && !each.isFinalReader).map(({ id }) => id);
  return {
    ...nodeTraits,
    name,
    role,
    // Exempt from `chaos` and from random disk faults.
    isReliable: program.isReliable,
    capacity: program.capacity,
    program: diagnostics,
    after: isFinalReader ? [] : after.map(({ name, condition }) => ({ instances: idsOf(name), condition })),
    stop: { signal: stopSignal, signalAfterUpgrade: next?.['stop-signal'], graceUs: program['stop-grace'] },
    handles: (kind) => diagnostics.handledRequests.has(kind),
    runsCommands: program.run === undefined,
    findFile: (disk, path) =>
      findFileTree(disk, diskImage, posix.isAbsolute(path) ? path : `${processSpec.cwd}/${path}`),
    powerOn: (host) => new ProgramMachine(host, options),
  };
}
