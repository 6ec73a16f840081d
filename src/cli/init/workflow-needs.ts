/**
 * Finds what a fresh Ubuntu needs to run the commands of some scenarios: system packages, and the commands that build a
 * checkout. It follows the scripts of `package.json`, but no shell script, and names each command that it cannot provide.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { unlessFileError } from '../../base/files/file-error.ts';
import { contains, repositoryOf, withForwardSlashes } from '../../base/files/folders.ts';
import { manifestIn } from '../../base/files/manifest.ts';
import { foldersUpToRepository, packageManagerIn } from '../../base/files/package-manager.ts';
import { exists, kindOfPath, readText } from '../../base/files/read.ts';
import { shellQuoted } from '../../base/shell.ts';
import {
  basePythonOf,
  binariesOf,
  cwdOnRealMachine,
  debianPackageOf,
  findBinary,
  hostCommandsOf,
  isScript,
} from '../../programs/index.ts';
import { knownNamesOf } from '../../run/index.ts';
import { hasPrograms } from '../../scenario/check-programs.ts';
import { type Command, simpleCommandsOf } from '../../scenario/command.ts';
import { formatError } from '../../scenario/errors.ts';
import { type ProgramPlan, parseScenario } from '../../scenario/index.ts';
import { debianPackages } from '../../scenario/packages.ts';
import { versionsOf } from '../../scenario/programs.ts';
import { readSource, SourceDocument } from '../../scenario/source.ts';
import { isPageProgram } from '../../search/load/builds.ts';
import { readCompose } from '../../search/load/compose.ts';
import { isIgnored, packageFoldersOf } from '../../search/load/git.ts';
import { skeletons } from './clients.ts';
import { commandsOf, moduleOf, optionWithValue, scriptCalledBy } from './entry.ts';
import { goBuildOf } from './go.ts';
import { type NodeVersion, nodeVersionIn, olderNodeRangeIn } from './node-version.ts';
import { environmentCommands, pythonProjectAbove, pythonVersionFileOf } from './python.ts';
import { inFolder } from './template.ts';

export interface WorkflowNeeds {
  readonly node: NodeVersion;
  /** The file that states the Python of the virtual environments. Without one, they get the Python of Ubuntu. */
  readonly pythonFile?: string | undefined;
  readonly packages: readonly string[];
  /** Shell commands, which run in the folder of the workflow. */
  readonly build: readonly string[];
  readonly usesGo: boolean;
  /** One line for each thing that the workflow does not provide. */
  readonly gaps: readonly string[];
  /** One line for each command of `build` that may differ from the user's own. */
  readonly doubts: readonly string[];
}

/** Linux programs run in the namespaces that this package creates. Protocols and Node programs do not need it. */
export const sandboxPackage = 'bubblewrap';

interface Part extends Partial<WorkflowNeeds> {
  /** A build whose output a program may load, although no command names that output. */
  readonly possibleBuild?: string | undefined;
}

/** The real folders of a program. */
interface Place {
  /** The jobs run here. */
  readonly folder: string;
  readonly cwd: string;
}

/** `folder` is the folder in which the jobs run. */
export function needsOf(folder: string, scenarios: readonly string[]): WorkflowNeeds {
  const folders = foldersUpToRepository(resolve(folder));
  const { setUp, install } = packageManagerIn(folder);
  const parts: readonly Part[] = [
    { build: [...setUp, install], doubts: doubtsOfNodeRangeIn(folders) },
    ...scenarios.flatMap((file) => needsOfScenario(file, resolve(folder))),
  ];
  const union = (key: Exclude<keyof WorkflowNeeds, 'node' | 'pythonFile' | 'usesGo'>) => [
    ...new Set(parts.flatMap((part) => part[key] ?? [])),
  ];
  const build = union('build');
  const unusedBuilds = [...new Set(parts.map((part) => part.possibleBuild))]
    .filter((command) => command !== undefined && !build.includes(command))
    .map((command) => `the workflow does not run \`${command}\`; add it if your programs load its output`);
  return {
    node: nodeVersionIn(folders),
    pythonFile: parts.find((part) => part.pythonFile)?.pythonFile,
    packages: union('packages'),
    build,
    usesGo: parts.some((part) => part.usesGo),
    gaps: union('gaps'),
    doubts: [...union('doubts'), ...unusedBuilds],
  };
}

/** npm enforces `devEngines`, and pnpm and Yarn 1 enforce `engines`. */
function doubtsOfNodeRangeIn(folders: readonly string[]): readonly string[] {
  const range = olderNodeRangeIn(folders);
  if (range === undefined) return [];
  const problem = `${relative('.', range.file)} allows only Node ${range.version}`;
  return [`${problem}; if your package manager enforces that, also allow the workflow's Node`];
}

function needsOfScenario(file: string, folder: string): readonly Part[] {
  const text = readText(file);
  if (!hasPrograms({ file, text })) return [];
  const source = readSource(text, file);
  // The key is an error until the user has done its tasks.
  if (source instanceof SourceDocument) source.document.delete('todo');
  const parsed = parseScenario(source instanceof SourceDocument ? source : text, file, knownNamesOf([]), {
    absolutePath: resolve(file),
    readCompose: (request) => readCompose(request, dirname(file)),
  });
  if ('errors' in parsed) {
    const errors = parsed.errors.slice(0, 1).map(({ remedy, ...error }) => formatError(error));
    const gaps = [`the commands of ${file} are unknown, because it has an error:`, ...errors];
    return [{ packages: [sandboxPackage], gaps }];
  }
  const programs = (parsed.scenario.programs ?? []).flatMap(versionsOf);
  return programs.flatMap((program) => needsOfProgram(program, dirname(file), folder));
}

function needsOfProgram(program: ProgramPlan, scenarioFolder: string, folder: string): readonly Part[] {
  const place = { folder, cwd: cwdOnRealMachine(program, scenarioFolder) };
  const commands = hostCommandsOf(program).flatMap(commandsIn);
  const stated = commands.map(([name]) => name);
  const expanded = commands.flatMap((command) => withCalledScript(command, place));
  const modules = [
    ...(program.run === undefined ? [] : [resolve(scenarioFolder, program.run)]),
    ...expanded.flatMap((command) => modulesOf(command, place)),
  ];
  const otherFiles = expanded
    .flatMap((command) => operandFilesOf(command, place))
    .filter((file) => !modules.includes(file));
  // An installed tool brings its interpreter, but a script of the project does not.
  const hasScript = stated.some((name) => name.includes('/') && !isAbsolute(name) && !environmentOf(name, place));
  const interpreters = hasScript
    ? [...binariesOf(program, scenarioFolder).keys()].flatMap((name) => commandsIn([name]).flat())
    : [];
  const browser = isPageProgram(program, scenarioFolder) ? skeletons.page?.prepare : undefined;
  return [
    { packages: program.run === undefined || browser !== undefined ? [sandboxPackage] : [] },
    ...[...new Set([...stated, ...interpreters])].map((name) => needsOfCommand(name, place)),
    ...modules.flatMap((file) => needsOfModule(file, place)),
    ...otherFiles.filter((file) => isOutput(file, place)).map((file) => missingOutput(file, place)),
    { possibleBuild: program.image === undefined && program.exec ? buildAbove(place.cwd, place) : undefined },
    { build: browser === undefined ? [] : [`${packageManagerIn(folder).exec} ${browser}`] },
  ];
}

/** These words come before the name of another command. */
const prefix =
  /^(if|then|elif|else|while|until|do|!|\{|exec|command|env|nohup|time|timeout|nice|-.*|\d[\d.]*[smh]?|\w+=.*)$/;
const shellWord =
  /^(fi|for|done|case|esac|\.|break|cd|continue|echo|eval|exit|export|kill|printf|read|set|shift|source|test|trap|ulimit|umask|unset|wait)$/;

/** The commands that these words start, also through `env` or `sh -c`. */
function commandsIn(words: readonly string[]): readonly Command[] {
  const start = words.findIndex((word) => !prefix.test(word));
  const [name = '', ...args] = start < 0 ? [] : words.slice(start);
  if (!/^[\w./$"][^<>]*$/.test(name) || shellWord.test(name)) return [];
  const [option = '', script] = args;
  const hasScript = /^(ba)?sh$/.test(basename(name)) && /^-\w*c$/.test(option) && script !== undefined;
  return hasScript ? [[name], ...simpleCommandsOf(['/bin/sh', '-c', script]).flatMap(commandsIn)] : [[name, ...args]];
}

function withCalledScript(command: Command, { cwd }: Place): readonly Command[] {
  const name = scriptCalledBy(command);
  return name === undefined ? [command] : commandsOf(name, manifestIn(cwd)?.scripts ?? {}).flatMap(commandsIn);
}

/** The JavaScript and TypeScript files that a command names. They need not exist yet. */
function modulesOf([name, ...args]: Command, { cwd }: Place): readonly string[] {
  const isOperand = (word: string, index: number) =>
    !word.startsWith('-') && !optionWithValue.test(args[index - 1] ?? '');
  const main = basename(name) === 'node' ? args.find(isOperand) : undefined;
  const paths = [name, ...args].filter((word) => word === main || /\.[cm]?[jt]sx?$/.test(word));
  // `node -e` takes code, and a shell line may have variables.
  return paths.filter((word) => /^[\w.][\w@./-]{0,254}$/.test(word)).map((path) => resolve(cwd, moduleOf(path, cwd)));
}

function operandFilesOf([, ...args]: Command, { cwd }: Place): readonly string[] {
  return args
    .map((word) => resolve(cwd, word.replace(/^-.*?=/, '')))
    .filter((path) => unlessFileError(() => kindOfPath(path)) === 'file');
}

function needsOfModule(file: string, place: Place): readonly Part[] {
  const [ownPath = file] = file.split(/[/\\]node_modules[/\\]/);
  const installation = needsOfNodePackage(ownPath === file ? dirname(file) : ownPath, place);
  if (ownPath !== file) return [installation];
  const build = buildAbove(dirname(file), place);
  if (!isOutput(file, place)) return [installation, { possibleBuild: build }];
  if (build === undefined) return [installation, missingOutput(file, place)];
  const doubt = `${relative(place.folder, file)}: git ignores this file; check that \`${build}\` writes it`;
  return [installation, { build: [build], doubts: [doubt] }];
}

/** Whether a fresh checkout lacks this file, also after its packages are installed. */
function isOutput(file: string, place: Place): boolean {
  const isInstalled = /[/\\](node_modules|site-packages)[/\\]/.test(file) || environmentOf(file, place) !== undefined;
  return !isInstalled && isIgnored(file, place.folder);
}

function missingOutput(file: string, { folder }: Place): Part {
  return gap(relative(folder, file), 'git ignores this file, and the workflow does not build it');
}

/** The command for the nearest `build` script. A build may copy `package.json` into its output. */
function buildAbove(start: string, place: Place): string | undefined {
  const root = foldersUpToRepository(start).find(
    (each) => manifestIn(each)?.scripts?.build !== undefined && !isOutput(join(each, 'package.json'), place),
  );
  return root && buildIn(root, place);
}

function buildIn(root: string, { folder }: Place): string {
  return inFolder(relative(folder, root), `${packageManagerIn(root).name} run build`);
}

function gap(name: string, reason: string): Partial<WorkflowNeeds> {
  return { gaps: [`${name}: ${reason}`] };
}

function needsOfCommand(name: string, place: Place): Partial<WorkflowNeeds> {
  const { folder, cwd } = place;
  if (name.includes('$')) return gap(name, 'its name depends on a variable');
  if (!name.includes('/') || isAbsolute(name)) return needsOfSystemCommand(name, place);
  const installation = /^(|.*\/)node_modules\/\.bin\//.exec(name)?.[1];
  if (installation !== undefined) {
    const { build = [] } = needsOfNodePackage(resolve(cwd, installation), place);
    // The tools of a service that needs an older Node need it too.
    const bin = withForwardSlashes(relative(folder, dirname(resolve(cwd, name))));
    return { build: basename(name) === 'node' ? [...build, `export PATH="$PWD"/${shellQuoted(bin)}:"$PATH"`] : build };
  }
  const environment = environmentOf(name, place);
  if (environment !== undefined) return needsOfEnvironment(environment, place);
  const path = resolve(cwd, name);
  const mayBeBinary = !/\.(sh|py|rb|[cm]?js)$/.test(name) && !isScript(path);
  const go = mayBeBinary ? goBuildOf(path) : undefined;
  if (go !== undefined) {
    const doubts = go.doubt === undefined ? [] : [`${name}: ${go.doubt}`];
    return { usesGo: true, build: [inFolder(relative(folder, go.module), go.command)], doubts };
  }
  return gap(
    name,
    mayBeBinary ? 'the workflow does not build this file' : 'init does not look for the commands of this script',
  );
}

/** Installs the package of `start`, and builds the libraries of the repository on which it depends. */
function needsOfNodePackage(start: string, place: Place): Partial<WorkflowNeeds> {
  const libraries = librariesOf(start, place).flatMap((library) => [
    ...installationOf(library, place),
    ...(manifestIn(library)?.scripts?.build === undefined ? [] : [buildIn(library, place)]),
  ]);
  return { build: [...installationOf(start, place), ...libraries] };
}

/** The project's installation leaves out a package with its own lock file, such as one that holds an older Node. */
function installationOf(start: string, place: Place): readonly string[] {
  const { root, setUp, install } = packageManagerIn(start);
  if (root === undefined || contains(root, place.folder) || isOutput(join(root, 'package.json'), place)) return [];
  return [...setUp, inFolder(relative(place.folder, root), install)];
}

/** The repository's own packages on which the package of `start` depends. Each comes after its own dependencies. */
function librariesOf(start: string, { folder }: Place): readonly string[] {
  const folders = packageFoldersOf(folder);
  const packages = new Map(folders.map((each) => [manifestIn(each)?.name, each]));
  const visited = new Set<string>();
  const withLibraries = (each: string | undefined): readonly string[] => {
    if (each === undefined || visited.has(each)) return [];
    visited.add(each);
    const { dependencies, devDependencies } = manifestIn(each) ?? {};
    const names = Object.keys({ ...dependencies, ...devDependencies });
    return [...names.flatMap((name) => withLibraries(packages.get(name))), each];
  };
  const own = foldersUpToRepository(start).find((each) => folders.includes(each));
  return withLibraries(own).slice(0, -1);
}

/** The virtual environment that has this command. A fresh clone lacks the folder, so its name counts too. */
function environmentOf(name: string, { cwd }: Place): string | undefined {
  const bin = dirname(resolve(cwd, name));
  const environment = dirname(bin);
  const isEnvironment = exists(join(environment, 'pyvenv.cfg')) || /venv|^\.?env$/.test(basename(environment));
  return basename(bin) === 'bin' && isEnvironment ? environment : undefined;
}

function needsOfEnvironment(environment: string, { folder, cwd }: Place): Partial<WorkflowNeeds> {
  const project = pythonProjectAbove(dirname(environment)) ?? pythonProjectAbove(cwd);
  const name = relative(folder, environment);
  if (!contains(repositoryOf(folder) ?? folder, environment)) return gap(name, 'it is outside of the repository');
  if (project === undefined) return gap(name, 'there is no requirements.txt or pyproject.toml for this environment');
  const commands = environmentCommands(withForwardSlashes(relative(project, environment)), project);
  const build = commands.map((each) => inFolder(relative(folder, project), each));
  const pythonFile = pythonVersionFileOf(project, foldersUpToRepository(project));
  return pythonFile === undefined ? { packages: ['python3-venv'], build } : { pythonFile, build };
}

/** The version in `postgresql-client-15`, `php8.2-cli` or `python3.11-minimal`, which differs between distributions. */
const versionInName = /-\d+(\.\d+)?(?=-|$)|(?<=python3)\.\d+|\d+\.\d+/;

/** Servers that only the repository of their vendor has. */
const vendorPackage =
  /^(mongodb|elasticsearch|opensearch|cassandra|scylla|couchdb|clickhouse|emqx|confluent|mysql-community)/;

function needsOfSystemCommand(name: string, { cwd }: Place): Partial<WorkflowNeeds> {
  if (['node', 'npm', 'npx', 'sh', '/bin/sh'].includes(name)) return {};
  const binary = findBinary(name, cwd);
  if (binary !== undefined && basePythonOf(binary) !== undefined)
    return gap(name, 'it comes from a virtual environment; write its path in the project, such as .venv/bin/NAME');
  const wellKnown = debianPackages.get(name.replace(/^\/usr\/s?bin\//, ''));
  if (wellKnown !== undefined) {
    const lacksPackages = wellKnown.startsWith('python') && pythonProjectAbove(cwd) !== undefined;
    const reason = "it lacks your project's Python packages; if it needs them, write .venv/bin/python";
    return { packages: [wellKnown], ...(lacksPackages && gap(name, reason)) };
  }
  if (binary === undefined) return gap(name, 'it is not installed here, so its package is unknown');
  // A link may have its own package: redis-server links to a binary of redis-tools.
  const paths = [join(realpathSync(dirname(binary)), basename(binary)), realpathSync(binary)];
  const owner = paths.map(debianPackageOf).find(Boolean);
  if (owner === undefined) return gap(name, `no Debian package owns ${binary}`);
  if (owner.isEssential) return {};
  if (vendorPackage.test(owner.name)) return gap(name, `it belongs to ${owner.name}, which Ubuntu 24.04 does not have`);
  if (versionInName.test(owner.name) && /\d/.test(name))
    return gap(name, `it belongs to ${owner.name}, and Ubuntu 24.04 may have another version`);
  const unversioned = owner.name.replace(/^openjdk-\d+/, 'default').replace(versionInName, '');
  return { packages: [unversioned] };
}
