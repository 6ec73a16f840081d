/** Finds the main package of a Go application, and the command that builds a binary. */
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf, nearestWith, withForwardSlashes } from '../../base/files/folders.ts';
import { kindOfPath, readFolder } from '../../base/files/read.ts';
import { shellQuoted } from '../../base/shell.ts';
import { type EntryPoint, plainEntry } from './entry.ts';
import { goBuildInfoOf } from './go-build-info.ts';
import { textOrNothing } from './template.ts';

/** Takes the module's own main package, or else the only one in `cmd`. */
export function goEntryIn(folder: string): EntryPoint | undefined {
  const commands = namesIn(join(folder, 'cmd')).map((name) => join(folder, 'cmd', name));
  const [main, other] = isMainPackage(folder) ? [folder] : commands.filter(isMainPackage);
  return main === undefined || other !== undefined ? undefined : goEntry(main);
}

/** `path` is the folder of a main package, or one of its files. */
export function goEntry(path: string): EntryPoint | undefined {
  const main = path.endsWith('.go') && kindOfPath(path) === 'file' ? dirname(path) : path;
  const module = nearestWith('go.mod', ancestorsOf(resolve(main)));
  const file = mainFileOf(main);
  if (module === undefined || file === undefined) return undefined;
  const binary = shellQuoted(`./${withForwardSlashes(relative(module, join(main, 'app.bin')))}`);
  const prepare = [buildCommand(module, join(main, 'app.bin'), main)];
  return {
    ...plainEntry(file),
    linux: { language: 'go', root: relative('.', module) || '.', exec: () => binary, prepare },
  };
}

interface GoBuild {
  /** The command runs in this folder. */
  readonly module: string;
  readonly command: string;
  /** Says why the command may build another program than the one that the user has tested. */
  readonly doubt: string | undefined;
}

/**
 * Repeats the build that the binary has recorded. Without a record, the source of `NAME` is the main package `cmd/NAME`,
 * or else the one beside the binary.
 */
export function goBuildOf(binary: string): GoBuild | undefined {
  const module = nearestWith('go.mod', ancestorsOf(dirname(binary)));
  if (module === undefined) return undefined;
  const info = goBuildInfoOf(binary);
  const guesses = [join(module, 'cmd', basename(binary)), dirname(binary)];
  const main = (info?.main === undefined ? guesses : [join(module, info.main)]).find(isMainPackage);
  if (main === undefined) return undefined;
  const settings = new Map(info?.settings);
  let doubt = info === undefined ? 'init has guessed its command, because `go version -m` cannot read it' : undefined;
  // The workflow is committed, and `-X` often sets a key.
  if (/(^|[\s'"])--?X\b/.test(settings.get('-ldflags') ?? '')) {
    settings.delete('-ldflags');
    doubt = 'its command lacks your -ldflags, because the values of -X may be secrets';
  }
  return { module, command: buildCommand(module, binary, main, settings), doubt };
}

/** The settings that change what a program does. The others describe the machine or the commit, or are defaults. */
const switches = ['-race', '-msan', '-asan', '-trimpath'];
const flagsWithValue = ['-tags', '-gcflags', '-asmflags', '-ldflags'];
const variables = ['GOEXPERIMENT', 'GOFIPS140'];

function buildCommand(
  module: string,
  binary: string,
  main: string,
  settings: ReadonlyMap<string, string> = new Map(),
): string {
  const word = (path: string) => shellQuoted(withForwardSlashes(`./${relative(module, path)}`).replace(/\/$/, ''));
  const recorded = (names: readonly string[]) => [...settings].filter(([name]) => names.includes(name));
  return [
    ...(settings.get('CGO_ENABLED') === '0' ? ['CGO_ENABLED=0'] : []),
    ...recorded(variables).map(([name, value]) => `${name}=${shellQuoted(value)}`),
    'go build',
    ...recorded(switches).map(([name]) => name),
    ...recorded(flagsWithValue).map(([name, value]) => `${name} ${shellQuoted(value)}`),
    `-o ${word(binary)} ${word(main)}`,
  ].join(' ');
}

function isMainPackage(folder: string): boolean {
  return mainFileOf(folder) !== undefined;
}

/** A generator such as `gen.go` has a `main` too, but a build constraint keeps it out of its package. */
function mainFileOf(folder: string): string | undefined {
  const files = namesIn(folder).filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'));
  return files
    .map((name) => join(folder, name))
    .find((file) => {
      const source = textOrNothing(file);
      return /^func main\(\)/m.test(source) && !/^\/\/go:build ignore/m.test(source);
    });
}

function namesIn(folder: string): readonly string[] {
  return kindOfPath(folder) === 'folder' ? readFolder(folder).map(({ name }) => name) : [];
}
