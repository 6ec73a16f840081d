/**
 * Builds the one-sentence explanation (title) of a finding: the first step at which its message differs from one that
 * arrived.
 */
import { printable } from '../../base/escape.ts';
import { isPacketEntry } from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { outputOf, triggerOf } from '../graph/acts.ts';
import type { MessagePath } from '../graph/hop-graph.ts';
import { inputsOf } from '../graph/routes.ts';
import { shorten } from '../trace/transfer-text.ts';
import { missingTitle } from './missing.ts';
import { erasureAt, holdersOf, unsyncedTitle } from './storage.ts';
import type { MessageSubject, Subject } from './subject.ts';
import { clause, readClause, type Title } from './title.ts';
import { alterationTitle, delayTitle, duplicateTitle, lastArrivalOf, orderTitle } from './wrong-output.ts';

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
      return coveredLoss(subject) ?? duplicateTitle(subject);
    case 'out-of-order':
      return other && (coveredLoss(subject) ?? coveredLoss({ ...subject, path: other }) ?? swapOrGap(subject, other));
    case 'altered':
      return alterationTitle(subject);
    case 'late':
      return delayTitle(subject) ?? missingTitle(subject);
    case 'not-durable':
      return unsyncedTitle(subject);
    default:
      return undefined;
  }
}

/**
 * A duplicate or a wrong order may really be a loss that a retry has hidden:
 *
 * 1. The server writes m1 without a sync, and sends it to c2.
 * 2. A power loss destroys m1 before c1 gets an acknowledgement.
 * 3. c1 retries. c2 gets m1 again, and the history has m1 at a later position.
 */
function coveredLoss(subject: MessageSubject): Title | undefined {
  const { graph, path, endIndex } = subject;
  const retry = path.hops.findLast(({ from, readIndex = endIndex }) => from === path.sender && readIndex < endIndex);
  if (retry?.readIndex === undefined) return undefined;
  const before = { ...subject, endIndex: retry.readIndex };
  const [erasure] = holdersOf(before).flatMap((node) => erasureAt(before, node) ?? []);
  const passedOn = path.hops.find(({ to }) => graph.isClient(to) && to !== path.sender);
  if (erasure === undefined || erasure.step === 'erased' || !passedOn || passedOn.index > erasure.index)
    return undefined;
  const again = clause(`${graph.nameOf(path.sender)} sent it again`, retry.index);
  return { ...erasure, hops: [passedOn, retry], clauses: [...erasure.clauses, again] };
}

/**
 * Explains a wrong order. If no node swapped the two messages, the older one may not yet have been sent to the target
 * when the newer one arrived.
 */
function swapOrGap(subject: MessageSubject, other: MessagePath): Title | undefined {
  const swap = orderTitle(subject, other);
  if (swap?.step !== undefined) return swap;
  const arrivalOf = ({ deliveries }: MessagePath) => deliveries.find(({ node }) => node === subject.target)?.index ?? 0;
  const [older, newer] = subject.path.sentIndex < other.sentIndex ? [subject.path, other] : [other, subject.path];
  const isSkipped = arrivalOf(newer) < arrivalOf(older);
  const gap = isSkipped ? missingTitle({ ...subject, path: older, endIndex: arrivalOf(newer) + 1 }) : undefined;
  return gap?.step === 'not-sent' ? { ...gap, hops: [...gap.hops, ...(swap?.hops ?? [])] } : swap;
}

/**
 * The fallback explanation: says from which node the target read the message, or that tutti cannot find the message in
 * the traffic.
 */
function plainTitle(subject: MessageSubject): Title | undefined {
  const { graph, path, target, endIndex } = subject;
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

/**
 * Describes the target's last exit, with the stack frame of the error or else the last line that the process printed.
 */
function exitTitle({ graph, target, endIndex }: Subject): Title | undefined {
  const node = graph.processOf(target);
  const own = graph.indicesOf(node, 0, endIndex);
  const index = own.findLast((each) => graph.at(each).what === 'exit-reason') ?? -1;
  const exit = graph.entries[index];
  if (exit?.what !== 'exit-reason') return undefined;
  const { status = 0 } = exit.origin ?? {};
  const frame = exit.frame === undefined ? '' : `, after an error at ${printable(exit.frame)}`;
  const ending = `${graph.nameOf(node)} ended with ${typeof status === 'number' ? `exit code ${status}` : status}${frame}`;
  const bootIndex = own.findLast((each) => each < index && graph.at(each).what === 'boot') ?? 0;
  const line = exit.frame === undefined ? outputOf(graph, node, bootIndex, index).at(-1) : undefined;
  const output = line ? [clause(`had printed \`${shorten(line.text)}\``, line.index)] : [];
  return { node, hops: [], clauses: [clause(ending, index), ...output] };
}

/** Names the packet that a protocol node was handling when the finding occurred. */
function handlerTitle({ graph, finding, target }: Subject): Title | undefined {
  const index = triggerOf(graph, finding.event) ?? -1;
  const entry = graph.entries[index];
  if (entry?.node !== target || finding.kind === 'stuck' || !isPacketEntry(entry) || isTcpPacket(entry.detail))
    return undefined;
  const text = `${graph.nameOf(target)} was handling \`${entry.detail.kind}\` from ${graph.nameOf(entry.other)}`;
  return { node: target, peer: entry.other, hops: [], clauses: [clause(text, index)] };
}
