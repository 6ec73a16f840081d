/** Installs the packages and programs in the folder of a bug, unless they are already there. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';

export function install(folder: string): void {
  installPackages(folder);
  installPrograms(folder);
}

function installPackages(folder: string): void {
  if (!existsSync(`${folder}/package.json`) || existsSync(`${folder}/node_modules`)) return;
  const flags = ['--workspaces=false', '--legacy-peer-deps', '--no-package-lock', '--ignore-scripts', '--no-audit'];
  execFileSync('npm', ['install', ...flags], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
}

/** Runs the folder's `install.sh` once, in the new folder `installed`. */
function installPrograms(folder: string): void {
  const cwd = `${folder}/installed`;
  if (!existsSync(`${folder}/install.sh`) || existsSync(cwd)) return;
  mkdirSync(cwd);
  try {
    execFileSync('sh', ['-e', '../install.sh'], { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  } catch (error) {
    rmSync(cwd, { recursive: true });
    throw error;
  }
}
