/** Describes events in words. */

import { shorten } from '../../base/cut.ts';
import { printable } from '../../base/escape.ts';
import { type AnyPacket, type Message, type NodeId, type Operation, observations } from '../../contract/index.ts';
import type { NameOf } from '../../run/trace.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { PacketEventKind } from '../../simulator/engine/trace.ts';
import type {
  ClockChange,
  EntryOf,
  Interruption,
  Links,
  LostData,
  SocketCall,
  TabAction,
  TraceEntry,
} from '../../simulator/index.ts';
import { describeStateChanges, stateChanges } from './state-changes.ts';
import { summaryOf } from './traffic/summary.ts';

const tabPhrases: Readonly<Record<TabAction, string>> = {
  reload: 'reloads its page',
  open: 'opens a second tab',
  close: 'closes the second tab',
  hide: 'hides its tab',
  show: 'returns to its tab',
  quit: 'quits its browser',
  launch: 'starts its browser again',
};

const processPhrases = { boot: 'boots', upgrade: 'is upgraded', pause: 'is paused', resume: 'resumes' };

const linkStates = { cut: 'partitioned', clog: 'clogged', grey: 'slow' };

/** The state into which a fault puts its links, such as `clogged`. */
export function linkStateOf({ what, detail }: EntryOf<'cut' | 'clog' | 'grey'>): string {
  return detail.isLossy ? 'slow and lossy' : linkStates[detail.isPartition ? 'cut' : what];
}

/** Describes one trace entry, without its time. */
export function describeEvent(entry: TraceEntry, nameOf: NameOf): string {
  const node = nameOf(entry.node);
  const other = nameOf(entry.other);
  switch (entry.what) {
    case 'receive':
    case 'send':
    case 'duplicate':
    case 'straggler':
    case 'corrupt':
      return describePacketEvent(entry, node, other);
    case 'lost':
      return describeLoss(entry, node, other);
    case 'socket':
      return `${node} ${describeSocketCall(entry, other)}`;
    case 'data-loss':
      return `${node} loses ${describeLostData(entry.detail)}`;
    case 'detection':
      return `${node} learns that ${nameOf(entry.detail.crashed)} has crashed`;
    case 'timer':
      return `${node}: timer ${entry.name} fires`;
    case 'departure':
      return `${node} gets to its next outgoing packet`;
    case 'disk':
      return `${node}: ${describeDiskOperation(entry)}`;
    case 'operation':
      return `${node} ${describeRequest(entry.detail)}`;
    case 'crash':
      return `${node} ${describeCrash(entry)}`;
    case 'exit-reason':
      return `${node} ${describeExit(entry)}`;
    case 'child-crash':
      return `${node}'s child process ${printable(entry.detail.binary)} dies of ${entry.detail.signal}`;
    case 'output':
      return `${entry.name === undefined ? node : `${entry.name} on ${node}`} prints: ${firstLine(entry.detail)}`;
    case 'state':
      return `${node}: ${describeStateChanges(stateChanges(undefined, entry.detail))}`;
    case 'preemption':
      return `${node}: ${printable(entry.detail)}`;
    case 'hold':
      return describeHold(entry, nameOf);
    case 'signal':
      return `${node} gets ${entry.name}`;
    case 'power-loss':
      return `${node} loses power${describeInterruption(entry.interruption)}${entry.name === 'posix' ? ' (file-system: posix, harsher than ext4)' : ''}`;
    case 'boot':
    case 'upgrade':
    case 'pause':
    case 'resume':
      return `${node} ${processPhrases[entry.what]}`;
    case 'degrade':
    case 'slowdown-end':
      return describeSlowdown(entry, node);
    case 'fail-handler':
    case 'handler-error':
    case 'tab':
      return describeClientFault(entry, node);
    case 'wipe':
      return `the disk of ${node} is wiped${describeInterruption(entry.interruption)}, and ${node} never comes back`;
    case 'retire':
      return `${node} is retired: nothing restarts or repairs it`;
    case 'clock':
      return describeClockChange(entry.detail, node);
    case 'cut':
    case 'clog':
    case 'grey':
    case 'link-restored':
      return `${describeLinkChange(entry)}: ${describeLinks(entry.detail, nameOf)}`;
    case 'reset':
      return `the network resets ${node}'s end of a connection to ${nameOf(entry.detail.peer)}`;
    case 'disk-damage':
    case 'disk-fault':
      return describeDiskFault(entry, node);
    case 'heal':
      return 'everything is healed, except retired nodes';
    case 'violation':
      return entry.detail.description;
    case 'observe':
      return `${node} ${describeObservation(entry, nameOf)}`;
  }
}

function describePacketEvent({ what, detail }: EntryOf<PacketEventKind>, node: string, other: string): string {
  const packet = describePacket(detail);
  switch (what) {
    case 'receive':
      return `${node} receives ${packet} from ${other}`;
    case 'send':
      return `${node} sends ${packet} to ${other}`;
    case 'duplicate':
      return `the network duplicates ${packet} from ${node} to ${other}`;
    case 'straggler':
      return `the network delays a duplicate of ${packet} from ${node} to ${other}`;
    case 'corrupt':
      return `${node} receives ${packet} from ${other} with bits flipped`;
  }
}

function describeRequest(operation: Operation): string {
  const isLeave = operation.kind === 'disconnect' && operation.isVoluntary;
  return isLeave ? 'leaves (goes offline)' : `is asked to ${describeOperation(operation)}`;
}

function describeCrash({ name, interruption }: EntryOf<'crash'>): string {
  if (name === 'upgrade') return processPhrases.upgrade;
  if (name === 'SIGKILL') return 'has not exited in time, and gets SIGKILL';
  return name === 'exit' ? 'exits' : `crashes${describeInterruption(interruption)}`;
}

function describeObservation(entry: EntryOf<'observe'>, nameOf: NameOf): string {
  if (entry.name === 'printed') return `prints: ${firstLine(entry.detail[0])}`;
  return `reports ${entry.name}${describeReport(entry, nameOf)}`;
}

function describeSocketCall({ name, detail }: SocketCall, peer: string): string {
  switch (name) {
    case 'connect':
      return `connects to ${peer}`;
    case 'write':
      return `writes ${countBytes(detail.bytes.length)} to ${peer}`;
    case 'read':
      return `reads ${countBytes(detail.length)} from ${peer}`;
    case 'close':
      return `closes its connection to ${peer}`;
    case 'eof':
      return `sees that ${peer} has closed the connection`;
    case 'error':
      return `gets ${detail.errno} on its connection to ${peer}`;
  }
}

/** Returns a text such as `12 bytes of data/log (not synced)`. */
function describeLostData({ file, isNameLost, ranges }: LostData): string {
  if (isNameLost) return `the new file ${file} (its directory was not synced)`;
  let count = 0;
  for (const { before, after } of ranges)
    count += before.reduce((sum, byte, index) => sum + Number(byte !== after[index]), 0);
  return `${countBytes(count)} of ${file} (not synced)`;
}

/** Formats a time like the first column of a timeline. */
export function formatTime(atUs: number): string {
  return `${(Math.floor(atUs / 1_000) / 1_000).toFixed(3)}s`;
}

/** Leaves out the directory of a long path. */
export function fileNameOf(path: string): string {
  return path.length <= 20 ? path : path.slice(path.lastIndexOf('/') + 1);
}

function describeExit(exit: EntryOf<'exit-reason'>): string {
  const frame = frameOfExit(exit);
  return `${firstLine(`ends with ${exit.detail}`)}${frame === undefined ? '' : ` (${frame})`}`;
}

/** A program may abort because of the error that it has printed. Any other signal has another cause. */
export function frameOfExit({ frame, origin }: EntryOf<'exit-reason'>): string | undefined {
  return typeof origin?.status === 'string' && origin.status !== 'SIGABRT' ? undefined : frame;
}

export function countBytes(count: number): string {
  return count === 1 ? '1 byte' : `${count} bytes`;
}

function describeDiskOperation({ name, detail, diskArguments: [file] }: EntryOf<'disk'>): string {
  const operation = file === undefined ? name : `${name} of ${file}`;
  return `the disk ${detail === undefined ? `completes a ${operation}` : `fails a ${operation} (${detail})`}`;
}

function describeClientFault(entry: EntryOf<'fail-handler' | 'handler-error' | 'tab'>, node: string): string {
  if (entry.what === 'tab') return `${node} ${tabPhrases[entry.name]}`;
  if (entry.what === 'handler-error') return `${node}'s handler throws for ${printable(entry.detail)}`;
  return `the handler of ${node} will ${entry.detail ? '' : 'not '}fail for its next message`;
}

function describeLinkChange(entry: EntryOf<'cut' | 'clog' | 'grey' | 'link-restored'>): string {
  return entry.what === 'link-restored' ? 'a link fault ends' : `links are ${linkStateOf(entry)}`;
}

function describeDiskFault({ name, detail }: EntryOf<'disk-fault' | 'disk-damage'>, node: string): string {
  switch (name) {
    case 'lying-sync':
      return `the disk of ${node} reports a successful sync, but makes nothing durable`;
    case 'stall':
      return `the disk of ${node} stalls`;
    case 'stall-end':
      return `the disk of ${node} works again`;
    case 'full':
      return `the disk of ${node} is full`;
    case 'full-end':
      return `the disk of ${node} has room again`;
    case 'fail-next':
      return `the next ${detail} on the disk of ${node} will fail`;
    case 'rot':
      return `bits rot on ${node} in ${detail}`;
  }
}

function describeSlowdown({ what, name, detail }: EntryOf<'degrade' | 'slowdown-end'>, node: string): string {
  if (name === 'slow-handler') {
    return what === 'degrade'
      ? `${node} has a slow handler: messages arrive, but it does not finish processing them`
      : `${node} processes its messages again`;
  }
  if (what === 'slowdown-end') return name === 'slow' ? `${node} is fast again` : `${node} reads again`;
  if (name === 'stop-reading') return `${node} stops reading`;
  return `${node} is slow: each handler takes ${formatDuration(detail.costUs)}`;
}

function describeClockChange(change: ClockChange, node: string): string {
  switch (change.what) {
    case 'step': {
      const way = change.byUs < 0 ? 'back' : 'forward';
      return `${node}'s wall clock is set ${way} by ${formatDuration(Math.abs(change.byUs))}`;
    }
    case 'freeze':
      return `${node}'s ${change.clock} clock stands still`;
    case 'unfreeze':
      return `${node}'s ${change.clock} clock runs again`;
  }
}

export const lossPhrases: Readonly<Record<EntryOf<'lost'>['name'], string>> = {
  drop: 'dropped by the network',
  cut: 'lost to a partition',
  down: 'lost, because the receiver is down',
  undecodable: "rejected by the receiver's codec",
  'sender-down': "lost in the sender's crash",
  unsent: "still queued at the sender's crash",
  'grey-drop': 'dropped by a grey link',
  'tail-drop': 'dropped by a full buffer',
};

function describeLoss({ name, detail }: EntryOf<'lost'>, from: string, to: string): string {
  const packet = `${describePacket(detail)} from ${from} to ${to}`;
  return name === 'drop' ? `the network loses ${packet}` : `${packet} is ${lossPhrases[name]}`;
}

function firstLine(output: string): string {
  const [line = ''] = output.trim().split('\n', 1);
  return shorten(printable(line), 120);
}

/** Returns a packet's summary if it has one, or else its kind and fields, such as `append (room general, term 3)`. */
export function describePacket(packet: AnyPacket): string {
  const summary = summaryOf(packet);
  if (summary !== undefined) return summary;
  const { kind, ...rest } = packet;
  const text = describeFields(rest);
  return text === '' ? kind : `${kind} (${shorten(text, 160)})`;
}

export function describeOperation(operation: Operation): string {
  switch (operation.kind) {
    case 'broadcast':
      return `broadcast ${operation.message.id} in ${operation.room}`;
    case 'join':
      return `join ${operation.room} (${operation.request})`;
    case 'leave':
      return `${operation.isRemoval ? 'expect its removal from' : 'leave'} ${operation.room} (${operation.request})`;
    case 'edit':
    case 'delete':
      return `${operation.kind} ${operation.messageId} (${operation.request})`;
    case 'kick':
      return `remove ${operation.member} from ${operation.room} (${operation.request})`;
    case 'read':
      return `read ${operation.room} from position ${operation.from}`;
    case 'connect':
      return operation.isFresh ? 'connect without a cursor' : 'connect';
    case 'command':
      return `do ${describePacket({ ...operation.arguments, kind: operation.name })}`;
    default:
      return operation.kind;
  }
}

/** Formats the arguments of an `observe` entry. */
function describeReport({ name, detail }: EntryOf<'observe'>, nameOf: NameOf): string {
  if (name === 'listed') {
    const [room, { keptAbove, entries, keptBelow, isReload }] = detail;
    if (isReload) return ` ${room} [], in a new document`;
    const names = entries.map(({ message, isPending }) => `${message.id}${isPending ? ' (pending)' : ''}`);
    const kept = (count: number) => (count === 0 ? [] : [`${count} kept`]);
    return ` ${room} [${shorten([...kept(keptAbove), ...names, ...kept(keptBelow)].join(', '), 90)}]`;
  }
  const kinds = observations[name].arguments.map(([, kind]) => kind);
  const isNode = (nth: number) => kinds[nth] === 'client' || kinds[nth] === 'server';
  const text = [...detail].flatMap((value, nth) => {
    // Omit position 0, which means that the system does not number its messages.
    if (value === undefined || (value === 0 && kinds[nth] === 'position')) return [];
    return isNode(nth) && typeof value === 'number' ? nameOf(value) : describeValue(value);
  });
  return text.length === 0 ? '' : ` ${shorten(text.join(' '), 90)}`;
}

/** Undefined unless the entries are the two directions of one link fault. */
export function describeTwoWayFault(entries: readonly TraceEntry[], nameOf: NameOf): string | undefined {
  const [forth, back, ...rest] = entries;
  if (forth?.what !== 'cut' && forth?.what !== 'clog' && forth?.what !== 'grey') return undefined;
  if (back?.what !== forth.what || rest.length > 0) return undefined;
  const { from, to } = forth.detail;
  const isReverse = from.join() === back.detail.to.join() && to.join() === back.detail.from.join();
  return isReverse ? `${describeEvent(forth, nameOf)} and back` : undefined;
}

function describeLinks({ from, to, packets }: Links, nameOf: NameOf): string {
  const links = `${describeNodes(from, nameOf)} to ${describeNodes(to, nameOf)}`;
  return packets === undefined ? links : `only for ${packets} from ${links}`;
}

/** The maximum number of node names in one description. */
const maxNamed = 6;

function describeNodes(nodes: readonly NodeId[], nameOf: NameOf): string {
  const names = nodes.slice(0, maxNamed).map(nameOf).join(', ');
  return nodes.length > maxNamed ? `${names} and ${nodes.length - maxNamed} more` : names;
}

function describeValue(value: unknown): string {
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value)) return `[${value.map(describeValue).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (isMessage(value)) return value.id;
  return `{${describeFields(value)}}`;
}

function describeFields(record: object): string {
  const present = Object.entries(record).filter(([, value]) => value !== undefined);
  return present.map(describeField).join(', ');
}

function describeField([name, value]: [string, unknown]): string {
  const repeatsName = name === 'bytes' && value instanceof Uint8Array;
  return repeatsName ? describeValue(value) : `${name} ${describeValue(value)}`;
}

export function isMessage(value: object): value is Message {
  return 'id' in value && 'bytes' in value && value.bytes instanceof Uint8Array;
}

/** Says where in a handler a crash happened. Returns an empty string for a crash between two handlers. */
function describeInterruption(interruption: Interruption | undefined): string {
  if (interruption === undefined) return '';
  const { sendCount, before } = interruption;
  if (sendCount === 0) return ` just before a ${before}`;
  return ` after ${sendCount} of its sends${before === 'send' ? '' : ', just before a disk call'}`;
}

function describeHold({ node, name, detail }: EntryOf<'hold'>, nameOf: (node: NodeId) => string): string {
  const length = formatDuration(detail.forUs);
  const sentences = {
    connection: `one connection from ${nameOf(detail.from ?? node)} to ${nameOf(node)} is held for ${length}`,
    disk: `a disk call of ${nameOf(node)} is held for ${length}`,
    thread: `a thread of ${nameOf(node)} is held after a system call, for up to ${length}`,
    lock: `a thread of ${nameOf(node)} is held after an atomic instruction, for up to ${length}`,
    'thread-pool': `a task in the thread pool of ${nameOf(node)} is held for ${length}`,
    timer: `a timer of ${nameOf(node)} is held for up to ${length}`,
    turn: `the event loop of ${nameOf(node)} is held for up to ${length}`,
  };
  return sentences[name];
}
