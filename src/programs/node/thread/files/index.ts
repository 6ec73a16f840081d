/** Replaces the bindings of Node's `fs` with the simulated file system. Unknown functions are refused. */
import { binding, execAdvice, refuseUnsimulated, replace } from '../system.ts';
import { copyOperations } from './copies.ts';
import { close, linuxFlags, open } from './descriptors.ts';
import { directoryOperations, opendir } from './directories.ts';
import { FileHandle } from './file-handle.ts';
import { validDescriptor, validMode } from './formats.ts';
import { poolJobClasses, rebindPoolJobClasses } from './jobs.ts';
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
  opendir,
  opendirSync: opendir,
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

const { FSReqCallback, StatWatcher } = binding('fs');
/** A pool job reads, writes or copies whole files in one task of Node's thread pool. */
const classes: Readonly<Record<string, unknown>> = { FSReqCallback, StatWatcher, FileHandle, ...poolJobClasses };

function replacementOf(name: string): unknown {
  const onDescriptor = byDescriptor[name];
  if (onDescriptor) return asBindingFunction(name, (fd, ...rest) => onDescriptor(validDescriptor(fd), ...rest));
  if (byPath[name]) return asBindingFunction(name, byPath[name]);
  // Not an arrow function: `name` may be a class, and `new` must reach this error too.
  function refused(): never {
    refuseUnsimulated(`${name} of Node's fs binding`, execAdvice());
  }
  return classes[name] ?? refused;
}

export function installFiles(): void {
  for (const owner of [binding('fs'), binding('fs_dir')]) {
    const names = Object.keys(owner).filter((name) => typeof owner[name] === 'function');
    replace(owner, Object.fromEntries(names.map((name) => [name, replacementOf(name)])));
  }
  // Some parts of Node read files in C++, without these bindings.
  installNativeReaders();
  rebindPoolJobClasses();
  installDiskCompletions();
  installWatchers();
  installWorkingDirectory();
}
