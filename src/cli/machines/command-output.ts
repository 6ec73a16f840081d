/**
 * Forwards stdout or stderr of the command that `replay --exec` runs. A file gets the exact bytes. A terminal or a pipe
 * gets text with control characters escaped, because an untrusted failure file determines what the command prints.
 */
import { StringDecoder } from 'node:string_decoder';
import { escapeOutput } from '../../base/escape.ts';
import type { StreamName, Terminal } from '../terminal.ts';

export interface CommandOutput {
  write(bytes: Uint8Array): void;
  end(): void;
}

/** The decoder's replacement for bytes that are not UTF-8. */
const replacementCharacter = '\ufffd';

export function commandOutput(stream: StreamName, terminal: Terminal): CommandOutput {
  const writeToFile = terminal.fileWriter(stream);
  if (writeToFile !== undefined) return { write: (bytes) => writeToFile(new Uint8Array(bytes)), end() {} };
  const decoder = new StringDecoder('utf8');
  // Buffer until the end of the line, because a GitHub Actions workflow command can only be escaped once it is
  // complete.
  let openLine = '';
  let isAltered = false;
  const printLines = (lines: string) => {
    const text = lines.replace(/\r(?=\n|$)/g, '');
    isAltered ||= text.includes(replacementCharacter) || escapeOutput(text) !== text;
    if (stream === 'stdout') terminal.print(text);
    else terminal.log(text);
  };
  return {
    write(bytes) {
      const text = decoder.write(bytes);
      const lineEnd = text.lastIndexOf('\n');
      if (lineEnd >= 0) {
        printLines(openLine + text.slice(0, lineEnd));
        openLine = '';
      }
      openLine += text.slice(lineEnd + 1);
    },
    end() {
      openLine += decoder.end();
      if (openLine !== '') printLines(openLine);
      if (isAltered)
        terminal.log(`the command's ${stream} is not plain text; redirect it to a file for the exact bytes`);
    },
  };
}
