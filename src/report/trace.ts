/**
 * A trace as JSON lines: a header that says what ran, one line for each event, and a last line with verdict and digest.
 * Each event has fields for `jq` and a description for people. Byte arrays are shown as text if printable, else as hex;
 * long ones are shortened.
 */
import type { RunResult } from '../run/index.ts';
import type { TraceEntry } from '../simulator/engine/trace.ts';

export interface TraceHeader {
  readonly toolVersion: string;
  readonly scenario: string;
  readonly protocol: string;
  readonly mutant: string | null;
  readonly seed: string;
  /** Node names by id, from 1. */
  readonly nodes: readonly string[];
}

/** Incremented when a field changes its name or meaning. */
const traceVersion = 1;

const maxBytesShown = 256;

/** Caches the text of byte arrays, because a message is printed with each of up to a million deliveries. */
const cachedTexts = new Map<Uint8Array, string>();
const maxCachedTexts = 1_000;

/** Returns the first line of a trace, without a newline. */
export function traceHeaderLine(header: TraceHeader): string {
  return JSON.stringify({ format: 'tutti-trace', version: traceVersion, ...header });
}

/** Returns the line for one trace entry, without a newline. Nodes are given by name, and times are in microseconds. */
export function traceLine(
  entry: TraceEntry,
  nameOf: (node: number) => string,
  describe: (entry: TraceEntry, nameOf: (node: number) => string) => string,
): string {
  const { event, cause, atUs, node, what, other, name, detail } = entry;
  return JSON.stringify(
    {
      event,
      cause,
      atUs,
      node: node === 0 ? undefined : nameOf(node),
      what,
      other: other === 0 ? undefined : nameOf(other),
      name,
      text: describe(entry, nameOf),
      detail,
    },
    toJsonValue,
  );
}

/** Returns the last line of a trace, without a newline. */
export function traceEndLine({ verdict, digest, events }: RunResult): string {
  return JSON.stringify({ format: 'tutti-trace-end', verdict, digest, events });
}

function toJsonValue(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
  if (value instanceof Uint8Array) return cachedText(value);
  if (!Array.isArray(value)) return value;
  // Drop trailing `undefined` items, which are optional arguments that a call omitted. JSON would print them as null.
  let { length } = value;
  while (length > 0 && value[length - 1] === undefined) length--;
  return value.slice(0, length);
}

function cachedText(bytes: Uint8Array): string {
  const known = cachedTexts.get(bytes);
  if (known !== undefined) return known;
  if (cachedTexts.size >= maxCachedTexts) cachedTexts.clear();
  const text = bytesToText(bytes);
  cachedTexts.set(bytes, text);
  return text;
}

function bytesToText(bytes: Uint8Array): string {
  const shown = bytes.subarray(0, maxBytesShown);
  const isText = shown.every((byte) => byte >= 0x20 && byte < 0x7f);
  const text = isText
    ? String.fromCharCode(...shown)
    : `0x${[...shown].map((byte) => byte.toString(16).padStart(2, '0')).join('')}`;
  return bytes.length > maxBytesShown ? `${text}… (${bytes.length} bytes)` : text;
}
