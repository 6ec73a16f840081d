/** The wire protocol of MongoDB: https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol */
import { type Decoder, textOrSize, type WireProtocol } from './decoder.ts';

const headerBytes = 16;
/** MongoDB's `maxMessageSizeBytes`. */
const maxMessageBytes = 48_000_000;
const opcodes = { reply: 1, query: 2004, compressed: 2012, message: 2013 };
const documentSequence = '\x01';

/** The first message is a request, so it answers no other. */
export const mongodb: WireProtocol = (bytes) =>
  int32At(bytes, 8) === 0 && int32At(bytes, 12) > opcodes.reply && decoder.lengthOf(bytes, true) ? decoder : undefined;

const decoder: Decoder = {
  lengthOf(bytes) {
    if (bytes.length < headerBytes) return Number.NaN;
    const length = int32At(bytes, 0);
    const hasOpcode = [opcodes.reply, opcodes.query, opcodes.compressed, opcodes.message].includes(int32At(bytes, 12));
    return hasOpcode && length > headerBytes && length <= maxMessageBytes ? length : undefined;
  },
  describe(message, isClient) {
    // Drivers use the older opcodes only for their first `hello`.
    if (int32At(message, 12) !== opcodes.message) return { text: 'a MongoDB message (not decoded)' };
    const fields = fieldsOf(documentOf(message.slice(headerBytes)));
    if (!isClient) return { text: describeReply(fields) };
    // The first field names the command, and its value is the collection.
    const [[name, value] = ['a MongoDB command']] = fields;
    return { text: value?.type === types.string ? `${textOrSize(name)} ${stringOf(value)}` : textOrSize(name) };
  },
};

/** The command or the reply, in BSON. */
function documentOf(body: string): string {
  let sections = body.slice(4);
  while (sections.startsWith(documentSequence)) sections = sections.slice(1 + (int32At(sections, 1) || 0));
  return sections.slice(1);
}

/** A write can fail although its command has `ok: 1`. */
function describeReply(fields: ReadonlyMap<string, Value>): string {
  const writeError = fieldsOf(fields.get('writeErrors')?.bytes ?? '').get('0');
  const concernError = fields.get('writeConcernError');
  const messageOf = (error: ReadonlyMap<string, Value>) => stringOf(error.get('errmsg'));
  if (writeError !== undefined) return `write error ${messageOf(fieldsOf(writeError.bytes))}`;
  if (concernError !== undefined) return `write concern error ${messageOf(fieldsOf(concernError.bytes))}`;
  const ok = fields.get('ok');
  if (ok !== undefined && /^\0+$/.test(ok.bytes)) return `error ${messageOf(fields)}`;
  if (fields.has('cursor')) return 'reply with a cursor';
  return ok === undefined ? 'reply' : 'reply ok';
}

interface Value {
  readonly type: number;
  readonly bytes: string;
}

/** The types of BSON: https://bsonspec.org/spec.html */
const types = { string: 2, document: 3, array: 4, binary: 5 };
/** The sizes of the types that have no length field. */
const fixedBytes: Readonly<Record<number, number>> = { 1: 8, 7: 12, 8: 1, 9: 8, 10: 0, 16: 4, 17: 8, 18: 8, 19: 16 };
/** For the other types: the number of bytes that their length field does not count. */
const uncountedBytes = { [types.string]: 4, [types.document]: 0, [types.array]: 0, [types.binary]: 5 };

/** The fields at the top level, up to the first one of a rare type, or to the end of a document that is cut off. */
function fieldsOf(document: string): ReadonlyMap<string, Value> {
  const fields = new Map<string, Value>();
  for (let offset = 4; document.charCodeAt(offset) > 0;) {
    const type = document.charCodeAt(offset);
    const start = document.indexOf('\0', offset) + 1;
    if (start === 0) break;
    const end = start + (fixedBytes[type] ?? int32At(document, start) + (uncountedBytes[type] ?? Number.NaN));
    fields.set(document.slice(offset + 1, start - 1), { type, bytes: document.slice(start, end) });
    if (Number.isNaN(end)) break;
    offset = end;
  }
  return fields;
}

function stringOf(value: Value | undefined): string {
  return textOrSize(value?.bytes.slice(4, -1) ?? '');
}

/** Reads an unsigned little-endian integer. Returns NaN if it extends past the end of the bytes. */
function int32At(bytes: string, offset: number): number {
  return [3, 2, 1, 0].reduce((value, nth) => value * 256 + bytes.charCodeAt(offset + nth), 0);
}
