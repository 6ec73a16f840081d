/**
 * The worker thread of one simulated process. Replaces Node's bindings with the simulated machine, then runs the
 * program. This code adds to every process's startup, so do not import Node's modules: patch them when they load, with
 * the hooks `beforeBuiltinLoads` and `whenLoaded`.
 */
import './linux-platform.ts';
import { installChildProcesses } from './child-processes.ts';
import { installClocks } from './clocks.ts';
import { runEventLoop } from './event-loop.ts';
import { installFiles } from './files/index.ts';
import { installHistograms } from './histograms.ts';
import { restrictBindings } from './isolation/allow-list.ts';
import { installIsolation } from './isolation/index.ts';
import { installMessagePorts } from './messaging.ts';
import { installModules } from './modules/index.ts';
import { installNetwork } from './network/index.ts';
import { emitBeforeExit, exitNaturally, installProcess } from './process.ts';
import { installSources } from './sources.ts';
import { receiveProcessSpec } from './system.ts';
import { installThreadPool } from './thread-pool.ts';
import { startTime } from './time.ts';
import { installTimerPlaces } from './timer-places.ts';
import { installUserApi } from './user.ts';

function start(): void {
  // Blocks until the simulator sends a process to run.
  const [, clockReadings] = receiveProcessSpec();
  startTime(clockReadings);
  installFiles();
  installNetwork();
  installProcess();
  installChildProcesses();
  installClocks();
  installHistograms();
  installThreadPool();
  installMessagePorts();
  installUserApi();
  const runProgram = installModules();
  installIsolation();
  installTimerPlaces();
  installSources();
  runProgram();
}

restrictBindings();
runEventLoop({ start, beforeExit: emitBeforeExit, exit: exitNaturally });
