/**
 * Node reads, writes and copies whole files in a single job of the thread pool. This file replaces the job classes
 * of the native `fs` binding.
 */
import type { NodeInternal } from '../system.ts';
import { copyDirectory } from './copies.ts';
import { bytesOf } from './formats.ts';
import { readFile, writeFile } from './transfers.ts';
import { type FsOperation, runInPool } from './work.ts';

/** `operation` does the simulated file I/O. Node sets `ondone`, which gets the error, the value and `extraResults`. */
function jobClass(name: string, operation: FsOperation, ...extraResults: unknown[]) {
  return class {
    readonly run: () => void;
    ondone: NodeInternal;

    constructor(...args: unknown[]) {
      this.run = () => runInPool(name, operation(...args), (...outcome) => this.ondone(...outcome, ...extraResults));
    }
  };
}

const noDescriptor = -1;

export const poolJobClasses = {
  ReadFileJob: jobClass('readFile', readFile, noDescriptor),
  WriteFileJob: jobClass('writeFile', (path, flags, mode, data) => writeFile(path, bytesOf(data), flags, mode)),
  CpDirJob: jobClass('cp', copyDirectory),
};
