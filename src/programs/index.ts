export { binariesOf, commandsOf, findBinary, installationRemedy } from './binaries.ts';
export { whyLinuxIsUnavailable } from './linux/availability.ts';
export { SetupFailure } from './setup/run-setup.ts';
export { programSystem } from './system.ts';
