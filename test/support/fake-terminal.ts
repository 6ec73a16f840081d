import type { Terminal } from '../../src/cli/terminal.ts';
import { colorsAt } from '../../src/report/index.ts';

/** A terminal that records its output. `watch` is called with each line of progress. */
export function fakeTerminal(watch: (progress: string) => void = () => {}) {
  const printed: string[] = [];
  const logged: string[] = [];
  const terminal: Terminal = {
    colors: colorsAt(0),
    print: (text) => printed.push(text),
    log: (text) => logged.push(text),
    printAtOnce: (stream, text) => (stream === 'stdout' ? printed : logged).push(text),
    annotate: (stream, command) => (stream === 'stdout' ? printed : logged).push(command),
    fileWriter: (stream) => (bytes) => (stream === 'stdout' ? printed : logged).push(Buffer.from(bytes).toString()),
    progress: watch,
  };
  return { terminal, printed, logged };
}
