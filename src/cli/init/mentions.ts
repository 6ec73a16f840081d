/** Finds the host names that a service mentions in its variables, its command and its configuration files. */
import { statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readFolder, readText } from '../../files/read.ts';
import type { Build } from '../../scenario/compose/project.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';

export interface Mention {
  readonly port: number | undefined;
  readonly line: string;
}

/** The variables, the command and the configuration files of a service, without comments. */
export function linesOf({ definition, keys }: TranslatedService): readonly string[] {
  const { environment = {}, entrypoint, command, volumes = [], build } = definition;
  const mounted = volumes.flatMap(({ type, source }) => (type === 'bind' && source !== undefined ? source : []));
  const texts = [
    ...Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    [...(entrypoint ?? []), ...(command ?? [])].join(' '),
    ...Object.values(keys.files ?? {}),
    // A folder with a Dockerfile is source code, whose files also describe other services.
    ...mounted.flatMap((path) =>
      path === build?.context ? configsAt(path, serverConfig) : configsAt(path, anyConfig, 2),
    ),
    ...(build === undefined ? [] : configsAt(build.context, serverConfig)),
  ];
  return texts.flatMap((text) => text.split('\n')).filter((line) => !/^\s*(#|\/\/|;)/.test(line));
}

const serverConfig = /\.(conf|cfg)(\.\w+)?$|^(?!Docker|Make|Container)[A-Z][a-z]+file$/;
const anyConfig = new RegExp(
  `${serverConfig.source}|^(?!.*compose).*\\.(ya?ml|toml|h?json|ini|properties|env|template)$`,
);
const maxConfigBytes = 200_000;
const maxEntries = 20;

/** The text of a file, or those of the files in a folder that have such a name. `depth` counts subfolders. */
function configsAt(path: string, names = anyConfig, depth = 0): readonly string[] {
  try {
    const stats = statSync(path);
    if (stats.isFile()) return stats.size > maxConfigBytes ? [] : [readText(path)];
    const entries = readFolder(path).filter((entry) =>
      entry.isDirectory() ? depth > 0 && !/^(\.|node_modules$)/.test(entry.name) : names.test(entry.name),
    );
    return entries.slice(0, maxEntries).flatMap(({ name }) => configsAt(join(path, name), names, depth - 1));
  } catch {
    // The path may be missing, or a data folder of another user.
    return [];
  }
}

/** The key before a bare host name, as in `DB_HOST=db`, `host: db` and `--server db`. */
const hostKey = String.raw`(?:host|addr|server|url|uri|broker|endpoint|node|seed|upstream|proxy)\w*["']?[\s:=]+["'[]*`;

/** A name counts only where a host can stand: `POSTGRES_USER=chat` does not mention the service `chat`. */
export function mentionsOf(hosts: readonly string[], lines: readonly string[]): readonly Mention[] {
  const name = `(?:${hosts.map((host) => host.replaceAll('.', '\\.')).join('|')})`;
  const withPort = String.raw`(?<![\w.-])${name}:(\d{2,5})(?![\w.]|[^\s/]*@)`;
  const bare = String.raw`(?://|@|${hostKey})${name}(?![\w.-]|:[/\d]|[^\s/]*@)`;
  const pattern = new RegExp(`${withPort}|${bare}`, 'gi');
  // The pattern can take quadratic time, and a long line is data.
  return lines
    .filter((line) => line.length < 5000 && hosts.some((host) => line.includes(host)))
    .flatMap((line) =>
      Array.from(line.matchAll(pattern), ([, port]) => ({ port: port === undefined ? undefined : Number(port), line })),
    );
}

/** The arguments of each such instruction in the Dockerfile, up to the end of the stage that is built. */
export function instructionsOf(build: Build | undefined, instruction: string): readonly string[] {
  if (build === undefined) return [];
  const [dockerfile = ''] = configsAt(resolve(build.context, build.dockerfile ?? 'Dockerfile'));
  const stages = dockerfile.split(/^(?=FROM\s)/im);
  const target = stages.findIndex((stage) => /^FROM.*\sAS\s+(\S+)/i.exec(stage)?.[1] === (build.target ?? ''));
  const text = stages.slice(0, target < 0 ? undefined : target + 1).join('');
  return Array.from(text.matchAll(new RegExp(`^${instruction} +(?:--\\S+ +)*(.+)`, 'gim')), ([, rest = '']) => rest);
}
