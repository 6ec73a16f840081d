/**
 * The `Disk` of one incarnation. It checks and copies the arguments, and turns each call into an operation whose
 * `effect` runs later. A wrong argument throws at once; a disk failure is passed to the callback, with the operation's
 * `valueOnError` in place of a result.
 */

import { copyOf } from '../../contract/bytes/index.ts';
import type { CallbackDisk, DiskCallback, DiskError } from '../../contract/index.ts';
import type { OperationId } from '../random/index.ts';
import type { FlatVolume } from './flat-volume.ts';
import type { DiskOperation, DiskResult } from './operations.ts';

export const maxFileBytes = 2 ** 30;

const noBytes = new Uint8Array(0);

/** The process that uses the disk. */
export interface DiskCaller {
  /** Rejects a call from outside the process's own event handlers. */
  check(call: keyof CallbackDisk): void;
  /** Whether the process lives to make the call. */
  passCrashPoint(): boolean;
}

export class ProcessDisk implements CallbackDisk {
  readonly #volume: () => FlatVolume;
  readonly #incarnation: number;
  readonly #caller: DiskCaller;

  /** `volume` mounts the file system on first use, so that an unused disk costs nothing. */
  constructor(volume: () => FlatVolume, incarnation: number, caller: DiskCaller) {
    this.#caller = caller;
    this.#volume = volume;
    this.#incarnation = incarnation;
  }

  readonly list = (done: DiskCallback<readonly string[]>): void => {
    this.#caller.check('list');
    const volume = this.#volume();
    volume.device.damagedFiles.lookFor(() => true);
    this.#issue(
      {
        kind: 'list',
        maskedName: 'directory',
        diskArguments: [],
        valueOnError: [],
        effect: () => succeeded([...volume.cached().keys()].sort()),
      },
      done,
    );
  };

  readonly size = (file: string, done: DiskCallback<number>): void => {
    this.#caller.check('size');
    const volume = this.#volume();
    volume.device.damagedFiles.lookFor((damaged) => damaged === file);
    const maskedName = volume.names.maskedNameOf(file);
    const effect = () => {
      const found = volume.cached().get(file);
      return found === undefined ? fileMissing(file, 0) : succeeded(found.size);
    };
    this.#issue({ kind: 'size', maskedName, diskArguments: [file], valueOnError: 0, effect }, done);
  };

  readonly read = (file: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void => {
    this.#caller.check('read');
    const volume = this.#volume();
    volume.device.damagedFiles.lookFor((damaged) => damaged === file);
    const maskedName = volume.names.maskedNameOf(file);
    checkCount('offset', offset);
    checkCount('length', length);
    const effect = () => {
      const found = volume.cached().get(file);
      if (found === undefined) return fileMissing(file, noBytes);
      if (offset + length > found.size) {
        return failed('range', `${file} has ${found.size} bytes, not ${length} from ${offset}`, noBytes);
      }
      return succeeded(found.read(offset, length));
    };
    this.#issue(
      { kind: 'read', maskedName, diskArguments: [file, offset, length], valueOnError: noBytes, effect },
      done,
    );
  };

  readonly write = (file: string, offset: number, bytes: Uint8Array, done: DiskCallback): void => {
    this.#caller.check('write');
    const volume = this.#volume();
    const maskedName = volume.names.maskedNameOf(file);
    checkCount('offset', offset);
    if (!(bytes instanceof Uint8Array)) throw new TypeError(`the data written to ${file} is not a Uint8Array`);
    checkSize(file, offset + bytes.length);
    const copy = copyOf(bytes);
    const effect = (operationId: OperationId) => {
      let found = volume.cached().get(file);
      if (volume.device.isFull && offset + copy.length > (found?.size ?? -1)) return this.#refuseGrowth(file);
      found ??= volume.create(file, operationId);
      found.write(offset, copy, operationId);
      return succeeded(undefined);
    };
    this.#issue(
      { kind: 'write', maskedName, diskArguments: [file, offset, copy], valueOnError: undefined, effect },
      done,
    );
  };

  readonly truncate = (file: string, size: number, done: DiskCallback): void => {
    this.#caller.check('truncate');
    const volume = this.#volume();
    const maskedName = volume.names.maskedNameOf(file);
    checkCount('size', size);
    checkSize(file, size);
    const effect = (operationId: OperationId) => {
      const found = volume.cached().get(file);
      if (found === undefined) return fileMissing(file, undefined);
      if (volume.device.isFull && size > found.size) return this.#refuseGrowth(file);
      found.truncate(size, operationId);
      return succeeded(undefined);
    };
    this.#issue({ kind: 'truncate', maskedName, diskArguments: [file, size], valueOnError: undefined, effect }, done);
  };

  readonly sync = (file: string, done: DiskCallback): void => {
    this.#caller.check('sync');
    const volume = this.#volume();
    const maskedName = volume.names.maskedNameOf(file);
    const found = volume.cached().get(file);
    // The sync covers only the sectors that are dirty now.
    const snapshot = found?.snapshot();
    const effect = (operationId: OperationId) => {
      if (found === undefined || snapshot === undefined) return fileMissing(file, undefined);
      if (!volume.device.faultInjector.isLyingSync(operationId)) volume.sync(found, snapshot, maskedName);
      return succeeded(undefined);
    };
    // After a failed sync the cache keeps the sectors (mode 1), or evicts them (mode 2).
    const fail = (mode: 1 | 2) => {
      if (snapshot !== undefined) found?.failSync(snapshot, mode === 2);
    };
    this.#issue({ kind: 'sync', maskedName, diskArguments: [file], valueOnError: undefined, effect, fail }, done);
  };

  readonly rename = (from: string, to: string, done: DiskCallback): void => {
    this.#caller.check('rename');
    const volume = this.#volume();
    const maskedName = `${volume.names.maskedNameOf(from)}>${volume.names.maskedNameOf(to)}`;
    const effect = (operationId: OperationId) => {
      if (volume.cached().get(from) === undefined) return fileMissing(from, undefined);
      volume.rename(from, to, operationId);
      return succeeded(undefined);
    };
    this.#issue({ kind: 'rename', maskedName, diskArguments: [from, to], valueOnError: undefined, effect }, done);
  };

  readonly remove = (file: string, done: DiskCallback): void => {
    this.#caller.check('remove');
    const volume = this.#volume();
    const maskedName = volume.names.maskedNameOf(file);
    const effect = (operationId: OperationId) => {
      if (volume.cached().get(file) === undefined) return fileMissing(file, undefined);
      volume.remove(file, operationId);
      return succeeded(undefined);
    };
    this.#issue({ kind: 'remove', maskedName, diskArguments: [file], valueOnError: undefined, effect }, done);
  };

  readonly syncDirectory = (done: DiskCallback): void => {
    this.#caller.check('syncDirectory');
    const volume = this.#volume();
    const { lastSequence } = volume.journal;
    const effect = (operationId: OperationId) => {
      if (!volume.device.faultInjector.isLyingSync(operationId)) volume.syncDirectory(lastSequence);
      return succeeded(undefined);
    };
    // The file system's journal keeps unsynced names: the next sync may still make them durable.
    const fail = () => {};
    this.#issue(
      { kind: 'syncDirectory', maskedName: 'directory', diskArguments: [], valueOnError: undefined, effect, fail },
      done,
    );
  };

  #refuseGrowth(file: string): DiskResult<undefined> {
    this.#volume().device.faultInjector.countRefusedWrite();
    return failed('full', `there is no room for ${file} to grow`, undefined);
  }

  #issue<Value>(operation: DiskOperation<Value>, done: DiskCallback<Value>): void {
    if (typeof done !== 'function') throw new TypeError(`${operation.kind} takes a callback, not ${typeof done}`);
    if (this.#caller.passCrashPoint()) this.#volume().device.operations.issue(this.#incarnation, operation, done);
  }
}

function succeeded<Value>(value: Value): DiskResult<Value> {
  return { error: undefined, value };
}

function failed<Value>(code: DiskError['code'], message: string, value: Value): DiskResult<Value> {
  return { error: { code, message }, value };
}

function fileMissing<Value>(file: string, value: Value): DiskResult<Value> {
  return failed('missing', `there is no file ${file}`, value);
}

function checkCount(what: string, count: number): void {
  if (!(Number.isSafeInteger(count) && count >= 0)) {
    throw new RangeError(`${what} is a non-negative integer, not ${String(count)}`);
  }
}

function checkSize(file: string, size: number): void {
  if (size > maxFileBytes) {
    throw new RangeError(`${file} would have ${size} bytes; a simulated file has at most ${maxFileBytes}`);
  }
}
