/** The messages of Postgres: https://www.postgresql.org/docs/current/protocol-message-formats.html */
import { type Decoded, integerAt, textOrSize, type WireProtocol } from './decoder.ts';

const maxMessageBytes = 1 << 30;
const maxStartupBytes = 10_000;
const nullLength = 0xffffffff;

/** The first message of a connection is identified by a numeric code instead of a type letter. */
const startupMessages = new Map([
  [0x30000, 'Startup'],
  [0x30002, 'Startup'],
  [80877102, 'CancelRequest'],
  [80877103, 'SSLRequest'],
  [80877104, 'GSSENCRequest'],
]);

const stringsOf = (body: string) => body.split('\0');
const noticeOf = (body: string) =>
  stringsOf(body)
    .find((field) => field.startsWith('M'))
    ?.slice(1) ?? '';

/** Messages without application data are left out, such as acknowledgements and column descriptions. */
type Messages = Readonly<Record<string, (body: string) => string>>;

const ofClient: Messages = {
  Q: (body) => `Query ${stringsOf(body)[0]}`,
  P: (body) => `Parse ${stringsOf(body)[1] ?? ''}`,
  B: (body) => `Bind ${parametersOf(body)}`,
  C: () => 'Close',
  E: () => 'Execute',
  S: () => 'Sync',
  p: () => 'Password',
  d: () => 'CopyData',
  f: (body) => `CopyFail ${stringsOf(body)[0]}`,
  X: () => 'Terminate',
};

const ofServer: Messages = {
  D: (body) => `DataRow ${valuesOf(body)}`,
  C: (body) => stringsOf(body)[0] ?? '',
  E: (body) => `Error ${noticeOf(body)}`,
  N: (body) => `Notice ${noticeOf(body)}`,
  A: (body) => `Notification ${stringsOf(body.slice(4)).slice(0, 2).join(' ')}`,
  R: (body) => (integerAt(body, 0, 4) === 0 ? 'AuthenticationOk' : 'Authentication'),
  d: () => 'CopyData',
  Z: (body) => (body === 'E' ? 'ReadyForQuery (in a failed transaction)' : 'ReadyForQuery'),
};

export const postgres: WireProtocol = (firstBytes) => {
  if (!startupMessages.has(integerAt(firstBytes, 4, 4)) || integerAt(firstBytes, 0, 4) > maxStartupBytes)
    return undefined;
  /** The server answers a request for encryption with a single byte. */
  let asksForEncryption = false;
  return {
    lengthOf(bytes, isClient) {
      if (asksForEncryption && !isClient && /^[SGN]/.test(bytes)) return 1;
      if (!/^[\0\dA-Za-z]/.test(bytes)) return undefined;
      const lengthAt = bytes.startsWith('\0') ? 0 : 1;
      const length = integerAt(bytes, lengthAt, 4);
      return length < 4 || length > maxMessageBytes ? undefined : lengthAt + length;
    },
    describe(message, isClient): Decoded {
      const startup = message.startsWith('\0') ? startupMessages.get(integerAt(message, 4, 4)) : undefined;
      asksForEncryption = startup === 'SSLRequest' || startup === 'GSSENCRequest';
      if (startup === 'Startup') return { text: [startup, ...stringsOf(message.slice(8))].join(' ') };
      if (startup !== undefined) return { text: startup };
      if (message.length === 1) return { text: message === 'N' ? 'refuses encryption' : 'accepts encryption' };
      return { text: (isClient ? ofClient : ofServer)[message.charAt(0)]?.(message.slice(5)) ?? '' };
    },
  };
};

/**
 * Formats the parameter values of a Bind message. They follow the portal name, the statement name and a list of
 * formats.
 */
function parametersOf(body: string): string {
  const formatsAt = stringsOf(body).slice(0, 2).join('\0').length + 1;
  return valuesOf(body.slice(formatsAt + 2 + 2 * integerAt(body, formatsAt, 2)));
}

function valuesOf(list: string): string {
  const values: string[] = [];
  for (let offset = 2; values.length < integerAt(list, 0, 2) && offset < list.length;) {
    const length = integerAt(list, offset, 4);
    const end = offset + 4 + (length === nullLength ? 0 : length);
    values.push(length === nullLength ? 'NULL' : textOrSize(list.slice(offset + 4, end)));
    offset = end;
  }
  return `(${values.join(', ')})`;
}
