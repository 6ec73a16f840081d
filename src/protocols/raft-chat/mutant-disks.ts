/** Disk wrappers for mutants: each hides an error, or skips an operation. */
import { type CallbackDisk, type Disk, withPromises } from '../../contract/index.ts';

/** Reports a failed sync as done. */
export function ignoresSyncErrors(disk: Disk): Disk {
  return diskWith(disk, { sync: (file, done) => disk.sync(file, () => done(undefined, undefined)) });
}

/** Repeats a failed sync until the disk reports success. The first failure has already lost the bytes. */
export function repeatsSyncs(disk: Disk): Disk {
  const sync: CallbackDisk['sync'] = (file, done) => {
    disk.sync(file, (error) => (error === undefined ? done(undefined, undefined) : sync(file, done)));
  };
  return diskWith(disk, { sync });
}

/** Reports a failed write as done. */
export function ignoresWriteErrors(disk: Disk): Disk {
  const write: CallbackDisk['write'] = (file, offset, bytes, done) =>
    disk.write(file, offset, bytes, () => done(undefined, undefined));
  return diskWith(disk, { write });
}

/** Skips a write if the file already has these bytes. They may be in the page cache only. */
export function skipsEqualWrites(disk: Disk): Disk {
  const write: CallbackDisk['write'] = (file, offset, bytes, done) => {
    disk.read(file, offset, bytes.length, (error, found) => {
      const isEqual = error === undefined && bytes.every((byte, nth) => byte === found[nth]);
      if (isEqual) done(undefined, undefined);
      else disk.write(file, offset, bytes, done);
    });
  };
  return diskWith(disk, { write });
}

/** Reports an unreadable file as empty. */
export function readsErrorsAsEmpty(disk: Disk): Disk {
  const read: CallbackDisk['read'] = (file, offset, length, done) =>
    disk.read(file, offset, length, (error, bytes) => done(undefined, error === undefined ? bytes : new Uint8Array(0)));
  return diskWith(disk, { read });
}

/** Does not make a new name durable after a rename. */
export function forgetsRenames(disk: Disk): Disk {
  let isRenamed = false;
  return diskWith(disk, {
    rename: (from, to, done) => {
      isRenamed = true;
      disk.rename(from, to, done);
    },
    syncDirectory: (done) => {
      if (isRenamed) disk.list((error) => done(error, undefined));
      else disk.syncDirectory(done);
      isRenamed = false;
    },
  });
}

function diskWith(disk: Disk, parts: Partial<CallbackDisk>): Disk {
  return withPromises({ ...disk, ...parts });
}
