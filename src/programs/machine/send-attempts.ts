/**
 * Decides which failed sends of one user are refusals, for every client library. A send that fails within a second of
 * its call is a refusal, not counting the time of its bytes on the link. Only the simulator knows that time.
 */

import { messageIdOf } from '../../contract/bytes/index.ts';
import type { MessageId, Observer, Operation } from '../../contract/index.ts';
import type { LinkMeter, Upload } from './network/index.ts';
import type { RequestQueue } from './request-queue.ts';
import type { SendReport } from './user-messages.ts';

const refusalUs = 1_000_000;

type Broadcast = Extract<Operation, { kind: 'broadcast' }>;

/** The latest attempt to send a message. The history already has the result of one that has `ended`. */
type Attempt = { readonly state: 'open'; readonly upload: Upload } | { readonly state: 'refused' | 'late' | 'ended' };

export class SendAttempts {
  readonly #meter: LinkMeter;
  readonly #requests: RequestQueue;
  readonly #observe: Observer;
  /** The messages that are neither acknowledged nor rejected. */
  readonly #sends = new Map<MessageId, { readonly broadcast: Broadcast; attempt: Attempt }>();
  #hasRefusableMessage = false;

  constructor(meter: LinkMeter, requests: RequestQueue, observe: Observer) {
    this.#meter = meter;
    this.#requests = requests;
    this.#observe = observe;
  }

  /** The request counts as the call, unless the client reports `sending`. */
  requested(broadcast: Broadcast): void {
    this.#hasRefusableMessage ||= broadcast.isOversized === true || broadcast.isUnderLoad === true;
    this.#sends.set(broadcast.message.id, { broadcast, attempt: this.#open(broadcast) });
  }

  /** Call this before the checker learns of an outcome, because the event `refused` precedes that. */
  report({ type, text }: SendReport): void {
    const id = messageIdOf(Buffer.from(text));
    const send = this.#sends.get(id);
    if (send === undefined) return;
    const { broadcast, attempt } = send;
    if (type === 'acknowledged' || type === 'rejected') this.#sends.delete(id);
    else if (type === 'sending') send.attempt = this.#open(broadcast);
    else if (type === 'send-failed' || type === 'send-abandoned') send.attempt = this.#failed(attempt, type);
    else {
      const state = type === 'refused' ? 'refused' : this.#failed(attempt, 'send-failed').state;
      send.attempt = { state: 'ended' };
      if (state === 'refused') this.#observe.refused(broadcast.room, id);
      if (state === 'late' && type === 'retry' && broadcast.isOversized) this.#requestAgain(broadcast);
    }
  }

  #open({ message }: Broadcast): Attempt {
    return { state: 'open', upload: this.#meter.startUpload(message.bytes.length) };
  }

  /** The first failure counts: a closed connection is an answer, even if the client waits on until its timeout. */
  #failed(attempt: Attempt, type: 'send-failed' | 'send-abandoned'): Attempt {
    if (attempt.state !== 'open') return attempt;
    const { linkUs, serviceUs } = this.#meter.timesOf(attempt.upload);
    // A timeout is no answer, unless tutti's load or size has made the link use up most of the client's time.
    const isAnswer = type === 'send-failed' || (this.#hasRefusableMessage && linkUs > serviceUs);
    return { state: isAnswer && serviceUs <= refusalUs ? 'refused' : 'late' };
  }

  /** A client leaves the retry of an oversized message to tutti, because a refused one is not retried. */
  #requestAgain({ room, message }: Broadcast): void {
    const text = Buffer.from(message.bytes).toString();
    this.#requests.add({ kind: 'broadcast', room, text, isOversized: true, isRetry: true });
  }
}
