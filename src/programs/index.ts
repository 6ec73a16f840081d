export {
  basePythonOf,
  binariesOf,
  cwdOnRealMachine,
  findBinary,
  hostCommandsOf,
  installationRemedy,
  isScript,
  shimWarningsOf,
} from './binaries.ts';
export { imageOfProgram } from './container.ts';
export { imageOfBase, pathsOfImage } from './images/store.ts';
export { pullableNameOf, pullCommands } from './images/tools.ts';
export { whyLinuxIsUnavailable } from './linux/availability.ts';
export { browserFilesOf } from './linux/files/browser.ts';
export { debianPackageOf, debianReleaseOf } from './linux/files/debian-packages.ts';
export { visibleNamesIn } from './machine/files/overlay.ts';
export { compileErrorOf, loadCompiler, transformsOf } from './node/modules/typescript.ts';
export { ProgramError } from './program-error.ts';
export { isInProjectOf, locateProgram, mountsOf } from './project.ts';
export { programSystem } from './system.ts';
