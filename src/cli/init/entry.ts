/**
 * Finds the entry file of a Node application in its `package.json`. It follows a script that starts one file with Node
 * or with a well-known wrapper. If the `start` script is of another kind, `main` counts only if a script starts that file.
 * Otherwise it finds nothing, and `init` asks.
 */
import { basename, join, relative } from 'node:path';
import { getTsconfig } from 'get-tsconfig';
import { z } from 'zod';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { jsonIn, lenient, manifestIn } from '../../base/files/manifest.ts';
import { kindOfPath } from '../../base/files/read.ts';

/** An application, and how it starts. */
export interface EntryPoint {
  /** Relative to the working directory. */
  readonly file: string;
  /** Undefined for Node, whose file runs with `run`. */
  readonly linux?: LinuxStart;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** A task for each part of the script that the scenario does not repeat. */
  readonly todos: readonly string[];
}

interface LinuxStart {
  readonly language: 'python' | 'go';
  /** The folder that lists the dependencies, relative to the working directory. The commands run in it. */
  readonly root: string;
  exec(port: number): string;
  /** The commands that install the dependencies, or that build the binary. */
  readonly prepare: readonly string[];
  /** The Python of the application's virtual environment, relative to `root`. */
  readonly python?: string | undefined;
}

const nestSettings = z.object({ sourceRoot: lenient(z.string()), entryFile: lenient(z.string()) });

export function entryIn(folder: string): EntryPoint | undefined {
  const { main, scripts = {} } = manifestIn(folder) ?? {};
  const mainFile = main ? sourceOf(main, folder) : undefined;
  if (scripts.start !== undefined)
    return entryOfScript('start', scripts, folder) ?? entryOfMain(mainFile, scripts, folder);
  // Without a script, `npm start` runs server.js.
  const file = sourceOf('server.js', folder) ?? mainFile;
  return file === undefined ? entryOfScript('dev', scripts, folder) : plainEntry(file);
}

/** `main` may be a library, so a script must start it too. With arguments, that script may do another task. */
function entryOfMain(file: string | undefined, scripts: Scripts, folder: string): EntryPoint | undefined {
  const [first, ...others] = Object.keys(scripts)
    .map((name) => entryOfScript(name, scripts, folder))
    .filter((entry) => entry?.file === file && entry?.args.length === 0);
  if (first === undefined) return undefined;
  const entry = others.length === 0 ? first : plainEntry(first.file);
  return {
    ...entry,
    todos: [`check that ${file} is the application that \`${scripts.start}\` starts`, ...entry.todos],
  };
}

export function plainEntry(file: string): EntryPoint {
  return { file, args: [], env: {}, todos: [] };
}

export function isNodeFile(path: string): boolean {
  return /\.[cm]?[jt]sx?$|(^|[/\\])[^./\\]+$/.test(path) && kindOfPath(path) === 'file';
}

type Words = readonly string[];
type Scripts = Readonly<Record<string, string>>;

const assignment = /^(\w+)=(.*)$/;

/** The name of the script that this command of a package manager may run. */
export function scriptCalledBy(words: Words): string | undefined {
  return /^(?:npm|pnpm|yarn|bun) (?:run )?(\S+)$/.exec(words.join(' '))?.[1];
}

/** Returns the commands of a script, in order. A call of another script is replaced with that script's commands. */
export function commandsOf(name: string, scripts: Scripts): readonly Words[] {
  // Each script is followed once, because scripts may call each other in a circle.
  const { [name]: script = '', [`pre${name}`]: before = '', ...others } = scripts;
  return `${before};${script}`.split(/&&|;/).flatMap((command) => {
    const [beforeOutput = ''] = command.split(/\||\d?>/);
    const quoted = beforeOutput.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? [];
    const words = quoted.map((word) => word.replace(/(['"])(.*?)\1/g, '$2'));
    const start = words.findIndex((word) => !assignment.test(word) && !['cross-env', 'env', 'npx'].includes(word));
    if (start < 0) return [];
    const own = words.slice(start);
    const variables = words.slice(0, start).filter((word) => assignment.test(word));
    const called = scriptCalledBy(own);
    const commands = called !== undefined && Object.hasOwn(others, called) ? commandsOf(called, others) : [own];
    return commands.map((each) => [...variables, ...each]);
  });
}

function entryOfScript(name: string, scripts: Scripts, folder: string): EntryPoint | undefined {
  const commands = commandsOf(name, scripts);
  const earlier = commands.slice(0, -1).map((words) => words.join(' '));
  const words = commands.at(-1) ?? [];
  // Any other `cd` may belong to a called script, and then ends with that script.
  const cwd = /^cd ([\w./-]+) *&&/.exec(scripts[name] ?? '')?.[1];
  const changesFolder = earlier.filter((command) => command.startsWith('cd ')).length > (cwd === undefined ? 0 : 1);
  const startsSeveral = words.includes('&');
  if (changesFolder || startsSeveral) return undefined;
  const start = words.findIndex((word) => !assignment.test(word));
  const [runner = '', ...rest] = words.slice(start);
  const entry = runner === 'nest' && cwd === undefined ? nestEntry(rest, folder) : nodeEntry(runner, rest, folder, cwd);
  if (entry === undefined) return undefined;
  const variables = words.slice(0, start).map((word) => word.split(/=(.*)/).slice(0, 2));
  // TypeScript runs without a build.
  const skipped = earlier.filter((command) => !(/\.[cm]?tsx?$/.test(entry.file) && /\b(tsc|build)\b/.test(command)));
  return {
    ...entry,
    env: { ...Object.fromEntries(variables.filter(([, value]) => !value?.includes('$'))), ...entry.env },
    todos: [
      ...skipped.map((command) => `check whether the application needs \`${command}\`, which tutti does not run`),
      ...entry.args.filter((word) => word.includes('$')).map((word) => `replace ${word} in args with its value`),
      ...entry.todos,
    ],
  };
}

function nestEntry([action, ...options]: Words, folder: string): EntryPoint | undefined {
  // A word after `start` names one application of a monorepo, or is the value of an option that may change the entry.
  if (action !== 'start' || options.some((word) => !word.startsWith('-'))) return undefined;
  const { sourceRoot = 'src', entryFile = 'main' } = jsonIn(join(folder, 'nest-cli.json'), nestSettings) ?? {};
  const file = sourceOf(join(sourceRoot, entryFile), folder);
  return file === undefined ? undefined : plainEntry(file);
}

const runners = ['node', 'nodemon', 'tsx', 'ts-node', 'ts-node-esm', 'ts-node-dev', 'tsnd'];
const preloadOption = /^(-r|--require|--import)$/;
export const optionWithValue = /^(-r|--require|--import|--loader|--env-file.*|--watch-path|--tsconfig|-P|--project)$/;
const nodemonOptionWithValue = /^(-w|--watch|-e|--ext|-i|--ignore|-x|--exec|-d|--delay|--config)$/;

function nodeEntry(runner: string, given: Words, folder: string, cwd = '.'): EntryPoint | undefined {
  if (!runners.includes(basename(runner))) return undefined;
  const words = runner === 'tsx' && given[0] === 'watch' ? given.slice(1) : [...given];
  const options: (readonly [name: string, value: string])[] = [];
  while (words[0]?.startsWith('-')) {
    const [name = '', value] = words.shift()?.split(/=(.*)/) ?? [];
    const takesValue = optionWithValue.test(name) || (runner === 'nodemon' && nodemonOptionWithValue.test(name));
    options.push([name, value ?? (takesValue ? words.shift() : undefined) ?? '']);
  }
  const isBareNodemon = runner === 'nodemon' && options.length === 0;
  const [path = isBareNodemon ? '.' : undefined, ...args] = words;
  const file = path && sourceOf(join(cwd, moduleOf(path, join(folder, cwd))), folder);
  if (!file) return undefined;
  const preloads = options.filter(([name]) => preloadOption.test(name)).flat();
  const envFiles = options.filter(([name]) => name.startsWith('--env-file'));
  return {
    file,
    // nodemon also takes its own options after the file.
    args: runner === 'nodemon' && !args.includes('--') ? [] : args.slice(args.indexOf('--') + 1),
    env: preloads.length === 0 ? {} : { NODE_OPTIONS: preloads.join(' ') },
    todos: envFiles.map(([, path]) => `add the variables of ${path} to env, because run has no --env-file`),
  };
}

/** `node .` starts the `main` of the package. */
export function moduleOf(path: string, cwd: string): string {
  return /^\.\/?$/.test(path) ? (manifestIn(cwd)?.main ?? 'index.js') : path;
}

/**
 * Resolves a path as Node does. For the output of a build, prefers the TypeScript source: tutti runs it without a
 * build, so it never tests stale code.
 */
function sourceOf(path: string, folder: string): string | undefined {
  const stem = withForwardSlashes(relative(folder, join(folder, path))).replace(/\.[cm]?js$/, '');
  const { outDir, rootDir } = compilerOptionsIn(folder);
  const outputs = outDir === undefined ? ['dist', 'build'] : [withForwardSlashes(join(outDir))];
  const output = outputs.map((each) => each.replace(/\/?$/, '/')).find((each) => stem.startsWith(each));
  const roots = rootDir === undefined ? ['src', '.'] : [rootDir];
  const sources = output === undefined ? [] : roots.map((root) => join(root, stem.slice(output.length)));
  const typeScript = (base: string) => ['.ts', '.mts', '.cts', '/index.ts'].map((ending) => base + ending);
  return [...sources.flatMap(typeScript), path, `${path}.js`, `${path}/index.js`, ...typeScript(stem)]
    .map((each) => join(folder, each))
    .find(isNodeFile);
}

function compilerOptionsIn(folder: string): { readonly outDir?: string; readonly rootDir?: string } {
  if (kindOfPath(join(folder, 'tsconfig.json')) !== 'file') return {};
  try {
    return getTsconfig(folder)?.config.compilerOptions ?? {};
  } catch {
    // The file may extend a package that is not installed yet.
    return {};
  }
}
