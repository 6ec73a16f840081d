/** The library imports this file first, so that an older Node gives a clear error instead of a missing method. */
import { nodeVersionError } from './version.ts';

if (nodeVersionError !== undefined) throw new Error(nodeVersionError);
