export {
  basePythonOf,
  binariesOf,
  commandsOf,
  cwdOnRealMachine,
  findBinary,
  installationRemedy,
  isInstalled,
} from './binaries.ts';
export { imageOfProgram } from './container.ts';
export { identityOf, imageOfBase, pathsOfImage } from './images/store.ts';
export { pullableNameOf, pullCommands } from './images/tools.ts';
export { whyLinuxIsUnavailable } from './linux/availability.ts';
export { browserFilesOf } from './linux/files/browser.ts';
export { debianReleaseOf } from './linux/files/debian-packages.ts';
export { visibleNamesIn } from './machine/files/overlay.ts';
export { ProgramError } from './program-error.ts';
export { foldersBelowHome, isInProjectOf, locate, mountsOf } from './project.ts';
export { programSystem } from './system.ts';
