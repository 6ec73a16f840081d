/** Parses the start line and the headers of an HTTP/1 message (RFC 9112). */

export const maxHeadBytes = 65_536;

export interface Head {
  /** `GET /chat` or `200 OK` */
  readonly start: string;
  readonly isRequest: boolean;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** In bytes, with the empty line. */
  readonly length: number;
  /** The value of a header in lower case, or an empty string. */
  header(name: string): string;
}

/** Undefined unless the bytes, as Latin-1 text, begin with a complete head. */
export function headOf(bytes: string): Head | undefined {
  const [head, status, request, lines = ''] =
    /^(?:HTTP\/1\.\d (\d{3}.*)|([A-Z]+ [^ \r\n]+) HTTP\/1\.\d)\r?\n((?:.+\r?\n)*)\r?\n/.exec(
      bytes.slice(0, maxHeadBytes),
    ) ?? [];
  if (head === undefined) return undefined;
  const headers = Array.from(
    lines.matchAll(/^([^:\n]+):[ \t]*(.*)/gm),
    ([, name = '', value = '']) => [name, value] as const,
  );
  const header = (name: string) =>
    headers
      .find(([each]) => each.toLowerCase() === name)?.[1]
      .trim()
      .toLowerCase() ?? '';
  return { start: request ?? status ?? '', isRequest: request !== undefined, headers, length: head.length, header };
}
