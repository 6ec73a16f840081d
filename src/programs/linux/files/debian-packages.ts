/**
 * Finds what the Debian packages of a program's binaries add outside /usr: configuration, empty directories and
 * accounts. Everything comes from the lists and scripts of those packages, so the real machine's data and its other
 * packages have no effect. Without dpkg the result is empty.
 */
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, parse } from 'node:path';
import { defined } from '../../../base/assert.ts';
import type { Owner } from '../../machine/files/calls.ts';
import { orUndefined } from '../../machine/files/source-tree.ts';

export interface PackageFiles {
  readonly directories: readonly (readonly [path: string, owner: Owner])[];
  readonly files: readonly (readonly [path: string, text: string])[];
  readonly links: readonly (readonly [path: string, target: string])[];
  /** Lines of passwd(5) and group(5), without root. */
  readonly users: readonly string[];
  readonly groups: readonly string[];
}

interface Package {
  readonly name: string;
  readonly version: string | undefined;
  readonly source: string;
  /** Every installation of the distribution has an essential package. */
  readonly isEssential: boolean;
  readonly dependencies: readonly string[];
  /** The MD5 hash of each configuration file, as the package ships it. */
  readonly hashes: ReadonlyMap<string, string>;
  /** The path of its files in dpkg's database, without their extension. */
  readonly info: string;
}

/** A directory, with the names of its user and group. */
type Directory = readonly [path: string, user?: string | undefined, group?: string | undefined];

const database = '/var/lib/dpkg';
/** ucf(1) records the configuration files that installation scripts generate. */
const ucfRegistry = '/var/lib/ucf/registry';
/** Debian Policy, 9.2.2: the ids that packages get in the order of their installation. */
const dynamicIds = { first: 100, last: 999 };
const serviceDefinition = /\/(systemd\/system|tmpfiles\.d|sysusers\.d)\/[^/]+\.(service|conf)$/;
/** systemd.exec(5) */
const unitDirectories = { Runtime: '/run', State: '/var/lib', Cache: '/var/cache', Logs: '/var/log' };

const known = new Map<string, PackageFiles>();

/** Reads all of dpkg's lists, which may take longer than `limits.handler`. So call this before a run. */
export function packageFilesOf(binaries: readonly string[]): PackageFiles {
  return known.getOrInsertComputed(binaries.join('\0'), () => findPackageFiles(binaries));
}

function findPackageFiles(binaries: readonly string[]): PackageFiles {
  const packages = packagesOf(binaries);
  const paths = [...new Set(packages.flatMap(({ info }) => linesOf(`${info}.list`)))].sort();
  const services = paths.filter((path) => serviceDefinition.test(path));
  const scripts = [...packages.map(({ info }) => `${info}.postinst`), ...services];
  const scriptLines = scripts.flatMap(linesOf).filter((line) => !line.trimStart().startsWith('#'));
  const { users, groups, serviceDirectories } = accountsOf(new Set(scriptLines.join(' ').split(/[^\w-]+/)));
  const outsideUsr = paths.filter((path) => /^\/(etc|var|run)\//.test(path));
  const listed = outsideUsr.filter(isDirectory);
  // Of several entries for one path, the last counts.
  const directories = [...serviceDirectories, ...listed.map(withRealOwner), ...services.flatMap(declaredDirectories)];
  const idIn = (lines: readonly string[], name = 'root') =>
    Number(lines.find((line) => line.startsWith(`${name}:`))?.split(':')[2] ?? 0);
  const settings = new Map([...packages.flatMap(settingsOf), ...generatedSettings(packages, paths)]);
  const visible = new Set([...settings.keys(), ...listed, ...paths.filter((path) => path.startsWith('/usr/'))]);
  return {
    directories: directories.map(([path, user, group]) => [
      path.replace(/^\/var\/run\b/, '/run'),
      { uid: idIn(users, user), gid: idIn(groups, group) },
    ]),
    files: [...settings],
    links: linksTo(visible, [...outsideUsr, ...listed.filter((path) => path.startsWith('/etc/')).flatMap(childrenOf)]),
    users,
    groups,
  };
}

/**
 * Debian splits a server: `mariadbd` is in mariadb-server-core, its configuration is in mariadb-server of the same
 * source, and the file that includes it is in mysql-common.
 */
function packagesOf(binaries: readonly string[]): readonly Package[] {
  const installed = installedPackages();
  const owners = installed.filter((each) => hasAny(each, binaries));
  const related = installed.filter(({ source }) => owners.some((owner) => owner.source === source));
  const common = related.flatMap(({ dependencies }) => dependencies.filter((name) => name.endsWith('-common')));
  return installed.filter((each) => related.includes(each) || common.includes(each.name));
}

/** The installed package that has this path. */
export function debianPackageOf(binary: string): Pick<Package, 'name' | 'version' | 'isEssential'> | undefined {
  return installedPackages().find((each) => hasAny(each, [binary]));
}

/** `PACKAGE=VERSION`, as apt-get(8) takes it. Undefined if no package has the binary. */
export function debianReleaseOf(binary: string): string | undefined {
  const owner = debianPackageOf(binary);
  return owner?.version && `${owner.name}=${owner.version}`;
}

function hasAny({ info }: Package, binaries: readonly string[]): boolean {
  const list = orUndefined(() => readFileSync(`${info}.list`));
  // With a merged /usr, a package may list /bin/x for /usr/bin/x.
  return binaries.flatMap((path) => [path, path.replace(/^\/usr/, '')]).some((path) => list?.includes(`\n${path}\n`));
}

function installedPackages(): readonly Package[] {
  const paragraphs = textOf(join(database, 'status')).split('\n\n');
  return paragraphs.flatMap((paragraph) => {
    const field = (name: string) => new RegExp(`^${name}: (.*)`, 'm').exec(paragraph)?.[1];
    const name = field('Package');
    if (name === undefined || !field('Status')?.endsWith(' installed')) return [];
    const conffiles = paragraph.matchAll(/^ (\/etc\/\S+) ([0-9a-f]{32})$/gm);
    return {
      name,
      version: field('Version'),
      source: field('Source')?.split(' ')[0] ?? name,
      isEssential: field('Essential') === 'yes',
      dependencies: field('Depends')?.split(/[\s,]+/) ?? [],
      hashes: new Map(Array.from(conffiles, ([, path, hash]) => [defined(path, 'a path'), defined(hash, 'a hash')])),
      info: join(database, 'info', field('Multi-Arch') === 'same' ? `${name}:${field('Architecture')}` : name),
    };
  });
}

/** A file that the administrator has changed may hold a password, so it must be one that every user can read. */
function settingsOf({ hashes }: Package): (readonly [path: string, text: string])[] {
  return [...hashes].flatMap(([path, hash]) => {
    const bytes = orUndefined(() => readFileSync(path));
    if (bytes === undefined) return [];
    const isShipped = createHash('md5').update(bytes).digest('hex') === hash;
    return isShipped || isPublic(path) ? [[path, bytes.toString()] as const] : [];
  });
}

/**
 * Even an unchanged generated file may hold a password. So a private one is replaced by the template among the
 * packages' `paths`, for example /usr/share/ejabberd/ejabberd.yml.example.
 */
function generatedSettings(packages: readonly Package[], paths: readonly string[]): (readonly [string, string])[] {
  const shared = paths.filter((path) => path.startsWith('/usr/share/') && !/^\/usr\/share\/(doc|man)\//.test(path));
  return linesOf(ucfRegistry).flatMap((line) => {
    const [owner, path = ''] = line.split(/\s+/);
    if (!packages.some(({ name }) => name === owner)) return [];
    const isTemplate = (each: string) => [basename(each), parse(each).name].includes(basename(path));
    const source = isPublic(path)
      ? path
      : shared.find((each) => isTemplate(each) && isPublic(each) && !isDirectory(each));
    return source === undefined ? [] : [[path, textOf(source)] as const];
  });
}

/** A link is never public, because it could lead into a home folder. */
function isPublic(path: string): boolean {
  const othersMayRead = 0o004;
  const status = orUndefined(() => lstatSync(path));
  if (status === undefined || status.isSymbolicLink() || (status.mode & othersMayRead) === 0) return false;
  return path === '/' || isPublic(dirname(path));
}

/**
 * The real links that lead to one of the `targets`. Packages ship some, and their scripts make others, for example
 * /etc/mysql/my.cnf and /etc/zookeeper/conf.
 */
function linksTo(targets: ReadonlySet<string>, paths: readonly string[]): (readonly [string, string])[] {
  return [...new Set(paths)].flatMap((path) => {
    const target = orUndefined(() => realpathSync(path)) ?? path;
    return target !== path && !targets.has(path) && targets.has(target) ? [[path, target] as const] : [];
  });
}

function childrenOf(directory: string): readonly string[] {
  return (orUndefined(() => readdirSync(directory)) ?? []).map((name) => join(directory, name));
}

function withRealOwner(path: string): Directory {
  const { uid, gid } = lstatSync(path);
  const nameIn = (table: string, id: number) => recordsOf(table).find((record) => Number(record[2]) === id)?.[0];
  return [path, nameIn('/etc/passwd', uid), nameIn('/etc/group', gid)];
}

/** The directories that a file of tmpfiles.d(5) or a systemd unit creates. */
function declaredDirectories(file: string): readonly Directory[] {
  const text = textOf(file);
  const setting = (key: string) => new RegExp(`^${key}=([\\w ./-]+)$`, 'm').exec(text)?.[1];
  const temporary = text.matchAll(/^[dD][ \t]+(\/(?:run|var)\/[\w./-]+)(?:[ \t]+(.*))?$/gm);
  return [
    ...Array.from(temporary, ([, path, fields = '']): Directory => {
      const [, user, group] = fields.split(/\s+/);
      return [defined(path, 'the path of a directory'), user, group];
    }),
    ...Object.entries(unitDirectories).flatMap(([kind, parent]) => {
      const names = setting(`${kind}Directory`)?.split(' ') ?? [];
      return names.map((name): Directory => [join(parent, name), setting('User'), setting('Group') ?? setting('User')]);
    }),
  ];
}

/**
 * The accounts that every Debian has, and the real machine's system accounts that are among the `words` of the
 * packages' scripts. The latter get new ids, because their real ids depend on other packages.
 */
function accountsOf(words: ReadonlySet<string>) {
  const standard = (name: string) =>
    linesOf(`/usr/share/base-passwd/${name}.master`).filter((line) => !line.startsWith('root:'));
  const isDynamic = ([, , id]: readonly string[]) => Number(id) >= dynamicIds.first && Number(id) <= dynamicIds.last;
  const standardNames = standard('group').map((line) => line.split(':')[0]);
  const isUsed = ([name]: readonly string[]) => name !== undefined && words.has(name) && !standardNames.includes(name);
  const users = recordsOf('/etc/passwd').filter(isDynamic).filter(isUsed).sort();
  const groups = recordsOf('/etc/group').filter(isDynamic).filter(isUsed).sort();
  const names = [...new Set([...users, ...groups].map(([name]) => name))].sort();
  // Debian's group `users` has the first id.
  const idOf = (name: string | undefined) => dynamicIds.first + 1 + names.indexOf(name);
  const userLines = users.map(
    ([name, , , , , home, shell]) => `${name}:x:${idOf(name)}:${idOf(name)}::${home}:${shell}`,
  );
  return {
    users: [...standard('passwd'), ...userLines],
    groups: [...standard('group'), ...names.map((name) => `${name}:x:${idOf(name)}:`)],
    // Shell scripts create these, so no list has them.
    serviceDirectories: users.flatMap(([name]) =>
      ['/run', '/var/lib', '/var/log'].map((parent): Directory => [`${parent}/${name}`, name, name]),
    ),
  };
}

function isDirectory(path: string): boolean {
  return orUndefined(() => lstatSync(path).isDirectory()) === true;
}

function recordsOf(path: string): readonly string[][] {
  return linesOf(path).map((line) => line.split(':'));
}

function linesOf(path: string): readonly string[] {
  return textOf(path)
    .split('\n')
    .filter((line) => line !== '');
}

function textOf(path: string): string {
  return orUndefined(() => readFileSync(path, 'utf8')) ?? '';
}
