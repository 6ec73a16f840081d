/**
 * Starts a program from its image, as a container engine does: the program's keys override the image's configuration.
 * A volume that no other container mounts is a plain directory on the machine's one disk.
 */
import { constants } from 'node:os';
import { posix } from 'node:path';
import { stopSignals } from '../scenario/programs.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import { Accounts, accountFiles } from './accounts.ts';
import { quoted } from './images/file-tree.ts';
import { type Image, ImageError } from './images/image.ts';
import { imageOf } from './images/store.ts';
import { type DiskImage, realFiles } from './machine/files/overlay.ts';
import { find } from './machine/files/resolve-path.ts';
import { SourceNode, SourceTree } from './machine/files/source-tree.ts';
import type { Account } from './machine/guest.ts';
import { ProgramError } from './program-error.ts';

const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Undefined for a program without `image`. @throws ProgramError */
export function imageOfProgram({ name, image }: ProgramPlan, scenarioFolder: string): Image | undefined {
  try {
    return image === undefined ? undefined : imageOf(image, scenarioFolder);
  } catch (error) {
    throw error instanceof ImageError ? new ProgramError(name, 'image', error.message, error.remedy) : error;
  }
}

/** The program with the stop signal and the health check of its image, unless it has its own. @throws ProgramError */
export function withImageDefaults(program: ProgramPlan, { config }: Image): ProgramPlan {
  const [name, ...args] = config.healthcheck ?? [];
  return {
    ...program,
    'stop-signal': program['stop-signal'] ?? signalNamed(config.stopSignal ?? 'SIGTERM', program),
    ready:
      program.ready !== undefined || name === undefined ? program.ready : { kind: 'command', command: [name, ...args] },
  };
}

function signalNamed(stated: string, { name }: ProgramPlan) {
  const number = constants.signals[stated.toUpperCase().replace(/^(SIG)?/, 'SIG') as NodeJS.Signals] ?? Number(stated);
  const signal = stopSignals.find((each) => constants.signals[each] === number);
  if (signal !== undefined) return signal;
  throw new ProgramError(
    name,
    'image',
    `tutti cannot send the stop signal ${quoted(stated)}`,
    'give one with stop-signal',
  );
}

/** `exec` and `args` are those of the program, with their variables replaced. @throws ProgramError */
export function containerProcess(
  {
    name,
    exec,
    args,
    cwd = '.',
  }: Pick<ProgramPlan, 'name' | 'args' | 'cwd'> & { readonly exec: readonly string[] | undefined },
  { config, root }: Image,
) {
  const command = exec === undefined && args.length === 0 ? config.command : args;
  const [file, ...rest] = [...(exec ?? config.entrypoint), ...command];
  if (file === undefined) throw new ProgramError(name, 'image', 'the image has no command', 'give one with exec');
  return {
    file,
    args: rest,
    env: { PATH: defaultPath, ...config.env },
    cwd: posix.resolve('/', config.workingDir ?? '.', cwd),
    imageRoot: root,
  };
}

/** Unlike a machine without an image, a container gets no new accounts. @throws ProgramError */
export function containerAccount({ name, user }: ProgramPlan, { config }: Image, disk: DiskImage): Account {
  const tree = new SourceTree(realFiles, disk.sourceRoot, disk.mountPoint, disk.system);
  const files = accountFiles.map((path) => {
    const node = find(tree, path, true);
    return [path, Buffer.from((node instanceof SourceNode && tree.read(node)) || []).toString()] as const;
  });
  const accounts = new Accounts([...files, ...disk.initialFiles]);
  const stated = user ?? config.user ?? '0';
  const account = accounts.resolve(stated);
  if (!accounts.hasAdded) return account;
  const remedy = "give user as a number, or as a name from the image's /etc/passwd and /etc/group";
  throw new ProgramError(
    name,
    user === undefined ? 'image' : 'user',
    `the image has no user ${quoted(stated)}`,
    remedy,
  );
}
