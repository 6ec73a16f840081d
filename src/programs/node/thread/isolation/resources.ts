/** Fixed resource statistics: idle CPUs, constant memory, and no observable garbage collection. */
import {
  beforeBindingUse,
  beforeBuiltinLoads,
  binding,
  type NodeInternal,
  processSpec,
  replace,
  simulatorOneWay,
  whenLoaded,
} from '../system.ts';
import { monotonicUs, startUs } from '../time.ts';

const megabyte = 2 ** 20;
const totalBytes = 8_192 * megabyte;
const freeBytes = totalBytes / 2;
const memory = { rss: 64 * megabyte, heapTotal: 32 * megabyte, heapUsed: 16 * megabyte, external: 0, arrayBuffers: 0 };
const execPath = '/usr/local/bin/node';

const ignore = () => undefined;

/** The reported CPU time: 1% of the uptime. */
const cpuUs = (): number => Math.floor((monotonicUs() - startUs) / 100);

export function installResources(): void {
  const userInfo = () => ({ uid: 0, gid: 0, username: 'root', homedir: processSpec.env.HOME, shell: '/bin/sh' });
  replace(process, { getuid: () => 0, geteuid: () => 0, getgid: () => 0, getegid: () => 0, getgroups: () => [0] });
  replaceOs();
  whenLoaded('os', (os) => replace(os, { userInfo }));
  replaceUsage();
  clearNewBuffers();
  beforeBuiltinLoads('v8', replaceHeapStatistics);
  whenLoaded('internal/process/report', ({ report }) => replaceReport(report));
  hideNativeEntries();
  // The machine has no certificates of its own.
  beforeBindingUse('crypto', () => {
    replace(binding('crypto'), { getSystemCACertificates: () => [], getExtraCACertificates: () => [] });
  });
}

/** C++ measures the performance entries `gc` and `http2` with the real clock, so it must not learn of an observer. */
function hideNativeEntries(): void {
  const performance = binding('performance');
  replace(performance, {
    updateGarbageCollectionTracking: ignore,
    observerCounts: new Uint32Array(performance.observerCounts.length),
  });
}

/** Uninitialized memory holds bytes of the simulator and of other processes, which differ between runs. */
function clearNewBuffers(): void {
  const { fill } = Uint8Array.prototype;
  for (const name of ['allocUnsafe', 'allocUnsafeSlow'] as const) {
    const allocate = Buffer[name];
    replace(Buffer, { [name]: (size: number) => fill.call(allocate(size), 0) });
  }
}

function replaceOs(): void {
  let priority = 0;
  const cpuInfo = () => ['simulated', 1_000, Math.floor(cpuUs() / 1_000), 0, 0, Math.floor(monotonicUs() / 1_000), 0];
  replace(binding('os'), {
    getHostname: () => processSpec.hostName,
    getOSInformation: () => ['Linux', '#1 SMP', '6.1.0', 'x86_64'],
    getUptime: () => monotonicUs() / 1e6,
    getLoadAvg: ignore,
    getTotalMem: () => totalBytes,
    getFreeMem: () => freeBytes,
    getAvailableParallelism: () => processSpec.cpus,
    getCPUs: () => Array.from({ length: processSpec.cpus }, cpuInfo).flat(),
    getHomeDirectory: () => process.env.HOME ?? processSpec.env.HOME,
    getPriority: () => priority,
    setPriority(_pid: number, value: number) {
      priority = value;
      return 0;
    },
    getInterfaceAddresses: () =>
      [
        ['lo', '127.0.0.1', '255.0.0.0', 'IPv4', '00:00:00:00:00:00', true, -1],
        ['eth0', processSpec.address, '255.0.0.0', 'IPv4', macAddress(), false, -1],
      ].flat(),
  });
}

/** Derived from the IP address, as in Docker. Id generators rely on distinct MAC addresses. */
function macAddress(): string {
  return [2, 0x42, ...processSpec.address.split('.')]
    .map((byte) => Number(byte).toString(16).padStart(2, '0'))
    .join(':');
}

function replaceUsage(): void {
  const cpuUsage = (since?: NodeJS.CpuUsage) => ({ user: cpuUs() - (since?.user ?? 0), system: 0 });
  const noUsage = Object.fromEntries(Object.keys(process.resourceUsage()).map((name) => [name, 0]));
  replace(process, {
    cpuUsage,
    threadCpuUsage: cpuUsage,
    memoryUsage: Object.assign(() => ({ ...memory }), { rss: () => memory.rss }),
    resourceUsage: () => ({ ...noUsage, userCPUTime: cpuUs(), maxRSS: memory.rss / 1_024 }),
    availableMemory: () => freeBytes,
    constrainedMemory: () => 0,
    execPath,
    argv: process.argv.with(0, execPath),
  });
}

/** The binding returns its results in shared buffers. */
function replaceHeapStatistics(): void {
  const v8 = binding('v8');
  const heap = v8.heapStatisticsBuffer;
  heap[v8.kTotalHeapSizeIndex] = memory.heapTotal;
  heap[v8.kUsedHeapSizeIndex] = memory.heapUsed;
  heap[v8.kHeapSizeLimitIndex] = freeBytes;
  heap[v8.kTotalAvailableSize] = freeBytes - memory.heapUsed;
  replace(v8, {
    updateHeapStatisticsBuffer: ignore,
    updateHeapCodeStatisticsBuffer: ignore,
    updateHeapSpaceStatisticsBuffer: ignore,
    // Flags would apply to all threads.
    setFlagsFromString: (flags: string) =>
      simulatorOneWay.process.warn(`sets ${flags} in V8, which the simulator ignores`),
  });
}

/**
 * Packages read `process.report` to choose the addon for the real C library. Its settings, such as `reportOnSignal`,
 * become plain properties, because the real setters would affect all threads.
 */
function replaceReport(report: NodeInternal): void {
  const { getReport } = binding('report');
  replace(report, { ...report });
  report.getReport = () => {
    binding('report').setExcludeNetwork(true);
    const { glibcVersionRuntime } = JSON.parse(getReport(new Error())).header;
    return { header: { glibcVersionRuntime }, sharedObjects: glibcVersionRuntime ? [] : ['/lib/ld-musl-x86_64.so.1'] };
  };
}

const weakRefTargets = new WeakMap<object, unknown>();

/** A `WeakRef` keeps its target, and no finalizer runs. ECMAScript allows both. */
export function hideGarbageCollection(global: typeof globalThis): void {
  const StrongRef = new Proxy(global.WeakRef, {
    construct(Real, args, newTarget) {
      const reference = Reflect.construct(Real, args, newTarget);
      weakRefTargets.set(reference, args[0]);
      return reference;
    },
  });
  const SilentRegistry = new Proxy(global.FinalizationRegistry, {
    construct: (Real, [finalize], newTarget) =>
      Reflect.construct(Real, [typeof finalize === 'function' ? ignore : finalize], newTarget),
  });
  replace(StrongRef.prototype, { constructor: StrongRef });
  replace(SilentRegistry.prototype, { constructor: SilentRegistry });
  replace(global, { WeakRef: StrongRef, FinalizationRegistry: SilentRegistry });
}
