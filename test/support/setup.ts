/** Runs before each test file. */
import * as fc from 'fast-check';
import { setV8Flags } from '../../src/search/workers/engine-options.ts';
import './lower-protocols.ts';
import { isThorough } from './thorough.ts';

// The commands set these too, and they save a tenth of the CPU time of short runs.
setV8Flags();
// A test that searches programs would set these later, and so invalidate the code cache for all later tests.
setV8Flags([{ startsThreads: true, keepsTrace: true }]);

// Whether a commit passes must not depend on luck. The nightly set draws new seeds, and a failure prints its seed.
if (!isThorough) fc.configureGlobal({ seed: 1 });
