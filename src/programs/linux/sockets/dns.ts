/** The name server of a machine (RFC 1035). It has an A record and a PTR record for each host of the run. */
import { type Failure, isFailure } from '../../machine/failure.ts';
import type { SocketCalls } from '../../machine/network/calls.ts';
import { chars, encode, struct } from '../kernel/struct.ts';
import { addressBytes, be16 } from './addresses.ts';

export const dnsPort = 53;

const header = struct({ id: be16, flags: be16, questions: be16, answers: be16, authorities: be16, additions: be16 });
const questionEnd = struct({ type: be16, class: be16 });
const recordHeader = struct({ name: be16, type: be16, class: be16, timeToLive: chars(4), length: be16 });
const types = { A: 1, PTR: 12, AAAA: 28 };
/** A response, authoritative, with recursion desired and available. */
const responseFlags = 0x8580;
const NXDOMAIN = 3;
const pointerToQuestion = 0xc000 | header.size;

/** Undefined for a malformed query. */
export function answerQuery(query: Buffer, hosts: SocketCalls): Buffer | undefined {
  const labels: string[] = [];
  let offset = header.size;
  for (let length = query[offset++]; length; length = query[offset++]) {
    labels.push(query.toString('latin1', offset, offset + length));
    offset += length;
  }
  if (offset + questionEnd.size > query.length) return undefined;
  const question = questionEnd.decode(query, offset);
  const found = lookUp(labels, question.type, hosts);
  const records = isFailure(found) ? [] : found;
  const flags = responseFlags | (isFailure(found) ? NXDOMAIN : 0);
  return Buffer.concat([
    encode(header, { id: header.decode(query).id, flags, questions: 1, answers: records.length }),
    query.subarray(header.size, offset + questionEnd.size),
    ...records.flatMap((data) => [
      encode(recordHeader, { ...question, name: pointerToQuestion, length: data.length }),
      data,
    ]),
  ]);
}

function lookUp(labels: readonly string[], type: number, hosts: SocketCalls): readonly Buffer[] | Failure {
  if (type === types.PTR) {
    const name = hosts.reverse(labels.slice(0, 4).reverse().join('.'));
    return isFailure(name) ? name : [encodeName(name)];
  }
  // Libraries probe for optional SRV and TXT records. Such names must not be reported as unknown hosts.
  if (type !== types.A && type !== types.AAAA) return [];
  const address = hosts.resolve(labels.join('.'));
  if (isFailure(address)) return address;
  return type === types.A ? [addressBytes(address)] : [];
}

function encodeName(name: string): Buffer {
  return Buffer.concat([...name.split('.'), ''].flatMap((label) => [Buffer.of(label.length), Buffer.from(label)]));
}
