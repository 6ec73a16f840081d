/** Finds the host names that a service mentions in its variables, its command and its configuration files. */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readFolder, readText } from '../../base/files/read.ts';
import type { Build } from '../../scenario/compose/project.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';

/** The variables, the command and the configuration files of a service, without comments. */
export function linesOf(service: TranslatedService): readonly string[] {
  const { environment = {}, entrypoint, command } = service.definition;
  const text = [
    ...Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    [...(entrypoint ?? []), ...(command ?? [])].join(' '),
    ...Object.values(service.keys.files ?? {}),
    ...pathsOf(service).flatMap((path) => configsAt(path)),
  ].join('\n');
  // Expand variables as a configuration template would: `${NAME}`, or `{$NAME}` in a Caddyfile.
  const expanded = text.replace(/(?:\$\{|\{\$)(\w+)[^{}\n]*\}/g, (all, name) => environment[name] ?? all);
  // Skip very long lines: they are data rather than configuration, and our regexes can take quadratic time on them.
  return expanded.split('\n').filter((line) => line.length < 5000 && !/^\s*(#|\/\/|;)/.test(line));
}

/** The paths that a service mounts, or copies into its image. */
function pathsOf({ definition: { build }, keys }: TranslatedService): readonly string[] {
  const mounted = Object.values(keys.mounts ?? {}).map((path) => resolve(path));
  const copied = instructionsOf(build, '(?:COPY|ADD)')
    .flatMap((paths) => paths.trim().split(/\s+/).slice(0, -1))
    .map((path) => join(build?.context ?? '.', path));
  // Skip the build context itself: it holds source code, with files that also describe other services.
  return [...mounted, ...copied].filter((path) => resolve(path) !== build?.context);
}

const configFile = /^Caddyfile|^(?!.*compose).*\.(conf|cfg|ya?ml|toml|h?json|ini|properties|env|template)$/;
const maxConfigBytes = 200_000;
const maxEntries = 20;

/** Returns the text of a file, or the texts of the configuration files in a folder, down to `depth` subfolders. */
function configsAt(path: string, depth = 2): readonly string[] {
  try {
    const stats = statSync(path);
    if (stats.isFile()) return stats.size > maxConfigBytes ? [] : [readText(path)];
    const entries = readFolder(path).filter((entry) =>
      entry.isDirectory() ? depth > 0 && !/^(\.|node_modules$)/.test(entry.name) : configFile.test(entry.name),
    );
    return entries.slice(0, maxEntries).flatMap(({ name }) => configsAt(join(path, name), depth - 1));
  } catch {
    // Ignore a path that cannot be read: it may be missing, or be a data folder that another user owns.
    return [];
  }
}

/** The key before a bare host name, as in `DB_HOST=db`, `host: db` and `--server db`. */
const hostKey = String.raw`(?:host|addr|server|url|uri|broker|endpoint|node|seed|upstream|proxy)\w*["']?[\s:=]+["'[]*`;

/**
 * Finds each mention of `service` as a host in the lines, and returns its port, or undefined if it has no port. A name
 * counts only where a host name is expected: `POSTGRES_USER=chat` does not mention the service `chat`.
 */
export function mentionsOf(service: TranslatedService, lines: readonly string[]): readonly (number | undefined)[] {
  const hosts = [service.name, service.keys.hostname ?? [], service.keys.aliases ?? []].flat().map(String);
  const name = `(?:${hosts.map((host) => host.replaceAll('.', '\\.')).join('|')})`;
  const withPort = String.raw`(?<![\w.-])${name}:(\d{2,5})(?![\w.]|[^\s/]*@)`;
  const bare = String.raw`(?://|@|${hostKey})${name}(?![\w.-]|:[/\d]|[^\s/]*@)`;
  const pattern = new RegExp(`${withPort}|${bare}`, 'gi');
  return lines
    .filter((line) => hosts.some((host) => line.includes(host)))
    .flatMap((line) => Array.from(line.matchAll(pattern), ([, port]) => (port === undefined ? port : Number(port))));
}

/** Returns the arguments of each `instruction` (a regex) in the Dockerfile, up to the end of the target stage. */
export function instructionsOf(build: Build | undefined, instruction: string): readonly string[] {
  if (build === undefined) return [];
  const [dockerfile = ''] = configsAt(resolve(build.context, build.dockerfile ?? 'Dockerfile'));
  const stages = dockerfile.split(/^(?=FROM\s)/im);
  const target = stages.findIndex((stage) => /^FROM.*\sAS\s+(\S+)/i.exec(stage)?.[1] === (build.target ?? ''));
  const text = stages.slice(0, target < 0 ? undefined : target + 1).join('');
  return Array.from(text.matchAll(new RegExp(`^${instruction} +(?:--\\S+ +)*(.+)`, 'gim')), ([, rest = '']) => rest);
}
