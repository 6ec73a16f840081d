/**
 * `chaos` tries sizes that the scenario does not state. A service may turn down a large message by closing the
 * connection or in silence, and its client may then retry for ever. That is a limit to warn of, and no finding.
 */
import type { Checker } from '../../checker/index.ts';
import type { MessageId } from '../../contract/index.ts';
import type { Requests } from '../workload/requests.ts';

export interface UnansweredMessage {
  readonly id: MessageId;
  readonly sizeBytes: number;
}

/** The first message that is neither confirmed, refused nor delivered, if its body is larger than `maxOwedBytes`. */
export function findOversized(
  { requests, checker }: { readonly requests: Requests; readonly checker: Checker },
  maxOwedBytes: number | undefined,
): UnansweredMessage | undefined {
  if (maxOwedBytes === undefined) return undefined;
  for (const { operation } of requests.performed) {
    if (operation.kind !== 'broadcast') continue;
    const { id, bytes } = operation.message;
    const sizeBytes = bytes.length - id.length - 1;
    const record = checker.messages.messages.get(id);
    const isAnswered = record?.outcome === 'refused' || Number.isFinite(record?.committedSeq);
    if (!isAnswered && sizeBytes > maxOwedBytes) return { id, sizeBytes };
  }
  return undefined;
}
