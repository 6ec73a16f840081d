/**
 * The handles of `fs.watch` and `fs.watchFile`. Node's `fs` already holds references to their classes, so only their
 * methods are replaced. The real handles never start.
 */
import { AsyncResource } from 'node:async_hooks';
import { posix } from 'node:path';
import { isFailure } from '../../../machine/failure.ts';
import { keepAlive, queueWork, subscribe } from '../event-loop.ts';
import { binding, internal, type NodeInternal, replace, simulator, simulatorOneWay } from '../system.ts';
import { type Encoding, encodePath, statFields, toStatArray } from './formats.ts';
import { absolute, statusOf } from './paths.ts';
import { decodePath, errorNumberOf, type FsPath } from './work.ts';

const { setInterval, clearInterval } = internal<typeof import('node:timers')>('timers');

const listeners = new Map<number, (change: string, name: string | undefined) => void>();
/** The function that stops each active handle. */
const active = new Map<object, () => void>();

const handleMethods = {
  ref(this: object) {
    keepAlive(this, active.has(this));
  },
  unref(this: object) {
    keepAlive(this, false);
    replace(this, { isUnreferenced: true });
  },
  close(this: object) {
    active.get(this)?.();
    active.delete(this);
    keepAlive(this, false);
  },
};

function startWatch(
  this: NodeInternal,
  path: FsPath,
  isPersistent: boolean,
  _isRecursive: boolean,
  encoding: Encoding,
): number {
  const watch = simulator.files.watch(absolute(path));
  if (isFailure(watch)) return errorNumberOf(watch);
  const report = (change: string, name = posix.basename(decodePath(path))) =>
    this.onchange(0, change, encodePath(name, encoding));
  listeners.set(watch, AsyncResource.bind(report));
  active.set(this, () => {
    listeners.delete(watch);
    simulatorOneWay.files.unwatch(watch);
  });
  replace(this, { initialized: true });
  keepAlive(this, isPersistent);
  return 0;
}

/** uv_fs_poll_t: reports each new error, and each change after the first poll. */
function startPolling(this: NodeInternal, path: FsPath, intervalMs: number): number {
  const owner = this[binding('symbols').owner_symbol];
  const isBigint = Object.getOwnPropertySymbols(owner).some((key) => key.description === 'kUseBigint' && owner[key]);
  const zeros: readonly number[] = new Array(binding('fs').kFsStatsFieldsNumber).fill(0);
  const first = statusOf(path, true);
  let known = isFailure(first) ? zeros : statFields(first);
  let knownError = 0;
  const poll = () => {
    const status = statusOf(path, true);
    const error = isFailure(status) ? errorNumberOf(status) : 0;
    const fields = isFailure(status) ? zeros : statFields(status);
    if (!active.has(this) || (error === knownError && (error !== 0 || String(fields) === String(known)))) return;
    const both = toStatArray([...fields, ...known], isBigint);
    knownError = error;
    if (error === 0) known = fields;
    this.onchange(error, both);
  };
  const timer = setInterval(poll, intervalMs).unref();
  if (isFailure(first)) queueWork('fs.stat', poll);
  active.set(this, () => clearInterval(timer));
  keepAlive(this, this.isUnreferenced !== true);
  return 0;
}

export function installWatchers(): void {
  replace(binding('fs_event_wrap').FSEvent.prototype, { ...handleMethods, start: startWatch });
  replace(binding('fs').StatWatcher.prototype, { ...handleMethods, start: startPolling });
  subscribe('file-change', ({ watch, change, name }) => listeners.get(watch)?.(change, name));
}
