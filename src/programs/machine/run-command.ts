/** Runs a command beside a Linux program, for a `ready` check, an operator or `replay --exec`. */
import { withHostName } from '../../scenario/command.ts';
import type { ExecEnd, ExecRequest } from '../../simulator/index.ts';
import type { CommandEvent } from './guest.ts';
import { LastWords } from './last-words.ts';

/** Docker's default for the `timeout` of a health check. */
export const timeoutSeconds = 30;

/** `onEnd` gets the reason of a failure, and undefined after a success. */
export function commandEvent(
  { words, env }: Pick<CommandEvent, 'words' | 'env'>,
  onEnd: (failure: string | undefined) => void,
  onOutput?: (text: string) => void,
): CommandEvent {
  const output = new LastWords();
  return {
    type: 'command',
    words,
    env,
    timeoutUs: timeoutSeconds * 1_000_000,
    print: (text) => {
      output.add(text, 0);
      onOutput?.(text);
    },
    onEnd: (exit) => {
      if (exit === 'timeout') onEnd(withOutput(`does not end within ${timeoutSeconds}s`, output));
      else if (exit.code !== 0) onEnd(withOutput(`ends with ${exit.signal ?? `exit code ${exit.code}`}`, output));
      else onEnd(undefined);
    },
  };
}

export function execEvent({ words, write, onEnd }: ExecRequest, hostName: string): CommandEvent {
  const timeoutUs = timeoutSeconds * 1_000_000;
  let notStarted: ExecEnd | undefined;
  return {
    type: 'command',
    words: words.map((word) => withHostName(word, hostName)),
    env: {},
    timeoutUs,
    print: () => undefined,
    write,
    onStartError: (errno) => {
      notStarted = { type: 'not-started', errno };
    },
    onEnd: (exit) => onEnd(notStarted ?? (exit === 'timeout' ? { type: 'timeout', afterUs: timeoutUs } : exit)),
  };
}

export function withOutput(cause: string, output: LastWords): string {
  const lines = output.quote();
  return lines.length === 0 ? cause : `${cause}: "${lines.join(' / ')}"`;
}
