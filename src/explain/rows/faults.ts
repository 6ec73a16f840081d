/**
 * Describes the faults and exits in a trace. One row covers a fault, its end, and the data that it destroyed.
 */
import type { MessageId, NodeId } from '../../contract/index.ts';
import type { TimelineRow } from '../../run/evidence.ts';
import {
  broadcastOf,
  eventKinds,
  isFault,
  type LostData,
  operationOf,
  sidesOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import { copiesOf, loses } from '../graph/copies.ts';
import { endsProcess, type HopGraph } from '../graph/hop-graph.ts';
import { describeEvent, fileNameOf, formatTime, linkStateOf } from '../trace/describe.ts';

export type Phrase = Pick<TimelineRow, 'actor' | 'text'>;

/**
 * Whether the entry is a fault or an exit that gets its own line, and is not just a duplicate or an effect of another
 * entry.
 */
export function beginsFault({ entries }: HopGraph, entry: TraceEntry, index: number): boolean {
  const { what, name } = entry;
  // A task that succeeds before the first message, such as a migration, is part of the start.
  if (what === 'exit-reason') return entry.origin !== undefined || index > entries.findIndex(broadcastOf);
  if (what === 'child-crash') return true;
  if (!isFault(entry)) return false;
  const previous = entries[index - 1];
  // Each exit has an earlier `exit-reason` entry.
  const hasReason = what === 'crash' && name === 'exit';
  const isConsequence = what === 'lost' && name !== 'drop' && name !== 'tail-drop';
  const isEndOfCrash = what === 'retire' && previous?.node === entry.node && previous.atUs === entry.atUs;
  return !hasReason && !isConsequence && !isEndOfCrash && !isMirror(entry, previous);
}

/** Of a program, or of one of its child processes. */
export function isExit({ what }: TraceEntry): boolean {
  return what === 'exit-reason' || what === 'child-crash';
}

/** A client goes offline by its own choice, as in a race. That has no fault class, but a block shows it like a fault. */
export function isLeave(entry: TraceEntry): boolean {
  const operation = operationOf(entry);
  return operation?.kind === 'disconnect' && operation.isVoluntary === true;
}

/** A protocol's process that runs ends in the event of its upgrade. */
export function isUpgrade({ what, name }: TraceEntry): boolean {
  return what === 'upgrade' || (what === 'crash' && name === 'upgrade');
}

/** Whether two entries are the two directions of one link fault. The trace records them one after the other. */
function isMirror(entry: TraceEntry, other: TraceEntry | undefined): boolean {
  if (eventKinds[entry.what].fault !== 'link' || other?.what !== entry.what || other.atUs !== entry.atUs) return false;
  return sidesOf(entry).join(' ') === sidesOf(other).toReversed().join(' ');
}

/** By the `what` of an entry, and if that is ambiguous also by its `name` or the kind of its operation. */
const faultNouns: Readonly<Record<string, string>> = {
  crash: 'a crash',
  'power-loss': 'a power loss',
  'power-loss posix': 'a POSIX power loss',
  wipe: 'the loss of a disk',
  pause: 'a pause',
  'degrade slow': 'a slowdown',
  'degrade stop-reading': 'a pause in reading',
  'degrade slow-handler': 'a slow handler',
  'handler-error': 'an error in a handler',
  clock: 'a clock fault',
  cut: 'a partition',
  clog: 'a clogged link',
  grey: 'a slow link',
  reset: 'a connection reset',
  lost: 'packet loss',
  duplicate: 'a duplicate packet',
  straggler: 'a duplicate packet',
  corrupt: 'a corrupt packet',
  disk: 'a disk error',
  'disk-damage': 'a disk error',
  'disk-fault stall': 'a disk stall',
  'disk-fault full': 'a full disk',
  'disk-fault rot': 'bit rot',
  'tab reload': 'a reload',
  'tab open': 'a second tab',
  'tab hide': 'a hidden tab',
  'tab quit': 'a browser restart',
  'operation disconnect': 'a disconnect',
  'operation command': "an operator's command",
};

/** Names a fault for a title, such as `a pause`. Undefined for an exit, and for the mere effect of another fault. */
export function nounOfFault(entry: TraceEntry): string | undefined {
  const { what, name = operationOf(entry)?.kind } = entry;
  if (what === 'signal') return name;
  if (isUpgrade(entry)) return 'an upgrade';
  if (isLeave(entry)) return 'a reconnect';
  if (entry.what === 'clog' && entry.detail.isPartition) return faultNouns.cut;
  const isEffect =
    (what === 'crash' && name !== undefined) || (what === 'lost' && name !== 'drop' && name !== 'tail-drop');
  return isEffect ? undefined : (faultNouns[`${what} ${name}`] ?? faultNouns[what]);
}

/** Describes a fault without its end time and without the data that it destroyed. */
function nameOfFault(graph: HopGraph, index: number): string {
  const entry = graph.at(index);
  const operation = operationOf(entry);
  if (operation?.kind === 'disconnect' && !operation.isVoluntary)
    return `${graph.nameOf(entry.node)} goes offline${operation.isSilent ? ' (its packets vanish)' : ''}`;
  if (entry.what === 'reset')
    return `${graph.nameOf(entry.node)} has its connection to ${graph.nameOf(entry.detail.peer)} reset`;
  return describeEvent(entry, graph.nameOf) + (isMirror(entry, graph.entries[index + 1]) ? ' and back' : '');
}

const maxNodesOfActor = 3;

export function describeFault(graph: HopGraph, index: number, followed: readonly MessageId[]): Phrase {
  const entry = graph.at(index);
  const endIndex = endIndexOfFault(graph, index);
  const verb = endsProcess(entry) ? 'and restarts at' : 'until';
  const end = endIndex === undefined ? '' : `, ${verb} ${formatTime(graph.timeOf(endIndex))}`;
  if (entry.what === 'cut' || entry.what === 'clog' || entry.what === 'grey') {
    const { from, to, packets } = entry.detail;
    if (from.length + to.length > maxNodesOfActor) return { actor: '', text: nameOfFault(graph, index) + end };
    const namesOf = (nodes: readonly NodeId[]) => nodes.map(graph.nameOf).join(', ');
    const arrow = isMirror(entry, graph.entries[index + 1]) ? '⇄' : '→';
    const text = `the link is ${linkStateOf(entry)}${packets === undefined ? '' : ` for ${packets}`}${end}`;
    return { actor: `${namesOf(from)} ${arrow} ${namesOf(to)}`, text };
  }
  const actor = entry.node === 0 ? '' : graph.nameOf(entry.node);
  const losses = describeLosses(graph, index, followed);
  const rules = entry.name === 'posix' ? ' (file-system: posix)' : '';
  if (losses !== '') return { actor, text: `loses power${rules}, and with it ${losses}` };
  return { actor, text: withoutActor(actor, nameOfFault(graph, index)) + end };
}

export function withoutActor(actor: string, sentence: string): string {
  if (sentence.startsWith(`${actor}'s `)) return `its${sentence.slice(`${actor}'s`.length)}`;
  const subject = [`${actor} `, `${actor}: `].find((each) => sentence.startsWith(each)) ?? '';
  return sentence.slice(subject.length);
}

/** Names one file that a power loss damaged, preferably one with the last copy of a `followed` message. */
function describeLosses(graph: HopGraph, powerLossIndex: number, followed: readonly MessageId[]): string {
  const { node } = graph.at(powerLossIndex);
  const losses: LostData[] = [];
  const nextEntry = () => graph.entries[powerLossIndex + 1 + losses.length];
  for (let next = nextEntry(); next?.what === 'data-loss'; next = nextEntry()) losses.push(next.detail);
  const copiesAfter = (id: MessageId) => copiesOf(graph, { id }, node, powerLossIndex + 1 + losses.length);
  const gone = followed.filter((id) => copiesAfter(id).every(({ endIndex }) => endIndex !== undefined));
  const idIn = (loss: LostData) => gone.find((id) => loses(loss, id));
  const shown = losses.find(idIn) ?? losses[0];
  if (shown === undefined) return '';
  const id = idIn(shown);
  const file = fileNameOf(shown.file);
  if (shown.isNameLost) return `the new file ${file}${id === undefined ? '' : `, which had ${id}`}`;
  return `${id === undefined ? 'unsynced bytes' : `the bytes of ${id}`} in ${file}`;
}

/** Returns the index of the entry that ends the fault, or undefined if the fault has no duration or never ends. */
export function endIndexOfFault(graph: HopGraph, faultIndex: number): number | undefined {
  const isEnd = endTestOf(graph.at(faultIndex));
  for (let index = faultIndex; isEnd !== undefined && index < graph.entries.length; index++)
    if (isEnd(graph.at(index))) return index;
  return undefined;
}

/** The last entry at which the fault is active. The new version of an upgrade stays. */
export function lastIndexOfFault(graph: HopGraph, faultIndex: number): number {
  const fault = graph.at(faultIndex);
  if (isUpgrade(fault)) return graph.entries.length;
  return endTestOf(fault) === undefined ? faultIndex : (endIndexOfFault(graph, faultIndex) ?? graph.entries.length);
}

/** The damage may show only much later, when the server reads its files. */
export function isDiskFault({ what, name }: TraceEntry): boolean {
  return ['power-loss', 'wipe', 'disk', 'disk-damage'].includes(what) || (what === 'disk-fault' && name !== 'stall');
}

function endTestOf(fault: TraceEntry): ((entry: TraceEntry) => boolean) | undefined {
  const { what, node, name, detail } = fault;
  const isAtNode = (entry: TraceEntry, ...kinds: readonly string[]) =>
    entry.node === node && kinds.includes(entry.what);
  const orHealed = (test: (entry: TraceEntry) => boolean) => (entry: TraceEntry) =>
    entry.what === 'heal' || test(entry);
  if (endsProcess(fault)) return (entry) => isAtNode(entry, 'boot');
  if (eventKinds[what].fault === 'link')
    return orHealed(
      (entry) => entry.what === 'link-restored' && JSON.stringify(entry.detail) === JSON.stringify(detail),
    );
  if (what === 'pause' || what === 'degrade')
    return orHealed(
      (entry) => isAtNode(entry, 'boot') || (isAtNode(entry, 'resume', 'slowdown-end') && entry.name === name),
    );
  // A page has one tab fault at a time, so the node's next `tab` or `boot` entry ends this fault. `heal` needs no test
  // here, because it records a `tab` entry for each fault that it ends.
  if (what === 'tab' && name !== 'reload') return (entry) => entry !== fault && isAtNode(entry, 'boot', 'tab');
  if (what === 'disk-fault' && (name === 'stall' || name === 'full'))
    return orHealed((entry) => entry.node === node && entry.name === `${name}-end`);
  if (operationOf(fault)?.kind !== 'disconnect') return undefined;
  return (entry) => isAtNode(entry, 'boot') || (entry.node === node && operationOf(entry)?.kind === 'connect');
}
