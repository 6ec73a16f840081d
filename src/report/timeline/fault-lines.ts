/** The lines of a failure's timeline that show faults, recoveries, and the commands of operators. */
import type { NodeId } from '../../contract/index.ts';
import { describeEvent } from '../../run/describe.ts';
import { isTcpPacket } from '../../run/mentions.ts';
import { eventKinds, isFault, operationOf, sidesOf, type TraceEntry } from '../../simulator/index.ts';
import type { Connections } from './connections.ts';
import { exitReasons } from './output-lines.ts';
import { type Line, nodesWithViolation, type TracedFailure, waitsForWorker } from './types.ts';

/** Up to this many faults are all shown, even if they seem unrelated to the failure. */
const fewFaults = 6;

/** If an unshrunk run has many faults, leaves out faults of single packets and of clients that are not involved. */
export function faultLines(
  failure: TracedFailure,
  involved: ReadonlySet<NodeId>,
  connections: Connections,
): readonly Line[] {
  // `damage` describes silent data loss or corruption on a disk, by event number.
  const { entries, damage, showsAllFaults, isClient } = failure;
  const faults = entries.filter(
    (entry) => (isFault(entry) && !isLostToOutage(entry)) || (entry.what === 'disk' && damage.has(entry.event)),
  );
  const showsAll = showsAllFaults || faults.length <= fewFaults;
  const matters = (node: NodeId) => showsAll || involved.has(node) || !isClient(node);
  const shown = new Set(faults.filter(({ what }) => showsAll || eventKinds[what].fault !== 'packet'));
  const reasons = exitReasons(entries);
  const lines: Line[] = [];
  const booted = new Set<NodeId>();
  const offline = new Set<NodeId>();
  const violatedNodes = nodesWithViolation(failure);
  const mustReconnect = new Set<NodeId>();
  for (const entry of entries) {
    const { what, node } = entry;
    if (!sidesOf(entry).every((side) => side.some(matters))) continue;
    const add = (role: Line['role']) =>
      lines.push({ entry, role, text: describeFault(reasons.get(entry) ?? entry, failure) });
    const kind = operationOf(entry)?.kind;
    if (shown.has(entry)) {
      add('fault');
      if (kind === 'disconnect') offline.add(node);
      if (kind !== 'disconnect' && !eventKinds[what].endsProcess) continue;
      for (const each of violatedNodes)
        if (booted.has(each) && (node === each || !isClient(node))) mustReconnect.add(each);
    } else if (what === 'boot' && !booted.has(node)) booted.add(node);
    else if (what === 'operation' ? kind === 'connect' && offline.delete(node) : recoveries.includes(what))
      add('recovery');
    else if (mustReconnect.has(node) && isTcpAccept(entry) && !connections.startsWithMessageUpload(entry)) {
      // A connection for an HTTP request that uploads a message does not count as a reconnect.
      mustReconnect.delete(node);
      add('recovery');
    }
  }
  return waitsForWorker(failure) ? withoutEarlierReconnects(lines) : lines;
}

/** A job queue's worker does not resume reading where it left off, so only its current connection matters. */
function withoutEarlierReconnects(lines: readonly Line[]): readonly Line[] {
  const latest = new Map(lines.filter(({ entry }) => isTcpAccept(entry)).map((line) => [line.entry.node, line]));
  return lines.filter((line) => !isTcpAccept(line.entry) || latest.get(line.entry.node) === line);
}

/** The kinds of entries that can end a fault. */
const recoveries: readonly TraceEntry['what'][] = [
  'boot',
  'resume',
  'slowdown-end',
  'link-restored',
  'disk-fault',
  'clock',
];

/** Whether a partition or a grey link dropped the packet. That outage's line stands for all its packets. */
function isLostToOutage({ what, name }: TraceEntry): boolean {
  return what === 'lost' && (name === 'cut' || name === 'grey-drop');
}

/** Whether the node learns that its peer has accepted its connection. */
export function isTcpAccept({ what, detail }: TraceEntry): boolean {
  return what === 'receive' && detail.kind === 'syn-ack' && isTcpPacket(detail);
}

function describeFault(entry: TraceEntry, { nameOf, damage }: TracedFailure): string {
  const node = nameOf(entry.node);
  const operation = operationOf(entry);
  if (operation?.kind === 'disconnect') return `${node} goes offline${'isSilent' in operation ? ' silently' : ''}`;
  if (operation?.kind === 'connect') return `${node} is back online`;
  if (entry.what === 'boot') return `${node} restarts`;
  if (entry.what === 'receive') return `${node} has a new connection to ${nameOf(entry.other)}`;
  const isPacket = entry.other !== 0; // The node at the packet's other end.
  const loss = isPacket ? undefined : damage.get(entry.event);
  return `${describeEvent(entry, nameOf)}${loss === undefined ? '' : `: ${loss}`}`;
}

/** This many lines stay unfolded at each end of a long series of faults. */
const seriesEnd = 4;

/** Folds the middle of each long series of faults into one line that counts them by kind. */
export function foldFaults(lines: readonly Line[]): readonly Line[] {
  return foldSeries(
    lines,
    ({ role }) => role !== undefined,
    (faults) => {
      const kinds = faults.map(({ entry }) => kindOf(entry));
      const counts = [...new Set(kinds)].map((kind) => `${kind} ${kinds.filter((each) => each === kind).length}`);
      return `${faults.length} more faults (${counts.join(', ')}); shrinking shows which are needed`;
    },
  );
}

/** Folds only programs that exit by themselves and restart, again and again. Injected faults all stay. */
export function foldCrashLoops(lines: readonly Line[]): readonly Line[] {
  return foldSeries(
    lines,
    ({ entry }) => entry.what === 'boot' || kindOf(entry) === 'exit',
    (exits) => `${exits.length} more exits, each followed by a restart`,
  );
}

function foldSeries(
  lines: readonly Line[],
  isInSeries: (line: Line) => boolean,
  describe: (faults: readonly Line[]) => string,
): readonly Line[] {
  const groups: Line[][] = [];
  for (const line of lines) {
    const group = groups.at(-1);
    if (group !== undefined && isInSeries(line) && isInSeries(group[0]!)) group.push(line);
    else groups.push([line]);
  }
  return groups.flatMap((group) => {
    const middle = group.slice(seriesEnd, -seriesEnd).filter(({ role }) => role === 'fault');
    if (middle.length < 3) return group;
    return [...group.slice(0, seriesEnd), { ...middle[0]!, text: describe(middle) }, ...group.slice(-seriesEnd)];
  });
}

function kindOf({ what, name, detail }: TraceEntry): string {
  if (what === 'operation') return detail.kind;
  return what === 'crash' && name === 'exit' ? name : what;
}
