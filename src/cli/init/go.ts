/** Finds the main package of a Go application, and the command that builds a binary. */
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf, nearestWith, withForwardSlashes } from '../../base/files/folders.ts';
import { kindOf, readFolder } from '../../base/files/read.ts';
import { shellQuoted } from '../../base/shell.ts';
import { type Entry, plainEntry } from './entry.ts';
import { textOrNothing } from './template.ts';

/** Takes the module's own main package, or else the only one in `cmd`. */
export function goEntryIn(folder: string): Entry | undefined {
  const commands = namesIn(join(folder, 'cmd')).map((name) => join(folder, 'cmd', name));
  const [main, other] = isMainPackage(folder) ? [folder] : commands.filter(isMainPackage);
  return main === undefined || other !== undefined ? undefined : goEntry(main);
}

/** `path` is the folder of a main package, or one of its files. */
export function goEntry(path: string): Entry | undefined {
  const main = path.endsWith('.go') && kindOf(path) === 'file' ? dirname(path) : path;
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

/**
 * The command that builds a binary, and the module in which that command runs. The source of `NAME` is the main package
 * `cmd/NAME`, or else the one beside the binary.
 */
export function goBuildOf(binary: string): { readonly module: string; readonly command: string } | undefined {
  const module = nearestWith('go.mod', ancestorsOf(dirname(binary)));
  if (module === undefined) return undefined;
  const main = [join(module, 'cmd', basename(binary)), dirname(binary)].find(isMainPackage);
  return main === undefined ? undefined : { module, command: buildCommand(module, binary, main) };
}

function buildCommand(module: string, binary: string, main: string): string {
  const word = (path: string) => shellQuoted(withForwardSlashes(`./${relative(module, path)}`).replace(/\/$/, ''));
  return `go build -o ${word(binary)} ${word(main)}`;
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
  return kindOf(folder) === 'folder' ? readFolder(folder).map(({ name }) => name) : [];
}
