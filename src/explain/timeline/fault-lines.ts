/** Rule 2: the faults, and programs that exit by themselves. A fault of the path is shown, or at least named. */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import { templateOf } from '../../programs/routine-output.ts';
import {
  eventKinds,
  isFault,
  isPacketEntry,
  type LostData,
  operationOf,
  sidesOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import { describeEvent, describeLostData } from '../trace/describe.ts';
import { indexOfId } from '../trace/mentions.ts';
import type { HealthyTraffic } from './healthy-traffic.ts';
import { formatTime, indicesOf, type Line, offsetOfMessage, Rank, type Story } from './story.ts';

/** One line stands for a fault and its end. */
export interface FaultLine extends Line {
  /** The text without times and losses. */
  readonly title: string;
  readonly endIndex: number | undefined;
  readonly isOfPath?: boolean;
  /** Whether it ends a process or its connections. */
  readonly isOutage: boolean;
  /** Whether a program has exited without a signal. */
  readonly isOwnExit?: boolean;
}

/** Up to this many faults are all worth a line, as in a shrunk failure. */
const fewFaults = 5;

const maxNamedFaults = 3;

/** A server off the path may still matter, as a replica that lacks the message does. */
const maxServerFaults = 3;

/**
 * The exits, then the faults of the path from the nearest on, then the others. `moments` are the entries that the story
 * cannot do without. `nodes` are the nodes on its path.
 */
export function faultLines(
  story: Story,
  moments: readonly number[],
  nodes: ReadonlySet<NodeId>,
  healthy: HealthyTraffic,
): readonly FaultLine[] {
  const { entries, finding, isClient } = story;
  const { exits, faults } = faultsOf(story);
  const timesUs = [...moments, ...exits.map(({ index }) => index)].map((index) => itemAt(entries, index).atUs);
  if (timesUs.length === 0) timesUs.push(finding.atUs);
  const distanceOf = ({ index, endIndex = index }: FaultLine) =>
    Math.min(
      ...timesUs.map((us) => Math.max(0, itemAt(entries, index).atUs - us, us - itemAt(entries, endIndex).atUs)),
    );
  // Rule 1 shows the faults of the message's own packets.
  const hits = ({ index }: FaultLine, test: (node: NodeId) => boolean) =>
    !isPacketEntry(itemAt(entries, index)) && sidesOf(itemAt(entries, index)).every((side) => side.some(test));
  const nearest = faults
    .map((fault) => ({ fault, distanceUs: distanceOf(fault) }))
    .sort((a, b) => a.distanceUs - b.distanceUs)
    .map(({ fault }) => fault);
  const ofPath = nearest.filter((fault) => hits(fault, (node) => nodes.has(node)));
  const others = nearest.filter((fault) => !hits(fault, (node) => nodes.has(node)));
  const isSuspect = ({ index, endIndex }: FaultLine) => healthy.isSuspect(index, endIndex);
  const suspects = ofPath.filter((fault, nth) => nth === 0 || isSuspect(fault)).slice(0, fewFaults);
  const ofServers = others.filter((fault) => isSuspect(fault) && hits(fault, (node) => !isClient(node)));
  const rankOf = (fault: FaultLine) => {
    if (suspects.includes(fault)) return Rank.essential;
    if (ofServers.slice(0, maxServerFaults).includes(fault)) return Rank.important;
    const isAfterwards = !healthy.isSuspect(fault.index, entries.length);
    if (faults.length > fewFaults || isAfterwards) return Number.POSITIVE_INFINITY;
    return ofPath.includes(fault) ? Rank.important : Rank.useful;
  };
  return [
    ...exits,
    ...ofPath.map((fault) => ({ ...fault, rank: rankOf(fault), isOfPath: true })),
    ...others.map((fault) => ({ ...fault, rank: rankOf(fault) })),
  ];
}

/** Stands for the faults without a line, and names those of the path. `omitted` is in the order of the trace. */
export function describeOmitted({ entries }: Story, omitted: readonly FaultLine[]): string {
  const until = formatTime(itemAt(entries, lastOf(omitted).index).atUs);
  const count = omitted.length === 1 ? '1 other fault is' : `${omitted.length} other faults, up to ${until}, are`;
  const titles = [...new Set(omitted.filter(({ isOfPath }) => isOfPath).map(({ title }) => title))];
  const named = [...titles.slice(0, maxNamedFaults), ...(titles.length > maxNamedFaults ? ['…'] : [])];
  return `(${count} not shown${named.length === 0 ? '' : `: ${named.join('; ')}`})`;
}

/** The two outages that are nearest to the story. `faults` come from `faultLines`. */
export function nearestOutages(faults: readonly FaultLine[]): readonly FaultLine[] {
  return faults.filter(({ isOutage, rank }) => isOutage && rank === Rank.essential).slice(0, 2);
}

/** A run with many preemptions does not show which of them matter. Shrinking does. */
export function preemptionLines(story: Story): readonly Line[] {
  const all = indicesOf(story, ({ what }) => what === 'preemption');
  if (all.length > fewFaults) return [];
  return all.map((index) => ({
    index,
    rank: Rank.important,
    text: describeEvent(itemAt(story.entries, index), story.nameOf),
  }));
}

/** A program that exits again and again with the same error has one line. */
export function faultsOf(story: Story): {
  readonly exits: readonly FaultLine[];
  readonly faults: readonly FaultLine[];
} {
  const { entries } = story;
  const reasons = new Map<NodeId, TraceEntry>();
  const signalled = new Set<NodeId>();
  const exits: { readonly line: FaultLine; readonly key: string }[] = [];
  const faults: FaultLine[] = [];
  for (const [index, entry] of entries.entries()) {
    const { what, name, node } = entry;
    if (what === 'exit-reason') reasons.set(node, entry);
    if (what === 'signal') signalled.add(node);
    if (what === 'boot') signalled.delete(node);
    if (!isFault(entry) || isConsequence(entry) || isMirror(entry, entries[index - 1])) continue;
    const reason = what === 'crash' && name === 'exit' ? reasons.get(node) : undefined;
    const line = faultLine(story, index, reason ?? entry);
    if (reason === undefined || signalled.has(node)) faults.push(line);
    else exits.push({ line, key: `${node} ${templateOf(String(reason.detail))}` });
  }
  const distinct = groupBy(exits, ({ key }) => key).map((same, nth, all) => {
    const { line } = same[0];
    const repeats = same.length === 1 ? '' : ` (the first of ${same.length} such exits)`;
    return {
      ...line,
      isOwnExit: true,
      rank: nth < fewFaults || nth === all.length - 1 ? Rank.essential : Rank.useful,
      text: line.text + repeats,
    };
  });
  return { exits: distinct, faults };
}

/** The line of a partition stands for the packets that it drops. */
function isConsequence({ what, name }: TraceEntry): boolean {
  return what === 'lost' && (name === 'cut' || name === 'grey-drop');
}

/** A fault of links in both directions has two entries in a row. */
function isMirror(entry: TraceEntry, other: TraceEntry | undefined): boolean {
  if (eventKinds[entry.what].fault !== 'link' || other?.what !== entry.what || other.atUs !== entry.atUs) return false;
  return sidesOf(entry).join(' ') === sidesOf(other).toReversed().join(' ');
}

export function faultLine(
  story: Story,
  index: number,
  described: TraceEntry = itemAt(story.entries, index),
): FaultLine {
  const { entries, nameOf } = story;
  const entry = itemAt(entries, index);
  const operation = operationOf(entry);
  const { endsProcess } = eventKinds[entry.what];
  const endIndex = endOf(story, index);
  const start =
    operation?.kind === 'disconnect'
      ? `${nameOf(entry.node)} goes offline${operation.isSilent ? ' (its packets vanish)' : ''}`
      : describeEvent(described, nameOf) + (isMirror(entry, entries[index + 1]) ? ' and back' : '');
  const end =
    endIndex === undefined
      ? ''
      : `, ${endsProcess ? 'and restarts at' : 'until'} ${formatTime(itemAt(entries, endIndex).atUs)}`;
  const leavesPage = entry.what === 'tab' && (entry.name === 'reload' || entry.name === 'quit');
  const isOutage = endsProcess || leavesPage || entry.what === 'cut' || operation?.kind === 'disconnect';
  const text = start + end + describeLosses(story, index);
  return { index, title: start, endIndex, isOutage, rank: Rank.essential, text, isFault: true };
}

/** The data that a power loss has taken. A file that had the followed message comes first. */
function describeLosses({ entries, followed: [id] }: Story, powerLossIndex: number): string {
  const losses: LostData[] = [];
  for (
    let next = entries[powerLossIndex + 1];
    next?.what === 'data-loss';
    next = entries[powerLossIndex + 1 + losses.length]
  ) {
    losses.push(next.detail);
  }
  const withMessage = losses.find((loss) => id !== undefined && loses(loss, id));
  // Damage elsewhere in the message's file may make the program discard the message.
  const hadMessage = ({ file }: LostData) =>
    entries.some(
      (entry) =>
        entry.what === 'disk' && entry.diskArguments[0] === file && id && offsetOfMessage(entry, id) !== undefined,
    );
  const shown = withMessage ?? losses.find(hadMessage) ?? losses[0];
  if (shown === undefined) return '';
  const others = losses.length === 1 ? '' : `; ${losses.length} files are damaged`;
  return `; it has lost ${describeLostData(shown)}${withMessage ? `, with ${id}` : ''}${others}`;
}

export function loses({ ranges }: LostData, id: MessageId): boolean {
  return ranges.some(({ before, after }) => indexOfId(before, id) >= 0 && indexOfId(after, id) < 0);
}

function endOf({ entries }: Story, faultIndex: number): number | undefined {
  const isEnd = endTestOf(itemAt(entries, faultIndex));
  for (let index = faultIndex; isEnd !== undefined && index < entries.length; index++)
    if (isEnd(itemAt(entries, index))) return index;
  return undefined;
}

/** Undefined for a fault without a duration. */
function endTestOf(fault: TraceEntry): ((entry: TraceEntry) => boolean) | undefined {
  const { what, node, name, detail } = fault;
  const isAtNode = (entry: TraceEntry, ...kinds: readonly string[]) =>
    entry.node === node && kinds.includes(entry.what);
  const orHealed = (test: (entry: TraceEntry) => boolean) => (entry: TraceEntry) =>
    entry.what === 'heal' || test(entry);
  if (eventKinds[what].endsProcess) return (entry) => isAtNode(entry, 'boot');
  if (eventKinds[what].fault === 'link')
    return orHealed(
      (entry) => entry.what === 'link-restored' && JSON.stringify(entry.detail) === JSON.stringify(detail),
    );
  if (what === 'pause' || what === 'degrade')
    return orHealed(
      (entry) => isAtNode(entry, 'boot') || (isAtNode(entry, 'resume', 'slowdown-end') && entry.name === name),
    );
  // A page has one fault at a time, and the heal records its end.
  if (what === 'tab' && name !== 'reload') return (entry) => entry !== fault && isAtNode(entry, 'boot', 'tab');
  if (what === 'disk-fault' && (name === 'stall' || name === 'full'))
    return orHealed((entry) => entry.node === node && entry.name === `${name}-end`);
  if (operationOf(fault)?.kind !== 'disconnect') return undefined;
  return (entry) => isAtNode(entry, 'boot') || (entry.node === node && operationOf(entry)?.kind === 'connect');
}
