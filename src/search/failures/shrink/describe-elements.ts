/** Describes the faults, operations and random decisions of a run in words, for reports. */

import { describeEvent, describeTwoWayFault } from '../../../explain/trace/describe.ts';
import { maskedEntries } from '../../../explain/trace/masked-trace.ts';
import { summaryOf } from '../../../explain/trace/traffic/summary.ts';
import type { NameOf } from '../../../run/index.ts';
import { nodeNamerOf } from '../../../run/index.ts';
import { formatDuration, nameOfFault } from '../../../scenario/index.ts';
import type { TraceEntry } from '../../../simulator/index.ts';
import { isTcpPacket } from '../../../simulator/network/tcp-packet.ts';
import {
  type Decision,
  type DiskDecision,
  faultName,
  idOf,
  type PacketDecision,
  type ProcessDecision,
  packetName,
} from '../../../simulator/random/index.ts';
import type { RecordedRun } from './candidate-runner.ts';
import { chosenLengthUs, isOfAdversary, recordedFaultsOf, recordedOperationsOf } from './edit.ts';
import { type CaseElement, elementOf, operationName } from './elements.ts';

/** Returns a function that says what an element does in this run. */
export function describeElements(run: RecordedRun): (element: CaseElement) => string {
  const { case: recorded, details, trace } = run;
  const ofAdversary = recordedFaultsOf(recorded).filter(isOfAdversary);
  const lengthsUs = new Map(ofAdversary.map((fault) => [nameOfFault(fault), chosenLengthUs(fault)]));
  const entries = maskedEntries(trace.entries, trace.secrets);
  const nodeName = nodeNamerOf(details);
  const { workloadStartUs = 0 } = details.times;
  const descriptions = new Map<string, string>();
  for (const { fault, atUs, after, until } of details.injectedFaults) {
    const faultEntries = entries.filter(
      ({ event, what, other }) =>
        event > after &&
        event <= until &&
        !['observe', 'output', 'exit-reason', 'child-crash', 'data-loss', 'preemption'].includes(what) &&
        other === 0,
    );
    const name = faultName(fault);
    const lengthUs = lengthsUs.get(name);
    const times = lengthUs === undefined ? [atUs] : [atUs, atUs + lengthUs];
    const effects = describeEffects(faultEntries, nodeName) || name;
    descriptions.set(name, `${effects} (${times.map((us) => formatDuration(us)).join(' to ')})`);
  }
  for (const timed of recordedOperationsOf(recorded)) {
    const atUs = workloadStartUs + timed.atUs;
    const entry = { event: 0, cause: 0, atUs, node: 1, other: 0, what: 'operation', detail: timed.operation } as const;
    descriptions.set(operationName(timed), `${describeEvent(entry, () => timed.node)} (${formatDuration(atUs)})`);
  }
  const segments = segmentsById(entries, nodeName);
  // Several pins may belong to one element, such as a duplicated packet.
  for (const { decision, value } of recorded.pins) {
    const element = elementOf(decision);
    if (!descriptions.has(element.name)) descriptions.set(element.name, describeDecision(decision, value, segments));
  }
  return ({ name }) => descriptions.get(name) ?? name;
}

function describeEffects(entries: readonly TraceEntry[], nodeName: NameOf): string {
  const effects = new Set(entries.map((entry) => describeEvent(entry, nodeName)));
  return describeTwoWayFault(entries, nodeName) ?? [...effects].join(', ');
}

/** The TCP segments that were sent, by `packetName`: `send c1>server data 2.1 #9`. */
function segmentsById(entries: readonly TraceEntry[], nodeName: NameOf): ReadonlyMap<string, string> {
  const counts = new Map<string, number>();
  const segments = new Map<string, string>();
  for (const { what, node, other, detail } of entries) {
    if (what !== 'send' || !isTcpPacket(detail)) continue;
    const { kind, connection } = detail;
    const packet = { from: nodeName(node), to: nodeName(other), kind, key: connection };
    const stream = `${node} ${other} ${kind} ${connection}`;
    const nth = (counts.get(stream) ?? 0) + 1;
    counts.set(stream, nth);
    segments.set(
      packetName({ ...packet, nth }),
      `the packet "${summaryOf(detail)}" from ${packet.from} to ${packet.to}`,
    );
  }
  return segments;
}

/** For a wildcard pattern, the description covers all decisions that it matches. */
export function describeDecision(
  decision: Decision,
  value: number | string,
  segments?: ReadonlyMap<string, string>,
): string {
  switch (decision.about) {
    case 'packet': {
      const { from, to, kind, key, nth, what } = decision;
      const packet = `${key === undefined ? kind : `${kind} ${key}`} from ${from} to ${to}`;
      if (nth === '*') return describePacketDecision(`every ${packet}`, what, value);
      const numbered = nth === 1 ? packet : `${packet} (the ${ordinal(nth)})`;
      return describePacketDecision(segments?.get(packetName(decision)) ?? numbered, what, value);
    }
    case 'disk':
      return describeDiskDecision(decision, value);
    case 'kernel':
    case 'random':
      return describeDraw(decision, value);
    case 'preemption':
      return `thread ${decision.name} of ${decision.node} is preempted between two system calls`;
    case 'in-flight':
      return `${decision.nth === '*' ? 'every ' : ''}${decision.name} is lost, because its sender ${decision.node} crashes`;
    case 'timer':
      return `the timer ${decision.name} of ${decision.node} fires after other events in the same microsecond`;
    case 'detection':
      return `${decision.node} learns of the crash of ${decision.crashed} after ${formatDuration(Number(value))}`;
    case 'clock':
      return decision.what === 'drift'
        ? `${decision.node}'s clock drifts by ${value}ppm`
        : `${decision.node}'s wall clock is off by ${value}us`;
    default:
      return `${idOf(decision)} = ${value}`;
  }
}

function describeDraw({ node, name, nth }: ProcessDecision, value: number | string): string {
  switch (name) {
    case 'join':
      return `TCP on ${node} puts consecutive writes into one packet`;
    case 'split':
      return `a read on ${node} returns only some of the bytes that have arrived`;
    case 'program':
      return `${node} gets the same random numbers as in this run`;
    case 'threads':
      return `the threads of ${node} are scheduled in the same order as in this run`;
    default: {
      const which = nth === '*' ? `whenever it draws "${name}"` : `as its ${ordinal(nth)} "${name}"`;
      return `${node} draws ${(Number(value) / 4294967296).toFixed(3)} ${which}`;
    }
  }
}

function describePacketDecision(packet: string, what: PacketDecision['what'], value: number | string): string {
  switch (what) {
    case 'loss':
    case 'grey loss':
      return `the network loses ${packet}`;
    case 'latency':
      return `${packet} takes ${formatDuration(Number(value))}`;
    case 'reorder':
      return `${packet} is held back for ${formatDuration(Number(value))}`;
    case 'order':
      return `${packet} comes after other events in the same microsecond`;
    case 'straggle':
      return `a duplicate of ${packet} comes ${formatDuration(Number(value))} late`;
    case 'corrupt':
    case 'copy 2 corrupt':
      return `bits of ${packet} flip on the way`;
    case 'grey delay':
      return `a grey link delays ${packet} by ${formatDuration(Number(value))}`;
    default:
      return `the network duplicates ${packet}`;
  }
}

function describeDiskDecision(decision: DiskDecision, value: number | string): string {
  const { operation: kind, node, file, nth, sector, what } = decision;
  const operation =
    nth === '*' ? `every ${kind} of ${file} by ${node}` : `${node}'s ${kind} of ${file}, its ${ordinal(nth)},`;
  const part = sector === undefined ? 'all of it' : sector === '*' ? 'all sectors' : `sector ${sector}`;
  switch (what) {
    case 'latency':
      return `${operation} takes ${formatDuration(Number(value))}`;
    case 'order':
      return `${operation} completes after other events in the same microsecond`;
    case 'failure':
      return `${operation} fails`;
    case 'lie':
      return `${operation} writes nothing but reports success`;
    case 'landed': // Whether the operation reached the disk.
      return `${operation} was in progress at a crash and never takes effect`;
    case 'torn':
      return `${operation} is torn by the power loss: ${part}`;
    case 'kept':
      return `${operation} is undone by the power loss: ${part}`;
    case 'name kept':
      return `${operation} is undone by the power loss, because its directory entry was not synced`;
  }
}

function ordinal(nth: number): string {
  const tens = nth % 100;
  const ones = nth % 10;
  if (tens >= 11 && tens <= 13) return `${nth}th`;
  return `${nth}${['th', 'st', 'nd', 'rd'][ones] ?? 'th'}`;
}
