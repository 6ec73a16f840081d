/** Exports the rows of a diagram for Perfetto, as the chunks of a file. */
import { getOrCreate } from '../../base/maps.ts';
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

function hasArrived(row: Row): row is Row & { readonly sentIn: number } {
  return row.sentIn !== undefined && row.kind !== 'lost';
}

/** The index of the row's node, or -1 for the environment. A lost packet belongs to its sender. */
function ownerOf({ kind, node, sentIn = -1 }: Row, rows: readonly Row[]): number {
  return kind === 'lost' ? (rows[sentIn]?.node ?? -1) : node;
}
