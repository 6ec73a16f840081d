/**
 * The simulated machine runs Linux. On Windows and macOS, this file gives Node's modules the paths, file URLs and
 * constants of Linux, so that a program behaves the same everywhere. It must load before any file that keeps `fs` or
 * `path` of the program. An `import` of `node:path` still gives the module for real paths.
 */
import { errno } from '../../linux/kernel/errno.ts';
import { openFlags } from '../../machine/files/calls.ts';
import { signalNumbers } from '../../machine/signal-numbers.ts';
import { loadBuiltin, realPlatform, resetBuiltin } from './builtins.ts';
import { BuiltinModule, binding, internal, type NodeInternal, replace, replaceBinding } from './system.ts';

const scope = { require: internal, binding };

/** Windows lacks these constants of open(2) and inode(7), and macOS has other values for the flags. */
const fileConstants = {
  ...openFlags,
  O_NOCTTY: 0o400,
  O_NONBLOCK: 0o4000,
  S_IFBLK: 0o60000,
  S_IFSOCK: 0o140000,
  S_IRWXU: 0o700,
  S_IXUSR: 0o100,
  S_IRWXG: 0o70,
  S_IRGRP: 0o40,
  S_IWGRP: 0o20,
  S_IXGRP: 0o10,
  S_IRWXO: 0o7,
  S_IROTH: 0o4,
  S_IWOTH: 0o2,
  S_IXOTH: 0o1,
};

function replaceConstants(): void {
  const real = binding('constants');
  replaceBinding('constants', {
    ...real,
    fs: { __proto__: null, ...real.fs, ...fileConstants },
    os: {
      __proto__: null,
      ...real.os,
      signals: { __proto__: null, ...signalNumbers },
      errno: { __proto__: null, ...errno },
    },
  });
  // Node's function keeps the real table of signals.
  const { kill } = process;
  replace(process, { kill: (pid: number, signal = 'SIGTERM') => kill(pid, signalNumbers[signal] ?? signal) });
}

/** Programs print these numbers with each system error, and some compare them. */
function replaceErrorNumbers(): void {
  const real = binding('uv');
  const linuxNumbers = new Map(Object.entries({ ...errno, ENOTSUP: errno.EOPNOTSUPP }));
  const uv = { ...real };
  const errmap = new Map<number, readonly [name: string, message: string]>();
  for (const [realNumber, [name, message]] of real.getErrorMap()) {
    const linuxNumber = linuxNumbers.get(name);
    const number = linuxNumber === undefined ? realNumber : -linuxNumber;
    uv[`UV_${name}`] = number;
    if (linuxNumber !== undefined || !errmap.has(number)) errmap.set(number, [name, message]);
  }
  const lookups = {
    errmap,
    getErrorMap: () => new Map(errmap),
    getErrorMessage: (number: number) => errmap.get(number)?.[1] ?? `Unknown system error ${number}`,
  };
  replace(real, lookups);
  replaceBinding('uv', { ...uv, ...lookups });
}

/** For a module that cannot be reset, because the globals have its classes. */
const secondInstanceOf = (id: string): NodeInternal => loadBuiltin(new BuiltinModule(id), scope);

function replaceFileUrls(): void {
  const url = internal('internal/url');
  const { fileURLToPath, fileURLToPathBuffer, toPathIfFileURL, pathToFileURL } = secondInstanceOf('internal/url');
  replace(url, {
    fileURLToPath,
    fileURLToPathBuffer,
    toPathIfFileURL,
    pathToFileURL: (...args: unknown[]) => new url.URL(pathToFileURL(...args).href),
  });
}

/** These modules have read the platform while the thread started. */
function updateLoadedModules(): void {
  replace(internal('internal/util'), { isWindows: false, isMacOS: false });
  replace(internal('internal/constants'), { EOL: '\n' });
  for (const [id, { loaded }] of BuiltinModule.map) {
    if (loaded && /^(?:path|url|fs|internal\/fs\/.+)$/.test(id)) resetBuiltin(id, scope);
  }
  replaceFileUrls();
  const bufferBytes = secondInstanceOf('internal/streams/state').getDefaultHighWaterMark(false);
  internal('internal/streams/state').setDefaultHighWaterMark(false, bufferBytes);
}

if (realPlatform !== 'linux') {
  replace(process, { platform: 'linux' });
  replaceConstants();
  replaceErrorNumbers();
  updateLoadedModules();
}
