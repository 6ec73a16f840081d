/** Finds the entry file of a Python application, its version of Python, and the commands that create its environment. */
import { dirname, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import { ancestorsOf, withForwardSlashes } from '../../base/files/folders.ts';
import { lenient } from '../../base/files/manifest.ts';
import { exists, kindOfPath, readText } from '../../base/files/read.ts';
import { shellQuoted } from '../../base/shell.ts';
import { type EntryPoint, plainEntry } from './entry.ts';
import { textOrNothing } from './template.ts';
import { tomlIn } from './toml.ts';

export const pythonManifests = ['requirements.txt', 'pyproject.toml'];

const usualFiles = ['manage.py', 'server.py', 'app.py', 'main.py', 'app/main.py', 'src/main.py'];

/** Undefined unless exactly one file has a usual name. */
export function pythonEntryIn(folder: string): EntryPoint | undefined {
  const [file, other] = usualFiles.map((name) => join(folder, name)).filter(exists);
  return file === undefined || other !== undefined ? undefined : pythonEntry(file);
}

export function pythonEntry(file: string): EntryPoint | undefined {
  if (!file.endsWith('.py') || kindOfPath(file) !== 'file') return undefined;
  const project = pythonProjectAbove(dirname(resolve(file)));
  const root = relative('.', project ?? dirname(file)) || '.';
  const existing = ['.venv', 'venv', 'env'].find((name) => exists(join(root, name, 'pyvenv.cfg')));
  const environment = existing ?? (project && '.venv');
  const python = environment && `${environment}/bin/python`;
  const path = withForwardSlashes(relative(root, file));
  const exec = (port: number) => `${python ?? 'python3'} ${argumentsOf(path, readText(file), port)}`;
  const prepare = existing === undefined && project !== undefined ? environmentCommands('.venv', project) : [];
  return { ...plainEntry(file), linux: { language: 'python', root, exec, prepare, python } };
}

/** The nearest folder that lists requirements, within the repository. */
export function pythonProjectAbove(folder: string): string | undefined {
  const has = (each: string, names: readonly string[]) => names.some((name) => exists(join(each, name)));
  const nearest = ancestorsOf(folder).find((each) => has(each, [...pythonManifests, '.git']));
  return nearest !== undefined && has(nearest, pythonManifests) ? nearest : undefined;
}

const versionKeys = z.object({
  project: lenient(z.object({ 'requires-python': lenient(z.string()) })),
  tool: lenient(z.object({ poetry: z.object({ dependencies: z.object({ python: z.string() }) }) })),
});

/** The file from which `actions/setup-python` can read a version. `folders` lead from `project` up to its repository. */
export function pythonVersionFileOf(project: string, folders: readonly string[]): string | undefined {
  // For pyenv, the file may name an environment instead of a version.
  const pin = folders.map((each) => join(each, '.python-version')).find(exists);
  if (pin !== undefined && /^\d+\.\d+/m.test(textOrNothing(pin).trim())) return pin;
  const file = join(project, 'pyproject.toml');
  const keys = versionKeys.parse(tomlIn(file));
  const range = keys.project === undefined ? keys.tool?.poetry.dependencies.python : keys.project['requires-python'];
  return range ? file : undefined;
}

/** A module without `__main__` only defines the application, so the framework's server must run it. */
function argumentsOf(path: string, source: string, port: number): string {
  if (path.endsWith('manage.py')) return `${shellQuoted(path)} runserver 0.0.0.0:${port} --noreload`;
  const [, variable, framework] = /^(\w+)(?:: *\w+)? *= *(?:\w+\.)?(FastAPI|Starlette|Flask)\(/m.exec(source) ?? [];
  const module = path.slice(0, -'.py'.length).replaceAll('/', '.');
  if (framework === undefined || source.includes('__main__')) return shellQuoted(path);
  const application = shellQuoted(`${module}:${variable}`);
  const server = framework === 'Flask' ? `flask --app ${application} run` : `uvicorn ${application}`;
  return `-m ${server} --host 0.0.0.0 --port ${port}`;
}

/** pip cannot install the dependencies of a `pyproject.toml` without building the project, which may be no package. */
const printDependencies = `import tomllib; print(*tomllib.load(open("pyproject.toml", "rb"))["project"].get("dependencies", []), sep="\\n")`;

/** The commands run in the folder `project`, and `environment` is relative to it. */
export function environmentCommands(environment: string, project: string): readonly string[] {
  const install = `${shellQuoted(`${environment}/bin/pip`)} install`;
  const create = `python3 -m venv ${shellQuoted(environment)}`;
  if (exists(join(project, 'requirements.txt'))) return [create, `${install} -r requirements.txt`];
  if ('build-system' in tomlIn(join(project, 'pyproject.toml'))) return [create, `${install} -e .`];
  return [create, `python3 -c '${printDependencies}' | ${install} -r /dev/stdin`];
}
