/**
 * Finds the binary behind a shim of a version manager, such as pyenv or asdf. A shim cannot run in a simulated machine,
 * because it needs the real home folder. So tutti asks the version manager which binary the shim would start.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute } from 'node:path';

const timeoutMs = 10_000;
const targets = new Map<string, { readonly path: string | undefined }>();

export function isShim(path: string): boolean {
  return basename(dirname(path)) === 'shims' || basename(realpathSync(path)) === 'volta-shim';
}

/** The result depends on `cwd`, because of files such as `.python-version`. Undefined if the manager does not answer. */
export function targetOfShim(shim: string, cwd: string): string | undefined {
  return targets.getOrInsertComputed(`${shim}\0${cwd}`, () => ({ path: askManager(shim, cwd) })).path;
}

function askManager(shim: string, cwd: string): string | undefined {
  const manager = managerOf(shim);
  if (manager === undefined) return undefined;
  const env = { ...process.env, ...manager.env };
  const { status, stdout } = spawnSync(manager.command, ['which', basename(shim)], {
    cwd,
    env,
    encoding: 'utf8',
    timeout: timeoutMs,
  });
  return status === 0 && isAbsolute(stdout) ? stdout.trim() : undefined;
}

/**
 * The shims of mise and Volta are links to a binary. Those of asdf, pyenv, rbenv and their clones are scripts that may
 * export the manager's root folder, and that end with `exec MANAGER exec NAME`.
 */
function managerOf(shim: string): { readonly command: string; readonly env?: NodeJS.ProcessEnv } | undefined {
  const real = realpathSync(shim);
  if (basename(real) === 'mise') return { command: real };
  if (basename(real) === 'volta-shim') return { command: real.replace(/-shim$/, '') };
  const script = readFileSync(real, 'utf8');
  const command = /^exec "?(.+?)"? exec /m.exec(script)?.[1];
  const roots = Array.from(script.matchAll(/^export (\w+_ROOT)="(.*)"$/gm), ([, name, folder]) => [name, folder]);
  return command === undefined ? undefined : { command, env: Object.fromEntries(roots) };
}
