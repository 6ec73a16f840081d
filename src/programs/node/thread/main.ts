/**
 * The worker thread of one process. Replaces Node's bindings with the simulated machine, then runs the program. This
 * code adds to every process's startup, so patch Node's modules with `beforeLoad` and `whenLoaded`, and do not import
 * them.
 */
import { installClocks } from './clocks.ts';
import { runEventLoop } from './event-loop.ts';
import { installFiles } from './files/index.ts';
import { restrictBindings } from './isolation/allow-list.ts';
import { installIsolation } from './isolation/index.ts';
import { installMessaging } from './messaging.ts';
import { installModules } from './modules/index.ts';
import { installNetwork } from './network/index.ts';
import { emitBeforeExit, exitNaturally, installProcess } from './process.ts';
import { receiveImage } from './system.ts';
import { installThreadPool } from './thread-pool.ts';
import { startTime } from './time.ts';
import { installUser } from './user.ts';

function start(): void {
  const [, clocks] = receiveImage();
  startTime(clocks);
  installFiles();
  installNetwork();
  installProcess();
  installClocks();
  installThreadPool();
  installMessaging();
  installUser();
  const runProgram = installModules();
  installIsolation();
  runProgram();
}

restrictBindings();
runEventLoop({ start, beforeExit: emitBeforeExit, exit: exitNaturally });
