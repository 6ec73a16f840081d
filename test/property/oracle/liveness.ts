/**
 * The oracle for **liveness**, as far as histories go: they have no bounds of time, so what is due
 * is due when time has run out after heal.
 */
import type { MessageId, NodeId } from '../../../src/contract/index.ts';
import type { HistoryView } from './history-view.ts';

/** Every violation, in a sentence. */
export function* livenessBreaches(view: HistoryView): Generator<string> {
  const overdue = view.first('overdue');
  // "while nothing fails … no `unknown`"
  for (const { node, messageId, outcome, at } of view.of('outcome')) {
    if (outcome === 'unknown' && isCalm(view, node, messageId, at)) yield `${messageId} is unknown, and nothing failed`;
  }
  const isRunning = (node: number, at: number) => view.incarnation(node, at) === view.incarnation(node, overdue);
  // "after heal every pending one is resolved": the application that asked went with its process
  for (const { node, at, operation } of view.asked('broadcast')) {
    if (!isRunning(node, at) || at > overdue) continue;
    const { id: messageId } = operation.message;
    const outcomes = view
      .of('outcome')
      .filter((each) => each.room === operation.room && each.messageId === messageId && each.at > at);
    if (outcomes.length === 0) yield `${messageId} has no outcome`;
  }
  // "What it declares is due: a join asked for and never reported is a contract violation of answered"
  for (const { node, at, operation } of view.of('asked')) {
    if (!isRunning(node, at) || at > overdue) continue;
    const { kind } = operation;
    if (kind === 'join' || kind === 'leave') {
      const reports = [...view.of('memberJoined'), ...view.of('memberLeft')];
      const isReported = reports.some(({ client, request }) => client === node && request === operation.request);
      if (!isReported) yield `${operation.request} was asked for and never reported`;
    }
  }
}

/** Whether nothing was down, and nothing crashed, from the broadcast on until then. Other clients do not matter. */
function isCalm(view: HistoryView, client: NodeId, messageId: MessageId, by: number): boolean {
  const since = view.asked('broadcast').find(({ operation }) => operation.message.id === messageId)?.at;
  if (since === undefined) return false;
  const matters = (node: NodeId) => node === client || !view.clients.includes(node);
  const crashes = view.of('crashed').filter(({ node, at }) => matters(node) && at < by);
  return crashes.every((crash) =>
    view.of('booted').some(({ node, at }) => node === crash.node && crash.at < at && at < since),
  );
}
