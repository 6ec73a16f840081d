/** Recognizes the common formats of logs that tutti does not read, and says how to get JSON lines in their place. */

import { withoutColors } from '../../base/escape.ts';
import type { LineMistake } from './line.ts';

type Format = readonly [pattern: RegExp, message: string, remedy: string];

function compressed(magic: string, name: string, command: string): Format {
  const remedy = `unpack it, for example with \`${command} FILE | tutti check -\``;
  return [new RegExp(`^${magic}`), `the file is compressed with ${name}`, remedy];
}

/** The first match counts. A byte that is not valid UTF-8 is read as U+FFFD. */
const fileFormats: readonly Format[] = [
  compressed('\x1f\ufffd', 'gzip', 'gzip -dc'),
  compressed('\\(\ufffd/\ufffd', 'zstd', 'zstd -dc'),
  compressed('\ufffd7zXZ', 'xz', 'xz -dc'),
  compressed('BZh\\d1AY&SY', 'bzip2', 'bzip2 -dc'),
  compressed('\x04"M\x18', 'lz4', 'lz4 -dc'),
  compressed('PK\x03\x04', 'zip', 'unzip -p'),
  [/^[^\0]+\0.*\0ustar/s, 'the file is a tar archive', 'unpack it with `tar -xf FILE`, and pass the logs in it'],
  [/^\ufffd{2}(?:\0.|.\0)/s, 'the file is UTF-16 text', 'convert it, for example with `iconv -f UTF-16 -t UTF-8`'],
  [/\0/, 'the file is not UTF-8 text', 'pass a text file with one JSON object on each line'],
  [/^\[\s*(\{|$)/, 'the file is one JSON list', "write one object on each line, for example with jq -c '.[]'"],
  [
    /^(?=[\w ",;\t@.-]+$)(?=.*[,;\t])(?:.*[,;\t])?"?event"?(?:[,;\t]|$)/,
    'the file is CSV or TSV',
    'export one JSON object for each row',
  ],
];

/** The first match counts. */
const lineFormats: readonly Format[] = [
  [/^\{"log":".*,"stream":"std/, "the line has the format of Docker's json-file", 'unwrap it with `jq -j .log`'],
  [/^\{.*"__CURSOR" ?:/, 'the line has the JSON format of journalctl', 'pass `-o cat` to journalctl'],
  [/^\[pod\/\S+\] /, 'the line has the prefix of `kubectl logs`', 'pass --prefix=false to kubectl'],
  [
    /^(?!debug|info|warn|error)[a-z][\w.-]* +\| /,
    'the line has the prefix of `docker compose logs`',
    'pass --no-log-prefix to Compose',
  ],
  [
    /^\d{4}-\S+ std(?:out|err) [FP] /,
    'the line has the CRI format of Kubernetes',
    "unwrap it with `perl -pe 's/^\\S+ \\S+ (?:F |P (.*)\\n)/$1/'`",
  ],
  [/^\d{4}-\S+T\S+ \{"/, 'the line has a timestamp before its JSON', "remove it with `cut -d' ' -f2-`"],
  [
    /^"event": "[\w-]+",?$/,
    'the JSON object has several lines',
    'write it on one line; if the file has only JSON, `jq -c .` does that',
  ],
  [/^"\w+": "\{\\"/, 'the event is a text inside a JSON document', "extract it with `jq -r '.. | strings'`"],
  [
    /^[\w@.-]+=|^[^{]* (?:node|message)=/,
    'the line has the format logfmt (key=value)',
    "let the logger write JSON; for Go's slog, use slog.NewJSONHandler",
  ],
];

/** Docker cuts a line to 16 KiB, and its escapes may make that six times as long. */
const maxLength = 100_000;

export function findFormatOfFile(firstLine: string): LineMistake | undefined {
  return findFormat(fileFormats, firstLine.slice(0, 1_000));
}

/** Only for a line that is a mistake. The application's other lines may have any format. */
export function findFormatOfLine(text: string): LineMistake | undefined {
  return findFormat(lineFormats, withoutColors(text.slice(0, maxLength)));
}

function findFormat(formats: readonly Format[], text: string): LineMistake | undefined {
  const format = formats.find(([pattern]) => pattern.test(text));
  return format && { message: format[1], remedy: format[2] };
}
