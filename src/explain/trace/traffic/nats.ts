/** The client and cluster protocols of NATS: https://docs.nats.io/reference/reference-protocols */
import { type Decoder, textOrSize } from './decoder.ts';

const controlLine = /^(?:P[IO]NG|(?:INFO|CONNECT|SUB|UNSUB|RS[+-]|-ERR|(H?PUB|[HR]?MSG)) ([^\r\n]*))\r\n/;

export const decodeNats: Decoder = (bytes) => {
  const [line, verb, fields = ''] = controlLine.exec(bytes) ?? [];
  if (line === undefined) return undefined;
  if (verb === undefined) return { text: line.trimEnd(), length: line.length, isHeartbeat: /^P[IO]NG/.test(line) };
  const sizes = verb.startsWith('H') ? /^(\S+) (?:(\S+) .*?)??(\d+) (\d+)$/ : /^(\S+) (?:(\S+) .*?)??()(\d+)$/;
  const [, first, second = '', headerBytes, totalBytes] = sizes.exec(fields) ?? [];
  if (first === undefined) return undefined;
  // Between servers, the account comes before the subject. A route for a single account (NATS 2.10) omits the account,
  // so a name with a dot counts as a subject.
  const isAccount = /^\$[A-Z]+$/.test(first) || (verb === 'RMSG' && second !== '' && !first.includes('.'));
  const subject = isAccount ? second : first;
  const end = line.length + Number(totalBytes);
  const payload = bytes.slice(line.length + Number(headerBytes), end) || bytes.slice(line.length, end);
  return { text: `${verb} ${subject} ${textOrSize(payload)}`, length: end + '\r\n'.length };
};
