/** Finds out whether the real machine can run Linux programs (`exec`), by building an empty sandbox. */
import { readFileSync } from 'node:fs';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { CallFailure, ProgramViolation } from './kernel/errno.ts';
import { processors } from './processor/index.ts';
import { libc } from './tracer/libc.ts';
import { Sandbox, SandboxError, stackBytes } from './tracer/sandbox.ts';
import { compileFilter } from './tracer/seccomp.ts';

interface Obstacle {
  readonly message: string;
  readonly remedy: string;
}

const inDocker = 'in Docker: --security-opt seccomp=unconfined --security-opt apparmor=unconfined';
const composeFile = shippedPath('scenarios/container/tutti.compose');

const obstacles = {
  platform: {
    message: `\`exec\` needs Linux on x86-64 or arm64, and this is ${process.platform} on ${process.arch}`,
    remedy: `open a container from the root of your project, and install and run tutti there: docker compose -f "${composeFile}" run --build --rm -v "\${PWD}:/work" shell`,
  },
  koffi: { message: '`exec` needs the optional package koffi, which cannot be loaded', remedy: 'npm install koffi' },
  bubblewrap: {
    message: '`exec` needs bubblewrap, and bwrap is not on the PATH',
    remedy: 'install it; on Debian and Ubuntu: sudo apt-get install bubblewrap',
  },
  ptrace: {
    message: '`exec` needs ptrace, which is not permitted',
    remedy: `run tutti without strace or gdb, after: sudo sysctl kernel.yama.ptrace_scope=1; ${inDocker}`,
  },
  limits: {
    message: '`exec` needs 8 MB of stack and sparse files of any size, and a resource limit forbids that',
    remedy: 'raise the hard limits, which needs root: ulimit -s 8192; ulimit -f unlimited',
  },
  namespaces: {
    message: '`exec` needs user namespaces, and the sandbox cannot be built',
    remedy: `allow them; on Ubuntu: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0; ${inDocker}`,
  },
} as const;

let cached: { readonly obstacle: Obstacle | undefined } | undefined;

/** Undefined if Linux programs can run. */
export function whyLinuxIsUnavailable(): Obstacle | undefined {
  cached ??= { obstacle: findObstacle() };
  return cached.obstacle;
}

function findObstacle(): Obstacle | undefined {
  if (process.platform !== 'linux' || !(process.arch in processors)) return obstacles.platform;
  try {
    libc();
  } catch {
    return obstacles.koffi;
  }
  if (hasTightLimits()) return obstacles.limits;
  const sandbox = new Sandbox();
  try {
    sandbox.start({ mounts: [], filter: compileFilter({}), onWatchdogTick: () => undefined });
    return undefined;
  } catch (error) {
    // The real machine forbids process_vm_readv(2), or its own seccomp filter answers calls that should stop.
    if (error instanceof CallFailure || error instanceof ProgramViolation) return obstacles.ptrace;
    if (!(error instanceof SandboxError)) throw error;
    const { message, remedy } = obstacles[error.missing];
    return { message: error.missing === 'namespaces' ? `${message} (${error.message})` : message, remedy };
  } finally {
    sandbox.kill();
  }
}

/** proc_pid_limits(5) gives the soft and the hard limit, each as a number or as "unlimited". */
function hasTightLimits(): boolean {
  const limits = readFileSync('/proc/self/limits', 'utf8');
  return /^Max file size +\d/m.test(limits) || Number(/^Max stack size +\S+ +(\d+)/m.exec(limits)?.[1]) < stackBytes;
}
