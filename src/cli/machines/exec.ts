/** `replay --exec`: runs a command on a simulated machine, like `docker compose exec`. */
import { InputError } from '../../api/inputs.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { formatTimestamp } from '../../report/format.ts';
import { type ExecOutcome, execAt, type StopPoint } from '../../run/stop-point.ts';
import { splitLine } from '../../scenario/command.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { SimNode, TraceEntry } from '../../simulator/index.ts';
import { optionsOfVisit } from '../exec-words.ts';
import { allowOnly } from '../options.ts';
import type { StreamName, Terminal } from '../terminal.ts';
import { commandOutput } from './command-output.ts';
import { type MachineRequest, type MachineVisit, planVisit } from './visit.ts';

const flag = '--exec';

/** @throws InputError if the command does not start, or does not end. */
export function execOnMachine(
  given: string,
  request: MachineRequest,
  until: StopPoint | undefined,
  terminal: Terminal,
): ExitCode {
  allowOnly(request, 'exec', optionsOfVisit);
  const [name = '', ...command] = request.exec ?? [];
  const line = command.join(' ').trim();
  if (line === '') throw InputError.of(flag, 'expected a node and a command', "for example --exec db 'ls /data'");
  const words = command.length === 1 ? splitLine(line) : command;
  const visit = planVisit(given, request, { flag, name, until, checkNode: requireCommands }, terminal);
  const outputs = { stdout: commandOutput('stdout', terminal), stderr: commandOutput('stderr', terminal) };
  const write = (stream: StreamName, bytes: Uint8Array) => outputs[stream].write(bytes);
  const outcome = execAt(visit.options, visit.stopPoint, visit.node.id, { words, write });
  outputs.stdout.end();
  outputs.stderr.end();
  if (outcome.type !== 'exited') throw errorOf(outcome, visit, words);
  if (outcome.code === 0) return ExitCode.ok;
  terminal.log(`the command ends with ${outcome.signal ?? `exit code ${outcome.code}`}`);
  return ExitCode.usage;
}

function requireCommands({ name, spec }: SimNode): void {
  if (spec.runsCommands) return;
  const kind = spec.program === undefined ? 'a protocol' : 'a program under `run:`';
  throw InputError.of(flag, `${name} runs ${kind}, so its simulated machine cannot execute commands`, copyRemedy(name));
}

function copyRemedy(name: string): string {
  return `--copy ${name}:PATH DESTINATION copies its files`;
}

function errorOf(outcome: Exclude<ExecOutcome, { type: 'exited' }>, visit: MachineVisit, words: readonly string[]) {
  const { name } = visit.node;
  switch (outcome.type) {
    case 'unavailable':
      return unavailableError(outcome, visit);
    case 'not-started': {
      const command = JSON.stringify(words[0]);
      if (outcome.errno !== 'ENOENT')
        return InputError.of(flag, `${name} cannot execute ${command} (${outcome.errno})`);
      const remedy = `check the command's name, or give its path on the simulated machine; ${copyRemedy(name)}`;
      return InputError.of(flag, `${name} has no command ${command}`, remedy);
    }
    case 'timeout': {
      const message = `the command does not end within ${formatDuration(outcome.afterUs)} of virtual time`;
      const remedy =
        'give a command that ends by itself; a disk stall or a network partition at that time can also block it';
      return InputError.of(flag, message, remedy);
    }
    case 'program-ended': {
      const message = `the program of ${name} ended before the command could finish: ${outcome.reason}`;
      return InputError.of(flag, message, `choose another time with --until; ${copyRemedy(name)}`);
    }
    case 'limit':
      return InputError.of(flag, `the command was cut short: ${outcome.reason}`, copyRemedy(name));
  }
}

function unavailableError(
  { state, event }: Extract<ExecOutcome, { type: 'unavailable' }>,
  visit: MachineVisit,
): InputError {
  const { node, history, when } = visit;
  const isStart = ({ what }: TraceEntry) => what === 'boot' || what === 'resume';
  const timeOf = ({ atUs, event }: TraceEntry) => `${formatTimestamp(atUs)} (event ${event})`;
  const past = history.filter((entry) => entry.event <= event);
  const startIndex = past.findLastIndex(isStart);
  const outage = past.slice(startIndex + 1);
  const since = outage.find(({ what }) => state === 'paused' || what !== 'pause');
  const next = history.slice(past.length).find(isStart);
  const span = `from ${since ? timeOf(since) : 'the start'} to ${next ? timeOf(next) : 'the end of the run'}`;
  const lastUpUs = (outage[0]?.atUs ?? 0) - 1;
  const upUs = [...(lastUpUs >= (past[startIndex]?.atUs ?? Infinity) ? [lastUpUs] : []), ...(next ? [next.atUs] : [])];
  const untilOptions = upUs.map((us) => `--until ${formatDuration(us)}`).join(' and ');
  const remedy = `${untilOptions === '' ? '' : `it is up at ${untilOptions}; `}${copyRemedy(node.name)}`;
  return InputError.of(flag, `${node.name} is ${state} ${when}: ${span}`, remedy);
}
