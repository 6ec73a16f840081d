// biome-ignore-all lint/suspicious/noControlCharactersInRegex: the patterns match binary protocols
/** Finds the credentials in traffic and in written files whose syntax is not `name=value` or `name: value`. */

import { isCredentialName } from './credential-names.ts';
import { passwordsIn } from './logins.ts';
import { itemsAt } from './named-credentials.ts';
import { groupsIn, type OffsetRange } from './value-search.ts';

/** With the proof of SCRAM, or with its salt and the server's signature, anyone could test guesses (RFC 5802). */
const scram = /,p=(?<=,r=[^,]{1,200},p=)([a-z\d+/]+={0,2})|,s=([a-z\d+/]{1,200}={0,2}),i=\d/dgi;
/** A browser cannot add headers to a WebSocket, so it sends its token as a subprotocol. */
const subprotocol = /\nsec-websocket-protocol:[^\r]{0,200}?(?:bearer|token|authorization|jwt)[,.] ?([^\r,]+)/dgi;

/** Each pattern has the groups `name` and `value`. */
const namedValues = [
  // XML
  /<(?:\w{1,30}:)?(?<name>[\w.-]{1,100})(?: [^<>]{0,200})?>(?<value>[^<]{1,9999})<\//dg,
  // A multipart form
  /; name="(?<name>[^"]{1,100})"\r\n(?:[^\r]{1,200}\r\n)?\r\n(?<value>[^\r]+)/dg,
  // A string in BSON
  /\x02(?<name>[\w-]{1,100})\0..\0\0(?<value>[^\0]+)/dgs,
];

/**
 * The packet CONNECT of Socket.IO, whose object is the client's `auth`. It follows the head of an HTTP message, a
 * separator or a length of Engine.IO, or the header of a WebSocket frame. The server's reply has only `sid`.
 */
const socketIoConnect =
  /40(?<=(?:^|\r\n|\x1e|\d:|\x81(?:[\0-\x7d]|\x7e..|[\x80-\xfd].{4}|\xfe.{6}))40)(?:\/[^,]{0,100},)?(?!\{"sid")(\{)"/dgs;

/** `text` has the same bytes, as Latin-1. The ranges may overlap, and have no order. */
export function wireCredentialsIn(bytes: Buffer, text: string): readonly OffsetRange[] {
  return [
    ...passwordsIn(bytes, text),
    ...[scram, subprotocol].flatMap((pattern) => groupsIn(text, pattern)),
    ...namedValues.flatMap((pattern) => namedValuesIn(text, pattern)),
    ...socketIoCredentialsIn(text),
  ];
}

function namedValuesIn(text: string, pattern: RegExp): readonly OffsetRange[] {
  return Array.from(text.matchAll(pattern)).flatMap(({ groups, indices }) => {
    const [start = 0, end = 0] = indices?.groups?.value ?? [];
    return isCredentialName(groups?.name ?? '', 'data') ? { start, end } : [];
  });
}

/** An object that was cut may contain the next ones, which need no search of their own. */
function socketIoCredentialsIn(text: string): readonly OffsetRange[] {
  let searchedEnd = 0;
  return groupsIn(text, socketIoConnect).flatMap(({ start }) => {
    if (start < searchedEnd) return [];
    const { ranges, end } = itemsAt(text, start, 'auth');
    searchedEnd = end;
    return ranges;
  });
}
