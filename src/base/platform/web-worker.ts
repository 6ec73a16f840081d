/** The platform of `tutti play`. tutti's code is one blob, and each module of the user has a `file:` URL. */
import type { Platform } from './platform.ts';

export const platform: Platform = {
  // Browsers measure only wall time.
  cpuClock: { read: performance.now.bind(performance) },
  paths: {
    separator: '/',
    packageRoot: 'blob:',
    isAbsolute: (path) => path.startsWith('/'),
    ofFrame: (location) => decodeURI(location.replace(/^file:\/\//, '')),
    relative: (path) => path.slice(1),
  },
};
