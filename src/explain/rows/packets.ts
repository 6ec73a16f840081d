/** Describes a protocol's packet without the parts that say nothing, because they are the same in each packet. */
import { printable } from '../../base/escape.ts';
import type { AnyPacket } from '../../contract/index.ts';
import { type HopGraph, perGraph } from '../graph/hop-graph.ts';
import { countBytes, isMessage } from '../trace/describe.ts';

/** Such as `append (term 3, entries [c1-7])`. A message is its id, and so is a record that wraps only a message. */
export function packetTextOf(graph: HopGraph, { kind, ...content }: AnyPacket): string {
  const fields = fieldsOf(graph, content);
  return printable(fields.length === 0 ? kind : `${kind} (${fields.join(', ')})`);
}

function fieldsOf(graph: HopGraph, record: object): readonly string[] {
  return Object.entries(record).flatMap(([key, value]) => {
    // A record that has a message needs no tag.
    const isTag = key === 'kind' && Object.values(record).some((each) => each instanceof Uint8Array);
    if (value === undefined || isTag || (typeof value === 'string' && constantTextsOf(graph).has(key))) return [];
    const text = textOf(graph, value);
    return value instanceof Uint8Array ? text : `${key} ${text}`;
  });
}

/** A longer list keeps only its ends. */
const maxItems = 16;

function textOf(graph: HopGraph, value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return [...new Set(graph.idsIn(value))].join(' ') || countBytes(value.length);
  if (isMessage(value)) return value.id;
  if (!Array.isArray(value)) {
    const fields = fieldsOf(graph, value);
    const [only = ''] = fields;
    return fields.length === 1 && graph.paths.has(only) ? only : `{${fields.join(', ')}}`;
  }
  const items =
    value.length <= maxItems ? value : [...value.slice(0, maxItems / 2), '…', ...value.slice(-maxItems / 2)];
  return `[${items.map((item) => textOf(graph, item)).join(', ')}]`;
}

/** The names of the fields that have one and the same text in all packets, such as the room of a run with one room. */
const constantTextsOf = perGraph((graph): ReadonlySet<string> => {
  const texts = new Map<string, Set<string>>();
  const collect = (value: unknown) => {
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
    for (const [key, item] of Object.entries(value)) {
      if (typeof item === 'string') texts.getOrInsertComputed(key, () => new Set()).add(item);
      else collect(item);
    }
  };
  for (const { content } of graph.transfers) collect(content);
  const isConstant = (values: ReadonlySet<string>) => values.size === 1 && graph.idsIn([...values]).length === 0;
  return new Set([...texts].flatMap(([key, values]) => (isConstant(values) ? key : [])));
});
