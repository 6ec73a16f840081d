/** The parts of proc(5) and sysfs(5) that runtimes and databases read. Only CPU features come from the real machine. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { descriptorsOf, maxDescriptors } from '../descriptors/table.ts';
import { CAP_LAST_CAP, type Ids } from '../kernel/credentials.ts';
import { initPid, type Kernel, type LinuxProcess } from '../kernel/kernel.ts';
import { limitsTable } from '../processes/limits.ts';
import { ProcessTree } from '../processes/process-tree.ts';
import { processor } from '../processor/index.ts';
import { secondNs, tickNs, toTimespec } from '../time/time-values.ts';
import {
  allCpus,
  cpuList,
  cpuMask,
  freeMemoryBytes,
  kernelRelease,
  kernelVersion,
  residentBytes,
  totalMemoryBytes,
} from './hardware.ts';
import { memoryMap } from './memory-map.ts';
import { networkFiles } from './network-files.ts';

/** The text of a file, the names of a directory, or a symbolic link. */
export type Content = string | readonly string[] | { readonly target: string };

/** File contents by path. Directories are derived from the paths. */
type Files = Readonly<Record<string, string | ((process: LinuxProcess) => Content)>>;

const residentPages = residentBytes / processor.pageBytes;
/** A random UUID has two more digits, which are fixed. */
const uuidBytes = 15;

const machineFiles: Files = {
  '/proc': ({ kernel }) => [
    ...namesIn(machineFiles, '/proc'),
    ...new Set([initPid, ...kernel.processes.keys()].map(String)),
  ],
  '/proc/self': ({ pid }) => ({ target: `${pid}` }),
  '/proc/cpuinfo': ({ kernel }) => cpuInfo(kernel.processSpec.cpus),
  '/proc/loadavg': '0.00 0.00 0.00 1/1 1\n',
  '/proc/meminfo': fields({
    MemTotal: kB(totalMemoryBytes),
    MemFree: kB(freeMemoryBytes),
    MemAvailable: kB(freeMemoryBytes),
    Buffers: kB(0),
    Cached: kB(0),
    SwapTotal: kB(0),
    SwapFree: kB(0),
  }),
  '/proc/mounts': () => ({ target: 'self/mounts' }),
  '/proc/stat': ({ kernel }) => machineStat(kernel),
  '/proc/uptime': ({ kernel }) => `${(kernel.clock.nowNs / secondNs).toFixed(2)} 0.00\n`,
  '/proc/version': `Linux version ${kernelRelease} ${kernelVersion}\n`,
  '/proc/sys/fs/file-max': `${maxDescriptors}\n`,
  '/proc/sys/kernel/cap_last_cap': `${CAP_LAST_CAP}\n`,
  '/proc/sys/kernel/hostname': ({ kernel }) => `${kernel.processSpec.hostName}\n`,
  '/proc/sys/kernel/osrelease': `${kernelRelease}\n`,
  '/proc/sys/kernel/pid_max': '4194304\n',
  '/proc/sys/kernel/random/boot_id': ({ kernel: { processSpec, machine } }) =>
    uuidOf(createHash('sha256').update(`${processSpec.hostName} ${machine.bootUs}`).digest()),
  '/proc/sys/kernel/random/uuid': ({ kernel }) => uuidOf(kernel.randomBytes(uuidBytes)),
  '/proc/sys/net/core/somaxconn': '4096\n',
  '/proc/sys/vm/max_map_count': '262144\n',
  '/proc/sys/vm/overcommit_memory': '1\n',
  '/sys/fs/cgroup/memory.max': 'max\n',
  '/sys/kernel/mm/transparent_hugepage/enabled': 'always madvise [never]\n',
  ...networkFiles,
};

const cpuDirectory = '/sys/devices/system/cpu';
const filesByCpuCount: Files[] = [];

/** One socket, and one hardware thread for each core. */
function cpuFiles(count: number): Files {
  const cpus = allCpus(count);
  const files: Record<string, string> = {};
  for (const name of ['online', 'possible', 'present']) files[`${cpuDirectory}/${name}`] = `${cpuList(cpus)}\n`;
  for (const cpu of cpus) {
    const values = {
      online: 1,
      'topology/core_id': cpu,
      'topology/core_siblings_list': cpuList(cpus),
      'topology/physical_package_id': 0,
      'topology/thread_siblings_list': cpu,
    };
    for (const [name, value] of Object.entries(values)) files[`${cpuDirectory}/cpu${cpu}/${name}`] = `${value}\n`;
  }
  return files;
}

function filesOf({ processSpec: { cpus } }: Kernel): Files {
  filesByCpuCount[cpus] ??= { ...machineFiles, ...cpuFiles(cpus) };
  return filesByCpuCount[cpus];
}

const processFiles: Files = {
  '/cgroup': '0::/\n',
  '/cmdline': ({ args }) => args.map((argument) => `${argument}\0`).join(''),
  '/comm': (process) => `${nameOf(process)}\n`,
  '/environ': environment,
  '/exe': ({ executable }) => ({ target: executable }),
  '/fd': (process) => descriptorsOf(process).numbers.map(String),
  '/io': ({ io }) => fields(io, ' '),
  '/limits': limitsTable,
  '/maps': (process) => maps(process, false),
  '/mountinfo': '1 1 8:1 / / rw - ext4 /dev/sda1 rw\n',
  '/mounts': '/dev/sda1 / ext4 rw 0 0\n',
  // Redis does not start on arm64 without it. Elsewhere programs read it only for statistics, and often.
  ...(processor.names.common === 'arm64' && { '/smaps': (process: LinuxProcess) => maps(process, true) }),
  '/stat': processStat,
  '/statm': `${residentPages} ${residentPages} 0 0 0 0 0\n`,
  '/status': processStatus,
  '/task': ({ threads }) => [...threads].map(({ tid }) => `${tid}`),
};

/** `path` is absolute and normalized. The directory of a thread shows its process. */
export function procContent(reader: LinuxProcess, path: string): Content | undefined {
  const [, pid, tid, rest = ''] = /^\/proc\/(self(?=\/)|\d+)(?:\/task\/(\d+))?(\/.*)?$/.exec(path) ?? [];
  if (pid === undefined) return find(filesOf(reader.kernel), reader, path);
  const process = processAt(reader, path);
  if (process === undefined) return undefined;
  if (tid !== undefined && reader.kernel.get(ProcessTree).thread(Number(tid))?.process !== process) return undefined;
  // Only a listing gets here: path resolution follows these links to the open file.
  if (/^\/fd\/\d+$/.test(rest)) return { target: '' };
  return find(processFiles, process, rest);
}

/** The process whose directory in /proc holds `path`. */
export function processAt(reader: LinuxProcess, path: string): LinuxProcess | undefined {
  const [, pid] = /^\/proc\/(self|\d+)(\/|$)/.exec(path) ?? [];
  return pid === 'self' ? reader : processWithId(reader.kernel, Number(pid));
}

function processWithId({ init, processes }: Kernel, pid: number): LinuxProcess | undefined {
  return pid === init?.pid ? init : processes.get(pid);
}

function find(files: Files, process: LinuxProcess, path: string): Content | undefined {
  const file = files[path];
  if (file !== undefined) return typeof file === 'string' ? file : file(process);
  const names = namesIn(files, path);
  return names.length > 0 ? names : undefined;
}

function namesIn(files: Files, directory: string): string[] {
  const paths = Object.keys(files).filter((path) => path.startsWith(`${directory}/`));
  return [...new Set(paths.flatMap((path) => path.slice(directory.length + 1).split('/', 1)))];
}

function kB(bytes: number): string {
  return `${bytes / 1024} kB`;
}

function fields(values: Readonly<Record<string, string | number>>, separator = '\t'): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}:${separator}${value}\n`)
    .join('');
}

function uuidOf(bytes: Buffer): string {
  return bytes.toString('hex', 0, uuidBytes).replace(/(.{8})(.{4})(.{3})(.{3})(.*)/, '$1-$2-4$3-8$4-$5\n');
}

/** proc_pid_environ(5). The real kernel reads it from the memory of the process. */
function environment({ kernel, threads: [thread] }: LinuxProcess): string {
  if (thread !== undefined) return readFileSync(`/proc/${thread.tracee.realTid}/environ`, 'utf8');
  return Object.entries(kernel.processSpec.env)
    .map(([name, value]) => `${name}=${value}\0`)
    .join('');
}

function nameOf({ executable, threads: [thread] }: LinuxProcess): string {
  return thread?.tracee.name ?? posix.basename(executable);
}

let featuresLine: string | undefined;

/** Lists only common features, so that the line is the same on nearly all real machines. */
function readFeaturesLine(): string {
  const { label, names } = processor.commonFeatures;
  const realLines = readFileSync('/proc/cpuinfo', 'utf8').split('\n');
  const real = realLines.find((line) => line.startsWith(label))?.split(' ') ?? [];
  const present = names.split(/\s+/).filter((name) => real.includes(name));
  return [label, ...present].join(' ');
}

/** proc_cpuinfo(5) */
function cpuInfo(count: number): string {
  featuresLine ??= readFeaturesLine();
  const entryOf = (cpu: number) =>
    `processor\t: ${cpu}\nmodel name\t: tutti\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\n` +
    `siblings\t: ${count}\ncore id\t\t: ${cpu}\ncpu cores\t: ${count}\n${featuresLine}\n\n`;
  return allCpus(count).map(entryOf).join('');
}

/** proc_stat(5). The processors are always idle. */
function machineStat({ clock, processSpec: { cpus } }: Kernel): string {
  const ticks = (count: number) => `0 0 0 ${count * Math.floor(clock.nowNs / tickNs)} 0 0 0 0 0 0\n`;
  const lines = allCpus(cpus).map((cpu) => `cpu${cpu} ${ticks(1)}`);
  return `cpu  ${ticks(cpus)}${lines.join('')}ctxt 0\nbtime ${toTimespec(clock.wallOffsetNs).seconds}\n`;
}

/** proc_pid_stat(5), with 52 fields, indexed by field number. */
function processStat(process: LinuxProcess): string {
  const { groupId, sessionId } = process.kernel.get(ProcessTree).of(process);
  const known: Record<number, number | string> = {
    1: process.pid,
    2: `(${nameOf(process)})`,
    3: process.isStopped ? 'T' : 'R',
    4: process.parentId,
    5: groupId,
    6: sessionId,
    20: process.threads.size || 1,
    23: residentBytes,
    24: residentPages,
  };
  return `${Array.from({ length: 52 }, (_, index) => known[index + 1] ?? 0).join(' ')}\n`;
}

/** proc_pid_status(5) */
function processStatus(process: LinuxProcess): string {
  const {
    credentials,
    kernel,
    threads: [thread],
  } = process;
  const affinity = thread?.affinity ?? allCpus(kernel.processSpec.cpus);
  const idsOf = ({ real, effective, saved, fileSystem }: Ids) => [real, effective, saved, fileSystem].join('\t');
  const hex = (set: bigint) => set.toString(16).padStart(16, '0');
  return fields({
    Name: nameOf(process),
    State: process.isStopped ? 'T (stopped)' : 'R (running)',
    Tgid: process.pid,
    Pid: process.pid,
    PPid: process.parentId,
    TracerPid: 0,
    Uid: idsOf(credentials.uid),
    Gid: idsOf(credentials.gid),
    Groups: `${credentials.groups.join(' ')} `,
    VmSize: kB(residentBytes),
    VmHWM: kB(residentBytes),
    VmRSS: kB(residentBytes),
    Threads: process.threads.size || 1,
    CapInh: hex(credentials.inheritable),
    CapPrm: hex(credentials.permitted),
    CapEff: hex(credentials.effective),
    CapBnd: hex(credentials.bounding),
    CapAmb: hex(credentials.ambient),
    Cpus_allowed: cpuMask(affinity).toString(16),
    Cpus_allowed_list: cpuList(affinity),
  });
}

/**
 * proc_pid_maps(5), where glibc finds the stack of the main thread, or proc_pid_smaps(5). The real counts of pages
 * differ between runs, so all writable pages count as dirty and shared, as just after fork(2).
 */
function maps({ threads: [thread] }: LinuxProcess, hasSizes: boolean): string {
  const hex = (value: number) => value.toString(16).padStart(8, '0');
  if (thread === undefined) return '';
  const entries = memoryMap(thread).map(({ start, end, permissions, offset, name }) => {
    const sizes = { Size: kB(end - start), Shared_Dirty: kB(permissions.includes('w') ? end - start : 0) };
    return `${hex(start)}-${hex(end)} ${permissions} ${hex(offset)} 00:00 0 ${name}\n${hasSizes ? fields(sizes) : ''}`;
  });
  return entries.join('');
}
