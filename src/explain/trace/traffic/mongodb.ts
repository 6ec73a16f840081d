/** The wire protocol of MongoDB: https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol */
import { type Decoder, isText } from './decoder.ts';

const headerBytes = 16;
/** MongoDB's `maxMessageSizeBytes`. */
const maxMessageBytes = 48_000_000;
const opcodes = { reply: 1, query: 2004, compressed: 2012, message: 2013 };
const documentSequence = '\x01';
const bsonString = '\x02';

export const decodeMongodb: Decoder = (bytes) => {
  const length = int32At(bytes, 0);
  if (!(length > headerBytes && length <= maxMessageBytes)) return undefined;
  const opcode = int32At(bytes, 12);
  if (opcode === opcodes.compressed) return { text: 'a compressed MongoDB message', length };
  const document = documentOf(opcode, bytes.slice(headerBytes, length));
  const [, type, name, value = ''] = /^.{4}([^ -\xff])([A-Za-z_$][\w$]*)\0(.*)/s.exec(document) ?? [];
  if (name === undefined || int32At(document, 0) > length) return undefined;
  const isReply = int32At(bytes, 8) !== 0;
  if (isReply) return { text: describeReply(name, document), length };
  // The first field names the command, and its value is the collection.
  return { text: type === bsonString ? `${name} ${stringOf(value)}` : name, length };
};

/** The command or the reply, in BSON. Drivers use the older opcodes only for their first `hello`. */
function documentOf(opcode: number, body: string): string {
  if (opcode === opcodes.reply) return int32At(body, 20) === body.length - 20 ? body.slice(20) : '';
  if (opcode === opcodes.query) return body.slice(body.indexOf('\0', 4) + 1 + 8);
  if (opcode !== opcodes.message) return '';
  const sections = body.slice(4);
  return sections.slice(sections.startsWith(documentSequence) ? 2 + int32At(sections, 1) : 1);
}

/** A reply with a cursor is never an error: an `errmsg` field in it belongs to the application's documents. */
function describeReply(firstField: string, document: string): string {
  if (firstField === 'cursor') return 'reply with a cursor';
  const field = `${bsonString}errmsg\0`;
  const offset = document.indexOf(field);
  return offset < 0 ? 'reply ok' : `error ${stringOf(document.slice(offset + field.length))}`;
}

function stringOf(value: string): string {
  const text = value.slice(4, 4 + int32At(value, 0) - 1);
  return isText(text) ? text : '';
}

/** Reads an unsigned little-endian integer. Returns NaN if it extends past the end of the bytes. */
function int32At(bytes: string, offset: number): number {
  return [3, 2, 1, 0].reduce((value, nth) => value * 256 + bytes.charCodeAt(offset + nth), 0);
}
