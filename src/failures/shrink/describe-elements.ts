/** Puts the elements of a run into words. */
import type { Operation } from '../../contract/index.ts';
import { isTcpPacket } from '../../report/timeline/mentions.ts';
import { describeEvent, type NameOf } from '../../run/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { elementOf, operationName, type ScheduleElement } from './elements.ts';
import { traceUntilHeal } from './shrinker.ts';
import type { Candidate, FailingCandidate } from './trials.ts';

/** Describes what an element does in the run. */
export type DescribeElement = (element: ScheduleElement) => string;

/** Without a `trace`, runs the candidate to see the effects of its faults. */
export function describeElements(candidate: Candidate & Pick<FailingCandidate, 'trace'>): DescribeElement {
  const { schedule } = candidate;
  const { execution, entries } = candidate.trace ?? traceUntilHeal(candidate);
  const nodeName = (id: number) => execution.simulator.nodes[id]?.name ?? 'the environment';
  const { workloadStartUs = 0 } = execution.phases;
  const descriptions = new Map<string, string>();
  for (const { fault, atUs, after, until } of execution.nemesis.injectedFaults) {
    const faultEntries = entries.filter(
      ({ event, what, other }) =>
        event > after && event <= until && what !== 'observe' && what !== 'exit-reason' && other === 0,
    );
    const effects = [...new Set(faultEntries.map((entry) => describeEvent(entry, nodeName)))];
    // A burst has no event of its own.
    const description = effects.join(', ') || fault.replace(/^burst-([^/ ]+).*/, 'a burst of messages from $1');
    descriptions.set(fault, `${description} (${formatDuration(atUs)})`);
  }
  const describeOperation = (name: string, client: string, detail: Operation, atUs: number) => {
    const entry = { event: 0, cause: 0, atUs, node: 1, other: 0, what: 'operation', detail } as const;
    descriptions.set(name, `${describeEvent(entry, () => client)} (${formatDuration(atUs)})`);
  };
  for (const timed of schedule.operations ?? [])
    describeOperation(operationName(timed), timed.node, timed.operation, workloadStartUs + timed.atUs);
  for (const [name, { node, operation, atUs }] of execution.requests.ofBursts)
    describeOperation(name, nodeName(node), operation, atUs);
  const segments = candidate.prepared.scenario.programs && segmentsById(entries, nodeName);
  // Several overrides may belong to one element, such as a duplicated packet.
  for (const { decision, value } of schedule.overrides) {
    const element = elementOf(decision);
    if (element !== undefined && !descriptions.has(element.name))
      descriptions.set(
        element.name,
        (segments && describeOfProgram(decision, value, segments)) ?? describeDecision(decision, value),
      );
  }
  return ({ name }) => descriptions.get(name) ?? name;
}

/** The TCP segments that were sent, by the prefix of their decisions' ids: `send c1>server data 2.1 #9`. */
function segmentsById(entries: readonly TraceEntry[], nodeName: NameOf): ReadonlyMap<string, string> {
  const counts = new Map<string, number>();
  const segments = new Map<string, string>();
  for (const { what, node, other, detail } of entries) {
    if (what !== 'send' || !isTcpPacket(detail)) continue;
    const { kind, connection, summary } = detail;
    const stream = `send ${nodeName(node)}>${nodeName(other)} ${kind} ${connection}`;
    const nth = (counts.get(stream) ?? 0) + 1;
    counts.set(stream, nth);
    segments.set(`${stream} #${nth}`, `the packet "${summary}" from ${nodeName(node)} to ${nodeName(other)}`);
  }
  return segments;
}

/** Undefined if the decision has the same meaning as for a protocol. */
function describeOfProgram(
  decision: string,
  value: number | string,
  segments: ReadonlyMap<string, string>,
): string | undefined {
  const [, packetId = '', decisionKind = ''] = /^(send .+ #\d+) ([^#]+)$/.exec(decision) ?? [];
  const segment = segments.get(packetId);
  if (segment !== undefined) return describePacketDecision(segment, decisionKind, value);
  const [, node, name] = /^(?:kernel|random) (\S+)\/\d+ (\S+) /.exec(decision) ?? [];
  switch (name) {
    case undefined:
      return undefined;
    case 'join':
      return `TCP on ${node} puts consecutive writes into one packet`;
    case 'split':
      return `a read on ${node} returns only a part of the bytes that have arrived`;
    case 'program':
      return `the random numbers of ${node} are as in this run`;
    case 'threads':
      return `the threads of ${node} take turns as in this run`;
    default:
      return `a task in the thread pool of ${node} (${name}) takes as long as in this run`;
  }
}

/**
 * Describes a decision from its id, such as `send s1>s3 append #1 loss`. The last words are its `decisionKind`. A
 * pattern (an id with `*`) describes all decisions that it matches.
 */
function describeDecision(decision: string, value: number | string): string {
  const packet = /^send (\S+)>(\S+) (.+) (?:#(\d+)|\*) ([^#*]+)$/.exec(decision);
  if (packet !== null) {
    const [, from, to, what, nth, decisionKind = ''] = packet;
    const which = nth === undefined || nth === '1' ? '' : ` (the ${ordinal(Number(nth))})`;
    return describePacketDecision(
      `${nth === undefined ? 'every ' : ''}${what} from ${from} to ${to}${which}`,
      decisionKind,
      value,
    );
  }
  const disk = /^(\w+) (\S+) (.+) #(\d+|\*) ([^#]+)$/.exec(decision);
  if (disk !== null) {
    const [, operation, node, file, nth, decisionKind = ''] = disk;
    const which =
      nth === '*'
        ? `every ${operation} of ${file} by ${node}`
        : `${node}'s ${operation} of ${file}, its ${ordinal(Number(nth))},`;
    return describeDiskDecision(which, decisionKind, value);
  }
  const random = /^random (\S+)\/(\d+) (.+) #(\d+|\*)$/.exec(decision);
  if (random !== null) {
    const [, node, , name, nth] = random;
    const which = nth === '*' ? `whenever it draws "${name}"` : `as its ${ordinal(Number(nth))} "${name}"`;
    return `${node} draws ${(Number(value) / 4294967296).toFixed(3)} ${which}`;
  }
  // The messages that a burst does send are described like operations.
  const [, client, nth] = /^fault .* (\S+) sends (\d+)$/.exec(decision) ?? [];
  if (client !== undefined) return `message ${nth} of a burst from ${client}, which is never sent`;
  const clock = /^clock (\S+) (\w+)$/.exec(decision);
  if (clock !== null) {
    const [, node, decisionKind] = clock;
    return decisionKind === 'drift'
      ? `${node}'s clock drifts by ${value}ppm`
      : `${node}'s wall clock is off by ${value}us`;
  }
  return `${decision} = ${value}`;
}

function describePacketDecision(packet: string, decisionKind: string, value: number | string): string {
  switch (decisionKind) {
    case 'loss':
    case 'grey loss':
      return `the network loses ${packet}`;
    case 'latency':
      return `${packet} takes ${formatDuration(Number(value))}`;
    case 'reorder':
      return `${packet} is held back for ${formatDuration(Number(value))}`;
    case 'order':
      return `${packet} comes after other events of its microsecond`;
    case 'straggle':
      return `a copy of ${packet} comes ${formatDuration(Number(value))} late`;
    case 'corrupt':
    case 'copy 2 corrupt':
      return `bits of ${packet} flip on the way`;
    case 'grey delay':
      return `a grey link delays ${packet} by ${formatDuration(Number(value))}`;
    default:
      return `the network duplicates ${packet}`;
  }
}

function describeDiskDecision(operation: string, decisionKind: string, value: number | string): string {
  switch (decisionKind) {
    case 'latency':
      return `${operation} takes ${formatDuration(Number(value))}`;
    case 'failure':
      return `${operation} fails`;
    case 'lie':
      return `${operation} writes nothing but reports success`;
    case 'misdirected':
      return `${operation} writes to the wrong place of the file`;
    case 'landed': // Whether the operation reached the disk.
      return `${operation} was in progress at a crash and never takes effect`;
    default:
      if (decisionKind.endsWith('torn'))
        return `${operation} is torn by the power loss: ${decisionKind.replace(' torn', '')}`;
      return `${operation} is undone by the power loss: ${decisionKind.replace(/ ?kept$/, '').replace(' *', 's, all') || 'all of it'}`;
  }
}

function ordinal(nth: number): string {
  const [tens, ones] = [nth % 100, nth % 10];
  if (tens >= 11 && tens <= 13) return `${nth}th`;
  return `${nth}${['th', 'st', 'nd', 'rd'][ones] ?? 'th'}`;
}
