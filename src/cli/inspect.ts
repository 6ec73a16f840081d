/**
 * `replay --inspect`: executes the run once under a debugger. The replay that follows runs without it, so that no
 * expression in the debugger can change the verdict.
 */
import { Worker } from 'node:worker_threads';
import { defined } from '../base/assert.ts';
import { FileError } from '../base/files/file-error.ts';
import { shippedPath } from '../base/installation/shipped-files.ts';
import { InputError } from '../scenario/errors.ts';
import type { ProgramPlan } from '../scenario/index.ts';
import { didYouMean } from '../scenario/values/wording.ts';
import type { PreparedScenario } from '../search/load/prepare.ts';
import { projectFolderOf } from '../search/load/program-files.ts';
import { type FileChoice, filesIn, type PreparedFailure } from './inputs.ts';
import type { OptionValues } from './options.ts';
import type { Terminal } from './terminal.ts';

/** The default port of Node's inspector, which Chrome and VS Code try without configuration. */
const defaultPort = 9229;

export const inspectOptions = {
  inspect: {
    value: 'program',
    isValueOptional: true,
    help: 'wait for Chrome or VS Code, and debug the protocol, all Node programs (those with `run:`), or the named program or node',
  },
} as const;

export interface InspectThreadData {
  readonly file: string;
  readonly request: FileChoice;
  readonly memory: Int32Array;
}

/** Does nothing without `--inspect`. @throws InputError if there is nothing to debug, or no port can be opened. */
export async function inspectIfAsked(
  { file, failure, prepared }: Pick<PreparedFailure, 'file' | 'prepared'> & Partial<PreparedFailure>,
  request: OptionValues<typeof inspectOptions> & FileChoice,
  terminal: Terminal,
): Promise<void> {
  if (request.inspect === undefined) return;
  const programs = selectPrograms(prepared, request.inspect);
  // Loaded on demand, because Node may be built without its inspector.
  const { inspect } = await import('./inspector/inspector.ts');
  const digest = await inspect({
    port: defaultPort,
    title: `tutti replay ${file}`,
    files: programs.flatMap(({ program }) => sourceFilesOf(program, prepared)),
    nodes: programs.flatMap(({ nodes }) => nodes),
    onListening: (address, url) => terminal.log(instructions(address, url)),
    startRun(memory) {
      const workerData: InspectThreadData = { file, request, memory };
      // Discard the thread's stdout, because the replay that follows prints the protocol's output again.
      const worker = new Worker(shippedPath('dist/cli/inspect-thread.js'), { workerData, stdout: true });
      worker.stdout.resume();
      return worker;
    },
  }).catch((error) => {
    if (error?.syscall !== 'listen') throw error;
    throw InputError.of('--inspect', `no port can be opened (${error.code})`, 'allow tutti to listen on 127.0.0.1');
  });
  terminal.log(outcomeText(digest, failure?.digest));
}

interface Selection {
  readonly program: ProgramPlan;
  readonly nodes: readonly string[];
}

/**
 * Returns the programs and nodes to debug, or an empty list if the scenario runs a protocol. `name` is a program or a
 * node, or true for all. @throws InputError
 */
function selectPrograms({ scenario }: PreparedScenario, name: string | true): readonly Selection[] {
  if (scenario.programs === undefined) {
    if (name === true) return [];
    const remedy = `leave out "${name}", and give the breakpoint a condition`;
    throw InputError.of(
      '--inspect',
      'a single node of a protocol cannot be selected, because all nodes share their code',
      remedy,
    );
  }
  const all = scenario.programs.map((program) => ({
    program,
    nodes: [...program.nodes, ...program.finalReaders, ...program.newDevices],
  }));
  const named = all
    .map(({ program, nodes }) => ({
      program,
      nodes: nodes.filter((node) => [true, node, program.name].includes(name)),
    }))
    .filter(({ nodes }) => nodes.length > 0);
  if (named.length === 0) {
    const names = [...new Set(all.flatMap(({ program, nodes }) => [program.name, ...nodes]))];
    const message = `there is no program or node "${name}"${didYouMean(String(name), names)}`;
    throw InputError.of('--inspect', message, `programs and nodes are ${names.join(', ')}`);
  }
  const selected = named.filter(({ program }) => program.run !== undefined);
  if (selected.length > 0) return selected;
  throw InputError.of(
    '--inspect',
    `${name === true ? 'every program' : name} is started with exec: or image:, but only programs started with run: can be debugged`,
    'if it is a Node program, start it with run: in the scenario; otherwise inspect it with --logs and --exec',
  );
}

/** The limit for source files announced to the debugger. With more files, the debugger takes seconds to list them. */
const maxListedFiles = 2_000;

/**
 * Lists the source files to show in the debugger. For a JavaScript entry point it leaves out TypeScript files, because
 * the debugger finds those through source maps.
 */
function sourceFilesOf(program: ProgramPlan, { folder }: PreparedScenario): readonly string[] {
  const endings = /\.[cm]?js$/.test(program.run ?? '') ? /\.[cm]?js$/ : /\.[cm]?[jt]sx?$/;
  try {
    const files = filesIn(projectFolderOf(program, defined(folder, 'the folder of the programs')));
    return files.filter((path) => endings.test(path)).slice(0, maxListedFiles);
  } catch (error) {
    // The project may contain an unreadable folder, such as a database's. The debugger then shows each file once it is
    // loaded.
    if (error instanceof FileError) return [];
    throw error;
  }
}

function instructions(address: string, url: string): string {
  const port = Number(address.split(':')[1]);
  const configure = port === defaultPort ? '' : `, add ${address} under "Configure"`;
  return `waiting for a debugger at ${url}
  Chrome    open chrome://inspect${configure}, and click "inspect"
  VS Code   start the launch configuration { "name": "tutti", "type": "node", "request": "attach", "port": ${port} }
If no breakpoint is set, the run pauses at its first line.`;
}

function outcomeText(digest: string | undefined, recorded: string | undefined): string {
  if (digest === undefined) return 'the debugged run has ended early; the replay without the debugger follows';
  if (recorded === undefined) return `the debugged run has the digest ${digest}`;
  if (digest === recorded) return `the debugged run matches the recording: both have the digest ${digest}`;
  return `the debugged run has the digest ${digest}, not the recorded ${recorded}: the code or --set differs from the recording, or an expression in the debugger had a side effect`;
}
