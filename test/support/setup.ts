/** Runs before each test file. */
import { setV8Flags } from '../../src/search/workers/engine-options.ts';

// The commands set these too, and they save a tenth of the CPU time of short runs.
setV8Flags();

// Stops the clock of deadlines, so that no search or shrinking is cut short on a slow machine. The clock stands far in
// the future, because worker threads compare a deadline with the real clock. `wall-time.ts` gives a test another clock.
process.uptime = () => 1_000_000;
