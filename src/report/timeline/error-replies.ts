/**
 * The errors with which servers answer the requests that carry a message. A reply is found by its place: it has the
 * next bytes on the request's TCP connection. With pipelining, it may belong to an earlier request.
 */

import { entriesAbout, isSegment } from '../../run/mentions.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { connectionOf } from './connections.ts';
import { commandsOf, withoutRepetitions } from './message-lines.ts';
import { type ErrorReplies, isMessageMissing, type TracedFailure } from './types.ts';

/** The start of an error in the summary of a segment. */
const errorPrefix = /^(?:Error |-?ERR |HTTP (?=[45]\d\d))/;

export function errorRepliesOf(failure: TracedFailure): ErrorReplies {
  const { entries, finding, nameOf, isClient } = failure;
  const about = finding.messageId === undefined ? [] : entriesAbout(entries, finding.messageId);
  const requests = about.filter(({ what, node, detail }) => what === 'receive' && !isClient(node) && isSegment(detail));
  const replies = new Set(requests.flatMap((request) => replyTo(request, entries) ?? []));
  const errors = entries.flatMap((entry) => {
    const error = replies.has(entry) ? commandsOf(entry).find((command) => errorPrefix.test(command)) : undefined;
    return error === undefined ? [] : { entry, error };
  });
  const to = errors.at(-1)?.entry.event;
  const isRejected = isMessageMissing(failure) && to !== undefined && requests.at(-1)!.event <= to;
  return {
    lines: withoutRepetitions(
      errors.map(({ entry, error }) => ({
        entry,
        text: `${nameOf(entry.node)} answers ${nameOf(entry.other)}: ${error}`,
      })),
    ),
    reasons: errors.map(({ error }) => error.replace(errorPrefix, '')),
    rejection: isRejected ? { from: requests[0]!.event, to } : undefined,
  };
}

function replyTo(request: TraceEntry, entries: readonly TraceEntry[]): TraceEntry | undefined {
  return entries.find(
    (entry) =>
      entry.event >= request.event &&
      entry.what === 'send' &&
      entry.node === request.node &&
      isSegment(entry.detail) &&
      entry.detail.bytes.length > 0 &&
      connectionOf(entry) === connectionOf(request),
  );
}
