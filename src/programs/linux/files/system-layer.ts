/**
 * The files of the operating system that a Linux program sees: those of its image, or else the real machine's. It
 * gets only those parts of the real /etc that libraries need, and the configuration of its own packages, because the
 * rest may hold secrets and differs between real machines.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { shippedPath } from '../../../base/installation/shipped-files.ts';
import { isWithin, type SystemLayer } from '../../machine/files/source-tree.ts';
import type { ProcessSpec } from '../../machine/guest.ts';
import { nameServerAddress } from '../../machine/network/addresses.ts';
import { browserFilesOf, chromeFolder } from './browser.ts';
import type { PackageFiles } from './debian-packages.ts';

const systemFolders = ['/usr', '/bin', '/sbin', '/lib', '/lib64', '/nix/store', '/etc/ssl/certs', chromeFolder];
const publicSettings = /^(alternatives|ld\.so\.cache|protocols|services|mime\.types|os-release|java.*|php|mono)$/;
/** Java needs `conf`, and a virtual environment of Python needs `pyvenv.cfg`. */
const standardParts = ['bin', 'sbin', 'lib', 'lib64', 'libexec', 'share', 'conf', 'pyvenv.cfg'];

/** Root may become any user. Nobody else may, because there are no passwords. */
const pamRules = 'auth required pam_rootok.so\naccount required pam_permit.so\nsession required pam_permit.so\n';
const pamServices = ['su', 'su-l', 'runuser', 'runuser-l'];

/** Clients have this folder in `PYTHONPATH`. */
export const pythonFolder = '/node_modules/tutti';
const pythonLibrary = shippedPath('src/clients/user/tutti.py');

const knownMounts = new Map<string, readonly string[]>();

/** Paths of the real machine, mounted at the same place. Some are symbolic links. None lies within another. */
export function systemMounts(binaries: readonly string[]): readonly string[] {
  return knownMounts.getOrInsertComputed(binaries.join('\0'), () => findMounts(binaries));
}

/** Whether every Linux program without an image sees this real path. */
export function isSystemFile(path: string): boolean {
  return systemFolders.some((folder) => isWithin(path, folder));
}

function findMounts(binaries: readonly string[]): readonly string[] {
  const settings = readdirSync('/etc').flatMap((name) => (publicSettings.test(name) ? `/etc/${name}` : []));
  const installed = binaries.filter(existsSync).flatMap((path) => [path, realpathSync(path)].flatMap(installationOf));
  const paths = [...new Set([...systemFolders, ...settings, ...installed])].filter(existsSync).sort();
  return paths.filter((path) => !paths.some((other) => path.startsWith(`${other}/`)));
}

/**
 * The paths to mount for a binary: the folder above `bin`, if it has a `lib`. Within the home folder only the standard
 * subfolders are mounted, because the rest may be private: nvm keeps npm's token in `etc`. `~/.local` has private files
 * even in `share`.
 */
export function installationOf(binary: string): readonly string[] {
  const prefix = dirname(dirname(binary));
  if (!/^s?bin$/.test(basename(dirname(binary))) || !existsSync(join(prefix, 'lib'))) return [binary];
  const shared = [homedir(), join(homedir(), '.local'), tmpdir()];
  if (shared.some((folder) => contains(prefix, folder))) return [binary];
  return contains(homedir(), prefix) ? standardParts.map((name) => join(prefix, name)).filter(existsSync) : [prefix];
}

/** Compares real paths, because `/home` is a symbolic link on some systems. */
function contains(folder: string, path: string): boolean {
  const real = (each: string) => join(existsSync(each) ? realpathSync(each) : each, '/');
  return real(path).startsWith(real(folder));
}

type Placement = Pick<
  ProcessSpec,
  'binaries' | 'moved' | 'hostName' | 'address' | 'sourceRoot' | 'mountPoint' | 'needsRealPath'
>;

export function systemLayer(placement: Placement, packages: PackageFiles): SystemLayer {
  const { binaries, sourceRoot, mountPoint, needsRealPath } = placement;
  const mounts = systemMounts(binaries);
  const isUnmounted = ([path]: readonly [string, unknown]) => !mounts.some((mount) => isWithin(path, mount));
  const hasAlias = needsRealPath && !isWithin(sourceRoot, mountPoint) && isUnmounted([sourceRoot, mountPoint]);
  const lines = (records: readonly string[]) => records.map((record) => `${record}\n`).join('');
  return {
    mounts,
    moved: [browserFilesOf(sourceRoot), ...placement.moved],
    directories: packages.directories.filter(isUnmounted),
    links: [
      ['/var/run', '/run'],
      ...packages.links.filter(isUnmounted),
      ...(hasAlias ? [[sourceRoot, mountPoint] as const] : []),
    ],
    files: Object.entries({
      ...Object.fromEntries(packages.files.filter(isUnmounted)),
      '/etc/passwd': `root:x:0:0::/root:/bin/sh\napp:x:1000:1000::/home/app:/bin/sh\n${lines(packages.users)}`,
      '/etc/group': `root:x:0:\napp:x:1000:\n${lines(packages.groups)}`,
      ...machineFiles(placement),
      '/etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\n',
      ...Object.fromEntries(pamServices.map((name) => [`/etc/pam.d/${name}`, pamRules])),
      '/etc/timezone': 'Etc/UTC\n',
      '/root/': '',
      // Debian's Postgres puts its socket here, also if a script starts it and no command names it.
      '/run/postgresql/': '',
    }),
  };
}

/** The top level of an image, without the file systems that a container engine mounts over it. */
export function imageMounts(root: string): readonly string[] {
  return readdirSync(root).flatMap((name) => (['dev', 'proc', 'sys'].includes(name) ? [] : `/${name}`));
}

export function imageLayer(placement: Placement, { root, files }: NonNullable<SystemLayer['image']>): SystemLayer {
  const generated = Object.entries(machineFiles(placement));
  return { image: { root, files }, mounts: imageMounts(root), directories: [], links: [], files: generated };
}

/** The files that every machine gets, also on top of an image. */
function machineFiles({ hostName, address }: Placement): Readonly<Record<string, string>> {
  return {
    '/etc/hostname': `${hostName}\n`,
    '/etc/hosts': `127.0.0.1 localhost\n${address} ${hostName}\n`,
    '/etc/resolv.conf': `nameserver ${nameServerAddress}\n`,
    ...nodeLibraries(),
    [`${pythonFolder}/tutti.py`]: readFileSync(pythonLibrary, 'utf8'),
    '/proc/': '',
    '/sys/': '',
  };
}

/** Node looks in this folder last, so `tutti/user` and `tutti/browser` load even if the project has not installed tutti. */
function nodeLibraries(): Readonly<Record<string, string>> {
  const names = ['user', 'browser'];
  const files = names.flatMap((name) => {
    const folder = dirname(createRequire(import.meta.url).resolve(`tutti/${name}`));
    const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.js'));
    return paths
      .sort()
      .map((path) => [`/node_modules/tutti/${name}/${path}`, readFileSync(join(folder, path), 'utf8')]);
  });
  const exports = Object.fromEntries(names.map((name) => [`./${name}`, `./${name}/index.js`]));
  return {
    '/node_modules/tutti/package.json': JSON.stringify({ type: 'module', exports }),
    ...Object.fromEntries(files),
  };
}
