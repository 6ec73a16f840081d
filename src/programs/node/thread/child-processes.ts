/**
 * The machine of a simulated Node process has no commands, not even a shell. So Node's own `child_process` reports
 * ENOENT for each, and a program that only asks `git` for its version carries on.
 */
import { uvError } from './network/stream-handle.ts';
import { binding, execAdvice, type NodeInternal, replace, simulatorOneWay } from './system.ts';

interface SpawnOptions {
  readonly file: string;
  /** Begins with the name of the command. */
  readonly args?: readonly string[] | undefined;
}

const maxWordsOfCommand = 3;

export function installChildProcesses(): void {
  replace(binding('process_wrap'), { Process });
  replace(binding('spawn_sync'), {
    spawn: (options: SpawnOptions) => ({ error: refuse(options), status: null, signal: null, output: null, pid: 0 }),
  });
}

/** Follows ProcessWrap of process_wrap.cc, after a `uv_spawn` that has failed. */
class Process {
  spawn(file: string, args: string[], _cwd: unknown, _env: unknown, stdio: readonly NodeInternal[]): number {
    for (const { type, handle } of stdio) if (type === 'pipe' || type === 'overlapped') handle.openWithoutPeer();
    return refuse({ file, args });
  }

  kill(): number {
    return uvError('ESRCH');
  }

  close(): void {}
  ref(): void {}
  unref(): void {}
}

function refuse(options: SpawnOptions): number {
  const description = `may not start \`${commandOf(options)}\`, and gets ENOENT; ${execAdvice()}`;
  simulatorOneWay.process.recordRefusal({ description, errorText: `${options.file} ENOENT` });
  return uvError('ENOENT');
}

/** Such as `git rev-parse HEAD`. It ends before an option, a URL or a number, which may be secret or differ in each call. */
function commandOf({ file, args = [] }: SpawnOptions): string {
  const [, option, script] = args;
  const isShell = option === '-c' && script !== undefined && file.endsWith('sh');
  const all = isShell ? script.trim().split(/\s+/) : [file, ...args.slice(1)];
  const [path = file, ...rest] = all.slice(all.findIndex((word) => !/^\w+=/.test(word)));
  const firstOther = rest.findIndex((word) => !/^[a-z./][a-z./_-]*$/i.test(word));
  // The real path of Node differs between machines.
  const name = path.replaceAll(/["']/g, '') === process.execPath ? 'node' : path;
  const shown = [name, ...(firstOther < 0 ? rest : rest.slice(0, firstOther))].slice(0, maxWordsOfCommand);
  return shown.join(' ') + (shown.length <= rest.length ? ' …' : '');
}
