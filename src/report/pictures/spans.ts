/** Finds the start and the end of each fault that has a duration. */
import type { NodeId } from '../../contract/index.ts';
import { eventKinds, type TraceEntry } from '../../simulator/index.ts';
import type { Span } from './diagram-data.ts';

/** The returned spans contain node ids and trace entry indices. The caller converts them to columns and rows. */
export function spansOf(entries: readonly TraceEntry[], isShown: (entry: TraceEntry) => boolean): readonly Span[] {
  const spans: Span[] = [];
  const open = new Map<{ to?: number | undefined }, TraceEntry>();
  for (const [index, entry] of entries.entries()) {
    if (!isShown(entry)) continue;
    for (const [span, start] of open) {
      if (!endsSpan(entry, start)) continue;
      span.to = index;
      open.delete(span);
    }
    const kind = spanKindOf(entry);
    if (kind === undefined) continue;
    const span: Span = { kind, nodes: spannedNodes(entry), from: index };
    spans.push(span);
    open.set(span, entry);
  }
  return spans;
}

/** Returns undefined if the entry does not start a fault with a duration. */
function spanKindOf({ what, name, detail }: TraceEntry): Span['kind'] | undefined {
  if (eventKinds[what].endsProcess) return 'down';
  if (eventKinds[what].fault === 'link') return 'link';
  if (what === 'operation') return detail.kind === 'disconnect' && !detail.isVoluntary ? 'slow' : undefined;
  if (what === 'disk-fault') return name === 'stall' || name === 'full' ? 'slow' : undefined;
  if (what === 'tab') return name === 'hide' || name === 'quit' ? 'slow' : undefined;
  return what === 'pause' || what === 'degrade' ? 'slow' : undefined;
}

/** Returns the nodes that a fault affects. For a link fault, returns the side with fewer nodes. */
function spannedNodes({ what, node, detail }: TraceEntry): readonly NodeId[] {
  if (what !== 'cut' && what !== 'clog' && what !== 'grey') return [node];
  const { from, to } = detail;
  return (from.length - to.length || (from[0] ?? 0) - (to[0] ?? 0)) < 0 ? from : to;
}

function endsSpan({ what, node, name, detail }: TraceEntry, start: TraceEntry): boolean {
  const kind = spanKindOf(start);
  // `heal` ends all faults, but a crashed node stays down until its `boot` entry.
  if (what === 'heal') return kind !== 'down';
  if (kind === 'link') return what === 'link-restored' && JSON.stringify(detail) === JSON.stringify(start.detail);
  if (node !== start.node) return false;
  if (start.what === 'disk-fault') return what === 'disk-fault' && name === `${start.name}-end`;
  if (eventKinds[what].endsProcess) return true;
  if (start.what === 'tab') return what === 'tab';
  if (start.what === 'pause') return what === 'resume';
  if (start.what === 'degrade') return what === 'slowdown-end' && name === start.name;
  return start.what === 'operation' ? what === 'operation' && detail.kind === 'connect' : what === 'boot';
}
