/** Replaces the bindings of Node's `fs` with the simulated file system. The allow list refuses the rest. */
import { BuiltinModule, binding, internal, replace } from '../system.ts';
import { wallUs } from '../time.ts';
import { copyOperations } from './copies.ts';
import { close, linuxFlags, open } from './descriptors.ts';
import { directoryOperations, opendir } from './directories.ts';
import { FileHandle } from './file-handle.ts';
import { validDescriptor, validMode } from './formats.ts';
import { poolJobClasses } from './jobs.ts';
import { metadataByDescriptor, metadataByPath } from './metadata.ts';
import { installNativeReaders } from './native-readers.ts';
import { installWorkingDirectory } from './paths.ts';
import { copyFile, readFile, readWriteOperations, writeFile } from './transfers.ts';
import { installWatchers } from './watchers.ts';
import { asBindingFunction, type FsOperation, installDiskCompletions, withoutDiskWait } from './work.ts';

type Operations = Readonly<Record<string, FsOperation>>;

const byPath: Operations = {
  ...metadataByPath,
  ...directoryOperations,
  ...copyOperations,
  open: (path, flags, mode) => open(path, linuxFlags(flags), mode),
  *openFileHandle(path, flags, mode) {
    return new FileHandle(yield* open(path, linuxFlags(flags), mode));
  },
  *readFileUtf8(file, flags) {
    return (yield* readFile(file, flags)).toString();
  },
  writeFileUtf8: (file, text, flags, mode) => writeFile(file, Buffer.from(text), flags, mode),
  copyFile: (from, to, mode) => copyFile(from, to, validMode(mode)),
};

const byDescriptor: Operations = {
  ...metadataByDescriptor,
  ...readWriteOperations,
  close: (fd) => withoutDiskWait(() => close(fd)),
};

function bindingFunctionsOf(operations: Operations, adapt = (operation: FsOperation) => operation) {
  return Object.fromEntries(
    Object.entries(operations).map(([name, operation]) => [name, asBindingFunction(name, adapt(operation))]),
  );
}

function withValidDescriptor(operation: FsOperation): FsOperation {
  return (fd, ...rest) => operation(validDescriptor(fd), ...rest);
}

/** These functions of `node:fs` have captured a native job class, or the real clock, when Node started. */
const capturingFunctions = [
  'readFile',
  'writeFile',
  'utimes',
  'utimesSync',
  'futimes',
  'futimesSync',
  'lutimes',
  'lutimesSync',
  '_toUnixTimestamp',
];

/** Loads `node:fs` again, and takes the capturing functions from that instance. Call it after the binding is replaced. */
function reloadCapturingFunctions(): void {
  const utilities = internal('internal/fs/utils');
  const { toUnixTimestamp } = utilities;
  replace(utilities, {
    // A negative number stands for the current time.
    toUnixTimestamp: (time: number, name?: string) =>
      Number.isFinite(time) && time < 0 ? Math.floor(wallUs() / 1_000) / 1_000 : toUnixTimestamp(time, name),
  });
  const reloaded = new BuiltinModule('fs').compileForInternalLoader();
  replace(internal('fs'), Object.fromEntries(capturingFunctions.map((name) => [name, reloaded[name]])));
}

export function installFiles(): void {
  replace(binding('fs'), {
    ...bindingFunctionsOf(byPath),
    ...bindingFunctionsOf(byDescriptor, withValidDescriptor),
    ...poolJobClasses,
    FileHandle,
  });
  replace(binding('fs_dir'), bindingFunctionsOf({ opendir, opendirSync: opendir }));
  // Some parts of Node read files in C++, without these bindings.
  installNativeReaders();
  reloadCapturingFunctions();
  installDiskCompletions();
  installWatchers();
  installWorkingDirectory();
}
