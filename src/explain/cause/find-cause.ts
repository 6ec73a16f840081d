/** Chooses the rule that finds the cause of a finding. */

import { printable } from '../../base/escape.ts';
import { outputOf, quoteOf } from '../graph/acts.ts';
import type { MessageSubject, Subject } from '../subject.ts';
import { truncateText } from '../trace/describe.ts';
import { alterationCause } from './alteration.ts';
import type { Cause } from './cause.ts';
import { duplicateCause } from './duplicate.ts';
import { forkCause } from './fork.ts';
import { undurableCause } from './holders.ts';
import { delayCause, missingCause } from './missing.ts';
import { orderCause } from './order.ts';

/** A cause replaces the finding's description in a report. So there is none if the trace adds nothing to that. */
export function causeOf(subject: Subject): Cause | undefined {
  const { path, finding } = subject;
  if (finding.check === 'crash-loop' || path === undefined) return forkCause(subject) ?? exitCause(subject);
  return forkCause(subject) ?? causeOfMessage({ ...subject, path }) ?? invisibleCause({ ...subject, path });
}

function causeOfMessage(subject: MessageSubject): Cause | undefined {
  const { graph, finding, isMissing } = subject;
  // A deletion has no bytes of its own that tutti could follow.
  if (['deletion-missed', 'deletion-lost', 'stale'].includes(finding.check)) return undefined;
  if (finding.kind === 'late') return delayCause(subject) ?? missingCause(subject);
  if (isMissing) return missingCause(subject);
  const other = graph.paths.get(finding.related ?? '');
  switch (finding.kind) {
    case 'duplicated':
      return duplicateCause(subject);
    case 'out-of-order':
      return other && orderCause(subject, other);
    case 'altered':
      return alterationCause(subject);
    case 'not-durable':
      return undurableCause(subject);
    default:
      return undefined;
  }
}

function invisibleCause({ graph, finding, path, target }: MessageSubject): Cause | undefined {
  const hasSockets = graph.transfers.some(({ connection }) => connection !== undefined);
  if (path.hops.length > 0 || !hasSockets) return undefined;
  const isEncrypted = graph.transfers.some(({ isUnreadable }) => isUnreadable);
  const reason = isEncrypted ? 'some traffic is encrypted or otherwise unreadable' : 'no readable traffic has its id';
  const text = `${finding.description}. tutti cannot follow ${path.id}: ${reason}`;
  return { node: target, hops: [], text, shows: [path.sentIndex] };
}

/** Describes the target's last exit, with the stack frame of the error or else the process's last line of output. */
function exitCause({ graph, finding, target, endIndex }: Subject): Cause | undefined {
  const node = graph.processOf(target);
  const index = graph.indicesOf(node, 0, endIndex).findLast((each) => graph.at(each).what === 'exit-reason') ?? -1;
  const exit = graph.entries[index];
  const isRunningAgain = graph.bootIndexOf(node, endIndex) > index && finding.check !== 'crash-loop';
  if (exit?.what !== 'exit-reason' || (isRunningAgain && exit.event !== finding.event)) return undefined;
  const [error = ''] = exit.detail.trim().split('\n', 1);
  const verb = finding.check === 'crash-loop' ? 'keeps exiting, last' : 'exited';
  const ending = `${graph.nameOf(node)} ${verb} with ${truncateText(printable(error), 200)}`;
  const cause = { node, hops: [], text: ending, shows: [index] };
  if (exit.frame !== undefined) return { ...cause, text: `${ending}, at ${printable(exit.frame)}` };
  const line = outputOf(graph, node, graph.bootIndexOf(node, index), index).at(-1);
  if (line === undefined || ending.includes(line.text)) return cause;
  return { ...cause, text: `${ending}, after printing \`${quoteOf(line)}\``, shows: [index, line.index] };
}
