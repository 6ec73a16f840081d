/** The name server of a machine (RFC 1035). It has A records and a PTR record for each host of the run. */
import { type FailedCall, isFailure } from '../failure.ts';
import type { SocketCalls } from './calls.ts';

export const dnsPort = 53;

export type Resolver = Pick<SocketCalls, 'resolve' | 'reverse'>;

const headerBytes = 12;
/** A question ends with its type and its class. */
const questionEndBytes = 4;
const types = { A: 1, PTR: 12, AAAA: 28 };
/** A response, authoritative, with recursion desired and available. */
const responseFlags = 0x8580;
const NXDOMAIN = 3;
const pointerToQuestion = 0xc000 | headerBytes;
const timeToLive = Buffer.alloc(4);

/** Undefined for a malformed query. */
export function answerQuery(query: Buffer, resolver: Resolver): Buffer | undefined {
  const labels: string[] = [];
  let offset = headerBytes;
  for (let length = query[offset++]; length; length = query[offset++]) {
    labels.push(query.toString('latin1', offset, offset + length));
    offset += length;
  }
  const end = offset + questionEndBytes;
  if (end > query.length) return undefined;
  const found = lookUp(labels, query.readUInt16BE(offset), resolver);
  const records = isFailure(found) ? [] : found;
  const flags = responseFlags | (isFailure(found) ? NXDOMAIN : 0);
  // The id, the flags, and the numbers of questions, answers, authorities and additional records.
  const header = words(query.readUInt16BE(0), flags, 1, records.length, 0, 0);
  const recordHeader = [words(pointerToQuestion), query.subarray(offset, end), timeToLive];
  const answers = records.flatMap((data) => [...recordHeader, words(data.length), data]);
  return Buffer.concat([header, query.subarray(headerBytes, end), ...answers]);
}

function lookUp(labels: readonly string[], type: number, resolver: Resolver): readonly Uint8Array[] | FailedCall {
  if (type === types.PTR) {
    const name = resolver.reverse(labels.slice(0, 4).reverse().join('.'));
    return isFailure(name) ? name : [encodeName(name)];
  }
  // Libraries probe for optional SRV and TXT records. Such names must not be reported as unknown hosts.
  if (type !== types.A && type !== types.AAAA) return [];
  const addresses = resolver.resolve(labels.join('.'));
  if (isFailure(addresses)) return addresses;
  return type === types.A ? addresses.map((address) => Uint8Array.from(address.split('.'), Number)) : [];
}

function encodeName(name: string): Buffer {
  return Buffer.concat([...name.split('.'), ''].flatMap((label) => [Buffer.of(label.length), Buffer.from(label)]));
}

/** 16 bits each, in network byte order. */
function words(...values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
}
