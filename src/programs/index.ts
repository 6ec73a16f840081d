export { binariesOf, commandsOf, findBinary, installationRemedy, isInstalled } from './binaries.ts';
export { whyLinuxIsUnavailable } from './linux/availability.ts';
export { isInProjectOf, locate } from './project.ts';
export { SetupFailure } from './setup/run-setup.ts';
export { programSystem } from './system.ts';
