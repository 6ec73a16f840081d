/**
 * Follows one message through a trace: its sender, the servers and their disks, the confirmation, deliveries and reads.
 */
import type { Message, MessageId, NodeId, Operation, Outcome } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import { describeEvent } from '../../run/describe.ts';
import { firstReadNumber } from '../../run/final-read.ts';
import { entriesAbout, mentions } from '../../run/mentions.ts';
import {
  diskArgumentsOf,
  eventKinds,
  isFault,
  isObservation,
  isPacketEntry,
  operationOf,
  type PacketEntry,
  packetOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import { connectionOf } from './connections.ts';
import { type Line, nodesWithViolation, type TracedFailure } from './types.ts';

/** The message is followed through this many servers, besides those that the finding names. */
const maxServers = 5;

/** The lines are not sorted. */
export function messageLines(messageId: MessageId, failure: TracedFailure): readonly Line[] {
  const { entries, finding, isClient } = failure;
  const about = entriesAbout(entries, messageId);
  const servers = [...new Set(about.map(({ node }) => node).filter((node) => !isClient(node)))].slice(0, maxServers);
  const sender = about.find(({ what }) => what === 'operation')?.node;
  const affectedClients = affectedClientsOf(about, failure);
  const shown = new Set([0, sender, ...affectedClients, ...finding.nodes, ...servers]);
  const amongShown = about.filter(({ node, other }) => shown.has(node) && shown.has(other));
  const reports = reportLines(messageId, about, failure);
  const reported = new Set(about.flatMap(({ what, event }) => (what === 'observe' ? event : [])));
  // A client's report says more than the packet that caused it.
  const packets = amongShown
    .filter(isPacketEntry)
    .filter(({ node, event, what }) => !(what === 'receive' && isClient(node) && reported.has(event)));
  // A disk operation has a `detail` only if it failed. Its first argument is the file.
  const writes = amongShown.filter(({ what, detail }) => what === 'disk' && detail === undefined);
  return [
    ...reports,
    ...withoutRepetitions(packets.flatMap((entry) => packetLine(entry, messageId, affectedClients, failure) ?? [])),
    ...withoutRepetitions(
      firstOfEachProcess(writes, entries).map((entry) => writeLine(entry, messageId, failure)),
    ).flatMap((line) => withSync(line, failure)),
  ];
}

/**
 * The clients whose packets are shown. For a lost message that nobody got, that is the last client to which it was
 * sent, except in a job queue (`isQueue`).
 */
function affectedClientsOf(about: readonly TraceEntry[], failure: TracedFailure): readonly NodeId[] {
  const { finding, isClient, isQueue } = failure;
  if (finding.kind !== 'lost' || isQueue) return nodesWithViolation(failure).filter(isClient);
  if (about.some(({ name }) => name === 'delivered')) return [];
  return about.flatMap(({ what, other }) => (what === 'send' && isClient(other) ? other : [])).slice(-1);
}

/**
 * A second message may expose the violation, for example by overtaking a missing message. It gets only one line: its
 * report at the moment of the violation.
 */
export function relatedMessageLines(messageId: MessageId, failure: TracedFailure): readonly Line[] {
  const { entries, finding } = failure;
  return reportLines(
    messageId,
    entries.filter(({ event, detail }) => event === finding.event && mentions(detail, messageId)),
    failure,
  ).slice(0, 1);
}

/** All reports of the nodes that the finding names, and the first report of each kind. */
function reportLines(messageId: MessageId, about: readonly TraceEntry[], failure: TracedFailure): readonly Line[] {
  const { finding, nameOf } = failure;
  const names = new Set<string | undefined>();
  const lines = about.flatMap((entry) => {
    const text = describeReport(entry, messageId);
    if (text === undefined || (names.has(entry.name) && !finding.nodes.includes(entry.node))) return [];
    names.add(entry.name);
    return { entry, text: `${nameOf(entry.node)} ${text}` };
  });
  return withoutRepetitions(lines);
}

const outcomeWords: Readonly<Record<Outcome, string>> = {
  accepted: 'gets the confirmation of',
  refused: 'gets a refusal of',
  unknown: 'stops waiting for the confirmation of',
};

function describeReport({ what, name, detail }: TraceEntry, messageId: MessageId): string | undefined {
  if (what === 'operation') {
    const purpose = detail.kind === 'broadcast' && detail.isProbe ? ', which tests whether the system still works' : '';
    return `sends ${messageId}${sizeOf(detail)}${purpose}`;
  }
  if (what !== 'observe') return undefined;
  if (name === 'outcome') return `${outcomeWords[detail[2]]} ${messageId}`;
  if (name === 'applied') return `applies ${messageId} at ${detail[0]}#${detail[1]}`;
  return name === 'delivered' ? `gets ${messageId}` : undefined;
}

/** From this size on, a message may exceed a limit of a server. */
const largeMessageBytes = 1_000;

function sizeOf(operation: Operation): string {
  const size = operation.kind === 'broadcast' ? operation.message.bytes.length : 0;
  return size < largeMessageBytes ? '' : ` (${String(size).replace(/\B(?=(\d{3})+$)/g, ',')} bytes)`;
}

function packetLine(
  entry: PacketEntry,
  messageId: MessageId,
  affectedClients: readonly NodeId[],
  { entries, finding, nameOf, isClient }: TracedFailure,
): Line | undefined {
  const { what, node, other } = entry;
  const isAffected = (id: NodeId) => affectedClients.includes(id);
  if (what === 'send' && !isAffected(other)) return undefined;
  if (what === 'receive' && isClient(node) && (!isAffected(node) || finding.kind === 'duplicated')) return undefined;
  if (what === 'receive' && isClient(node) && isOffline(entry, entries)) {
    return { entry, text: `a packet with ${messageId} arrives while ${nameOf(node)} is offline` };
  }
  if (what === 'receive' && isReset(entry, entries)) {
    return {
      entry,
      text: `${nameOf(node)} drops a packet with ${messageId} from ${nameOf(other)}, because the connection is gone`,
    };
  }
  // A packet to a client may be a delivery, or a confirmation that quotes the message.
  const summary =
    (what === 'receive' && !isClient(node) ? messageId : `a packet with ${messageId}`) + commandOf(entry, messageId);
  const error = what === 'send' ? commandsOf(entry).find((command) => /^(Error|ERR) /.test(command)) : undefined;
  return {
    entry,
    text:
      describeEvent({ ...entry, detail: { ...entry.detail, summary } }, nameOf) +
      (error === undefined ? '' : `, together with ${error}`),
    role: isFault(entry) ? 'fault' : undefined,
  };
}

/** The name of the command that carries the message in a TCP segment, such as ` (XADD)`. */
export function commandOf(entry: TraceEntry, messageId: MessageId): string {
  const commands = commandsOf(entry);
  const command = commands.length === 1 ? commands[0] : commands.find((each) => mentions(each, messageId));
  const [name] = /^(?:HTTP \d+|[A-Z]+ \/[^?\s]*|[A-Za-z]{3,}(?= )|"[^"]+"(?= ))/.exec(command ?? '') ?? [];
  return name === undefined ? '' : ` (${name})`;
}

/** The commands or replies in a TCP segment, as far as its summary has room for them. */
export function commandsOf(entry: TraceEntry): readonly string[] {
  const summary = packetOf(entry)?.summary;
  return typeof summary === 'string' ? summary.split('; ') : [];
}

/** The kernel answers the segment with an RST, so no process reads it. */
function isReset(arrival: TraceEntry, entries: readonly TraceEntry[]): boolean {
  const connection = connectionOf(arrival);
  const isAnswer = (entry: TraceEntry) => entry.event === arrival.event && connectionOf(entry) === connection;
  return (
    connection !== undefined &&
    entries.some((entry) => entry.what === 'send' && entry.detail.kind === 'rst' && isAnswer(entry))
  );
}

function isOffline({ node, event }: TraceEntry, entries: readonly TraceEntry[]): boolean {
  const earlier = entries.filter((entry) => entry.node === node && entry.event < event);
  const kinds = earlier.map(({ what, detail }) => (what === 'operation' ? detail.kind : what));
  return kinds.findLast((kind) => ['boot', 'connect', 'disconnect'].includes(kind)) === 'disconnect';
}

/** Some servers rewrite their whole file for each new message. */
function firstOfEachProcess(writes: readonly TraceEntry[], entries: readonly TraceEntry[]): readonly TraceEntry[] {
  const boots = entries.filter(({ what }) => what === 'boot');
  const bootOfEach = writes.map((write) =>
    boots.findLast(({ node, event }) => node === write.node && event < write.event),
  );
  return writes.filter((_, nth) => bootOfEach.indexOf(bootOfEach[nth]) === nth);
}

function writeLine(entry: TraceEntry, messageId: MessageId, { nameOf }: TracedFailure): Line {
  return { entry, text: `${nameOf(entry.node)} writes ${messageId} to ${diskArgumentsOf(entry)[0]}` };
}

/** Adds the first sync and the first rename of the written file by the same process. */
function withSync(write: Line, { entries, nameOf }: TracedFailure): readonly Line[] {
  const { node, event } = write.entry;
  const files = [diskArgumentsOf(write.entry)[0]];
  let sync: Line | undefined;
  let rename: Line | undefined;
  for (const entry of entries) {
    if (entry.node !== node || entry.event <= event) continue;
    if (eventKinds[entry.what].endsProcess) break;
    const [file, newName] = diskArgumentsOf(entry);
    if (entry.detail !== undefined || !files.includes(file)) continue;
    // A sync covers only the writes that were complete when it was issued, in the event `cause`.
    if (entry.name === 'sync' && entry.cause >= event) sync ??= { entry, text: `${nameOf(node)} syncs ${file}` };
    if (entry.name === 'rename') {
      rename ??= { entry, text: `${nameOf(node)} renames ${file} to ${newName}` };
      files.push(newName);
    }
  }
  const written = sync === undefined ? [{ ...write, text: `${write.text}, without a sync` }] : [write, sync];
  return rename === undefined ? written : [...written, rename];
}

/** Keeps the first and the last of equal lines. */
export function withoutRepetitions(lines: readonly Line[]): readonly Line[] {
  const byText = new Map<string, Line[]>();
  for (const line of lines) getOrCreate(byText, line.text, () => []).push(line);
  return [...byText].flatMap(([text, equal]) => {
    if (equal.length === 1) return equal;
    return [
      equal[0]!,
      {
        ...equal.at(-1)!,
        text: equal.length === 2 ? `${text} (second time)` : `${text} (${equal.length} times so far)`,
      },
    ];
  });
}

/** The read that shows the violation: one in the violating event, or the final read. */
export function readLines(messageId: MessageId, failure: TracedFailure): readonly Line[] {
  const { finding, nameOf } = failure;
  const pages = violatingPages(failure);
  const last = pages.at(-1);
  if (last === undefined) return [];
  const { entry, isFinal } = last;
  const probes = new Set(
    failure.entries.flatMap(({ what, detail }) =>
      what === 'operation' && detail.kind === 'broadcast' && detail.isProbe ? [detail.message.id] : [],
    ),
  );
  const messageIds = pages
    .flatMap((page) => (page.entry.node === entry.node ? page.messages : []))
    .map((message) => message.id)
    .filter((each) => probes.has(messageId) || !probes.has(each));
  const read = isFinal ? 'the final read' : `a read of ${nameOf(entry.node)}`;
  const count = messageIds.length === 1 ? '1 message' : `${messageIds.length} messages`;
  const copies = messageIds.filter((each) => each === messageId).length;
  const earlier = messageIds.slice(0, messageIds.indexOf(messageId));
  const order = finding.related !== undefined && earlier.includes(finding.related) ? ` after ${finding.related}` : '';
  const content =
    [`and not ${messageId}`, `including ${messageId}${order}`][copies] ?? `including ${copies} copies of ${messageId}`;
  return [{ entry, text: `${read} returns ${count}, ${content}` }];
}

interface Page {
  readonly entry: TraceEntry;
  readonly messages: readonly Message[];
  readonly isFinal: boolean;
}

function violatingPages({ entries, finding }: TracedFailure): readonly Page[] {
  const readIds = new Set(
    entries
      .map(operationOf)
      .flatMap((operation) => (operation?.kind === 'read' && operation.room === finding.room ? operation.read : [])),
  );
  const pages = entries.flatMap((entry) => {
    if (!isObservation(entry, 'readReturned')) return [];
    const [read, , messages] = entry.detail;
    return readIds.has(read) ? [{ entry, messages, isFinal: read >= firstReadNumber }] : [];
  });
  const inViolatingEvent = pages.find(({ entry }) => entry.event === finding.event);
  if (inViolatingEvent?.isFinal === false) return [inViolatingEvent];
  const final = pages.filter(({ isFinal }) => isFinal);
  if (finding.kind === 'lost' || inViolatingEvent !== undefined) return final;
  // The final read is checked once all rooms have been read, which may be in a later event than its last page.
  const isAboutDelivery = entries.some(({ event, name }) => event === finding.event && name === 'delivered');
  const isAboutContent = ['duplicated', 'out-of-order', 'altered'].includes(finding.kind ?? '');
  return isAboutContent && !isAboutDelivery ? final.filter(({ entry }) => entry.node === finding.nodes[0]) : [];
}
