/**
 * Builds the one-sentence explanation (title) of a finding: the first step at which its message differs from one that
 * arrived.
 */

import { printable } from '../../base/escape.ts';
import { isPacketEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { outputOf, quoteOf, triggerOf } from '../graph/acts.ts';
import { inputsOf } from '../graph/routes.ts';
import { missingTitle } from './missing.ts';
import { orderTitle } from './order.ts';
import { unsyncedTitle } from './storage.ts';
import type { MessageSubject, Subject } from './subject.ts';
import { isStall } from './subject.ts';
import { clause, readClause, type Title } from './title.ts';
import { alterationTitle, delayTitle, duplicateTitle, lastArrivalOf } from './wrong-output.ts';

/**
 * Returns the one-sentence explanation of a finding. It has no clauses if the trace reveals nothing beyond the
 * finding's own description.
 */
export function titleOf(subject: Subject): Title {
  const { path, target } = subject;
  const ofMessage = path && (titleOfKind({ ...subject, path }) ?? plainTitle({ ...subject, path }));
  return ofMessage ?? exitTitle(subject) ?? handlerTitle(subject) ?? { node: target, hops: [], clauses: [] };
}

function titleOfKind(subject: MessageSubject): Title | undefined {
  const { graph, finding, isMissing } = subject;
  const other = graph.paths.get(finding.related ?? '');
  if (finding.check === 'deletion-missed' || finding.check === 'deletion-lost') return undefined;
  if (finding.check === 'stale') return handlerTitle(subject);
  if (isMissing) return missingTitle(subject);
  switch (finding.kind) {
    case 'duplicated':
      return duplicateTitle(subject);
    case 'out-of-order':
      return other && orderTitle(subject, other);
    case 'altered':
      return alterationTitle(subject);
    case 'late':
      return delayTitle(subject) ?? missingTitle(subject);
    case 'not-durable':
      return subject.path.hops.length === 0 ? missingTitle(subject) : unsyncedTitle(subject);
    default:
      return undefined;
  }
}

/**
 * The fallback explanation: says from which node the target read the message, or that tutti cannot find the message in
 * the traffic.
 */
function plainTitle(subject: MessageSubject): Title | undefined {
  const { graph, path, target, endIndex } = subject;
  const handling = graph.peers.includes(target) ? handlerTitle(subject) : undefined;
  if (handling !== undefined) return handling;
  const input = lastArrivalOf(subject)?.input ?? inputsOf(graph, path, target, endIndex).at(-1);
  if (input !== undefined)
    return { node: target, peer: input.from, hops: [input], clauses: [readClause(graph, path.id, input)] };
  if (path.hops.length > 0 && !graph.isClient(target)) return undefined;
  const isEncrypted = graph.transfers.some(({ isUnreadable }) => isUnreadable);
  const place = path.hops.length > 0 ? ` to ${graph.nameOf(target)}` : '';
  const reason = isEncrypted
    ? 'some traffic is encrypted or otherwise unreadable'
    : `no readable traffic${place} has its id`;
  const clauses = [clause(`tutti cannot follow ${path.id}: ${reason}`, path.sentIndex)];
  return { node: target, hops: path.hops.slice(0, 1), clauses };
}

/** Describes the target's last exit, with the stack frame of the error or else the process's last line of output. */
function exitTitle({ graph, target, endIndex }: Subject): Title | undefined {
  const node = graph.processOf(target);
  const own = graph.indicesOf(node, 0, endIndex);
  const index = own.findLast((each) => graph.at(each).what === 'exit-reason') ?? -1;
  const exit = graph.entries[index];
  if (exit?.what !== 'exit-reason') return undefined;
  const { status = 0 } = exit.origin ?? {};
  const frame = exit.frame === undefined ? '' : `, after an error at ${printable(exit.frame)}`;
  const ending = `${graph.nameOf(node)} ended with ${typeof status === 'number' ? `exit code ${status}` : status}${frame}`;
  const lines = exit.frame === undefined ? outputOf(graph, node, graph.bootIndexOf(node, index), index) : [];
  const line = lines.findLast(({ text, namesError }) => namesError && exit.detail.includes(text)) ?? lines.at(-1);
  const output = line ? [clause(`had printed \`${quoteOf(line)}\``, line.index)] : [];
  return { node, hops: [], clauses: [clause(ending, index), ...output] };
}

/** Names the packet that a protocol node was handling when the finding occurred. */
function handlerTitle({ graph, finding, target }: Subject): Title | undefined {
  const index = triggerOf(graph, finding.event) ?? -1;
  const entry = graph.entries[index];
  if (entry?.node !== target || isStall(finding) || !isPacketEntry(entry) || isTcpPacket(entry.detail))
    return undefined;
  const text = `${graph.nameOf(target)} was handling \`${entry.detail.kind}\` from ${graph.nameOf(entry.other)}`;
  return { node: target, peer: entry.other, hops: [], clauses: [clause(text, index)] };
}
