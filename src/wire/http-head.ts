/** Parses the start line and the headers of an HTTP/1 message (RFC 9112). */

const maxHeadBytes = 65_536;

/** The groups are the status with its reason, and the method with its target. */
export const startLine = /^(?:HTTP\/1\.\d (\d{3}.*)|([A-Z]+ [^ \r\n]+) HTTP\/1\.\d)/;
const wholeHead = new RegExp(String.raw`${startLine.source}\r?\n((?:[^\r\n][^\n]*\n)*)\r?\n`);

type Header = readonly [name: string, value: string];

export interface Head {
  /** `GET /chat` or `200 OK` */
  readonly start: string;
  readonly isRequest: boolean;
  /** Undefined for a request. */
  readonly status: number | undefined;
  /** Whether the status is below 200. */
  readonly isInterim: boolean;
  readonly isChunked: boolean;
  readonly headers: readonly Header[];
  /** In bytes, with the empty line. */
  readonly length: number;
  /** The value of a header in lower case, or an empty string. */
  header(name: string): string;
}

/** Undefined unless the bytes, as Latin-1 text, begin with a complete head. */
export function headOf(bytes: string): Head | undefined {
  const [head, response, request, lines = ''] = wholeHead.exec(bytes.slice(0, maxHeadBytes)) ?? [];
  if (head === undefined) return undefined;
  const headers = headersIn(lines);
  const header = (name: string) =>
    headers
      .find(([each]) => each.toLowerCase() === name)?.[1]
      .trim()
      .toLowerCase() ?? '';
  const status = response === undefined ? undefined : Number(response.slice(0, 3));
  return {
    start: request ?? response ?? '',
    isRequest: request !== undefined,
    status,
    isInterim: status !== undefined && status < 200,
    isChunked: header('transfer-encoding').includes('chunked'),
    headers,
    length: head.length,
    header,
  };
}

/** Like `headOf`, within a long stream. It converts only as much to text as a head can have. */
export function headAt(bytes: Buffer, start: number): Head | undefined {
  const rest = bytes.subarray(start, start + maxHeadBytes);
  if (!/^(HTTP\/1\.|[A-Z]+ (\/|http))/.test(rest.toString('latin1', 0, 16))) return undefined;
  // The lines of a head may also end without a carriage return.
  const emptyLine = rest.indexOf('\n\r\n');
  return headOf(rest.toString('latin1', 0, emptyLine < 0 ? rest.length : emptyLine + '\n\r\n'.length));
}

/** Each complete line that has the form of a header. So it also reads a head whose start or end is missing. */
export function headersIn(text: string): readonly Header[] {
  return Array.from(text.matchAll(/^([^:\r\n]+):(.*)\r?\n/gm), ([, name = '', value = '']) => [
    name,
    value.replace(/^[ \t]+/, ''),
  ]);
}
