/** Exports the rows of a diagram in the formats of other tools. Both functions yield the chunks of a file. */
import { getOrCreate } from '../../base/maps.ts';
import { formatTime } from './diagram.ts';
import type { DiagramData, Row } from './diagram-data.ts';

/** The pseudo-node for events of no single node, such as a partition. Real node names have no parentheses. */
const environment = '(environment)';

/** Chrome's trace event format, for ui.perfetto.dev. Each node is a process, and each packet that arrives is a flow. */
export function* perfettoChunks({ nodes, rows, omitted }: DiagramData): Generator<string> {
  const names = [environment, ...nodes].map((name, nth) => ({
    ph: 'M',
    name: 'process_name',
    pid: nth + 1,
    args: { name },
  }));
  yield `{"traceEvents":[\n${names.map((name) => JSON.stringify(name)).join(',\n')}`;
  const arrivals = new Map<number, number[]>();
  for (const [index, row] of rows.entries())
    if (hasArrived(row)) getOrCreate(arrivals, row.sentIn, () => []).push(index);
  for (const [index, row] of rows.entries()) {
    const pid = ownerOf(row, rows) + 2;
    const slice = (more: object) =>
      `,\n${JSON.stringify({ ph: 'X', cat: row.kind, ts: row.atUs, dur: 1, pid, tid: pid, ...more })}`;
    const flow = hasArrived(row) && { bind_id: `0x${index.toString(16)}`, flow_in: true };
    yield slice({ name: row.label, args: { event: row.event, text: row.text }, ...flow });
    // A flow cannot fork, so each packet has a slice of its own.
    for (const arrival of arrivals.get(index) ?? []) {
      yield slice({
        name: `send ${rows[arrival]?.label}`,
        cat: 'packet',
        bind_id: `0x${arrival.toString(16)}`,
        flow_out: true,
      });
    }
  }
  yield `\n],"otherData":${JSON.stringify({ omitted: omitted.join(' ') })}}\n`;
}

/** A log with vector clocks, for ShiViz (Beschastnikh et al., TOSEM 2020). The first line is the entries' pattern. */
export function* shivizChunks({ nodes, rows }: DiagramData): Generator<string> {
  yield '(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n';
  type Clock = ReadonlyMap<string, number>;
  const latest = new Map<string, Clock>();
  const senders = new Set(rows.map(({ sentIn }) => sentIn));
  const sent = new Map<number, Clock>();
  for (const [index, row] of rows.entries()) {
    const host = nodes[ownerOf(row, rows)] ?? environment;
    const clock = new Map(latest.get(host));
    for (const [name, count] of (hasArrived(row) && sent.get(row.sentIn)) || []) {
      clock.set(name, Math.max(count, clock.get(name) ?? 0));
    }
    latest.set(host, clock.set(host, (clock.get(host) ?? 0) + 1));
    if (senders.has(index)) sent.set(index, clock);
    // With braces, an event could look like a clock.
    const event = row.label.replace(/\s/g, ' ').replaceAll('{', '(').replaceAll('}', ')');
    yield `${formatTime(row.atUs)} ${event}\n${host} ${JSON.stringify(Object.fromEntries(clock))}\n`;
  }
}

function hasArrived(row: Row): row is Row & { readonly sentIn: number } {
  return row.sentIn !== undefined && row.kind !== 'lost';
}

/** The index of the row's node, or -1 for the environment. A lost packet belongs to its sender. */
function ownerOf({ kind, node, sentIn = -1 }: Row, rows: readonly Row[]): number {
  return kind === 'lost' ? (rows[sentIn]?.node ?? -1) : node;
}
