/**
 * Native addons run outside the simulation, so only those without I/O may load. Any other fails as if it had not been
 * built, and its package can fall back to JavaScript.
 */
import { isFailure } from '../../../machine/failure.ts';
import { findIfUnchanged } from '../files/source.ts';
import { packageNameOf } from '../modules/packages.ts';
import {
  binding,
  execAdvice,
  type NodeInternal,
  processSpec,
  refuseUnsimulated,
  replace,
  simulatorOneWay,
} from '../system.ts';
import { afterRealPromise, afterRealWork } from '../thread-pool.ts';
import { seedSalts } from './addon-salts.ts';
import { rememberPasswordChecks } from './password-checks.ts';

const pureAddons = ['bcrypt', 'argon2', 'bufferutil', 'utf-8-validate', '@node-rs/crc32'];

/** Addons that are known to use the real disk or network. */
const ioAddons =
  /sqlite|libsql|duckdb|leveldown|classic-level|rocksdb|lmdb|libpq|oracledb|odbc|couchbase|realm|prisma|kafka|zeromq|zmq|grpc|uwebsockets|temporalio|serialport|node-pty|fsevents|watcher|fs-ext|unix-dgram|koffi|\bffi\b/i;

export function installAddons(): void {
  const { dlopen } = process;
  replace(process, {
    dlopen(module: NodeJS.Module, file: string, ...flags: number[]) {
      // Only a file of the project that the program has not changed exists on the real disk.
      const found = findIfUnchanged(file, true);
      const source = found === undefined || isFailure(found) ? undefined : found;
      const name = (source && installedNameOf(source.path)) ?? file;
      checkAddon(name);
      const realPath = source?.realPaths[0];
      if (realPath === undefined) failToLoad(`${file} is not a file of the project`);
      dlopen(module, realPath, ...flags);
      const { exports } = module;
      for (const value of Object.values<NodeInternal>(exports)) if (value?.prototype) wrapMethods(value.prototype);
      wrapMethods(exports);
      seedSalts(withoutPlatform(name), exports);
      rememberPasswordChecks(withoutPlatform(name), exports);
    },
  });
}

/** The name of the package that holds the file. Undefined if the program has changed or added its `package.json`. */
function installedNameOf(path: string): string | undefined {
  const folder = path.slice(0, path.lastIndexOf('/'));
  const manifest = findIfUnchanged(`${folder}/package.json`, true);
  if (manifest === undefined || folder === '') return undefined;
  return isFailure(manifest) ? installedNameOf(folder) : packageNameOf(path);
}

/** Binaries often come in a package for each platform, such as `@scope/name-linux-x64`. */
const withoutPlatform = (name: string) => name.replace(/-(?:linux|darwin|win32).*/, '');

function checkAddon(name: string): void {
  const base = withoutPlatform(name);
  const isListed = [...pureAddons, ...processSpec.addons].some((each) =>
    [name, base, base.split('/')[1]].includes(each),
  );
  const doesIo = ioAddons.test(name);
  if (isListed && !doesIo) return;
  const advice = doesIo
    ? `it uses the real disk or network; ${execAdvice()}`
    : `if it only computes, add \`addons: [${base.startsWith('@') ? `'${base}'` : base}]\` to the program`;
  // An addon that does I/O fails the run if the scenario lists it.
  if (isListed) refuseUnsimulated(`the native addon of ${name}`, advice);
  const errorText = `the native addon of ${name} is not allowed`;
  const description = `may not load the native addon of ${name}; ${advice}`;
  simulatorOneWay.process.recordRefusal({ description, errorText });
  failToLoad(`${errorText}; ${advice}`);
}

function failToLoad(message: string): never {
  throw Object.assign(new Error(message), { code: 'ERR_DLOPEN_FAILED' });
}

function wrapMethods(owner: object): void {
  for (const [name, { value, writable }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value !== 'function' || !writable || name === 'constructor') continue;
    replace(owner, { [name]: new Proxy(value, { apply: callAddon }) });
  }
}

const { async_id_fields: asyncIds, constants } = binding('async_wrap');

/**
 * Work on real threads completes after a seeded delay. A call has started such work if it returns a promise, or if it
 * takes a callback and advances Node's counter of async ids.
 */
function callAddon(call: NodeInternal, receiver: unknown, args: NodeInternal[]): unknown {
  let callback = args.at(-1);
  const hasCallback = typeof callback === 'function';
  const apply = (_callback: unknown, self: unknown, results: unknown[]) => Reflect.apply(callback, self, results);
  const lastId = asyncIds[constants.kAsyncIdCounter];
  const result = Reflect.apply(call, receiver, hasCallback ? args.with(-1, new Proxy(callback, { apply })) : args);
  if (result instanceof Promise) return afterRealPromise('addon', result);
  if (hasCallback && asyncIds[constants.kAsyncIdCounter] !== lastId) callback = afterRealWork('addon', callback);
  return result;
}
