/**
 * Lets the parser of an HTTP server read from a simulated handle, bypassing the socket's stream (`Parser::Consume` in
 * src/node_http_parser.cc). Node's fallback on `data` events has another order of callbacks.
 */
import { runTask } from '../event-loop.ts';
import { binding, type NodeInternal, replace } from '../system.ts';
import { readResult } from './stream-handle.ts';

const releases = new WeakMap<object, () => void>();
let currentBytes: Uint8Array = new Uint8Array(0);

export function installHttpParser(): void {
  replace(binding('http_parser').HTTPParser.prototype, {
    consume(this: object, handle: NodeInternal) {
      releases.set(this, consume(this, handle));
    },
    unconsume(this: object) {
      releases.get(this)?.();
      releases.delete(this);
    },
    getCurrentBuffer: () => Buffer.from(currentBytes),
  });
}

/** Returns a function that gives the handle back to its socket. */
function consume(parser: NodeInternal, handle: NodeInternal): () => void {
  const { kOnBody, kOnExecute } = binding('http_parser').HTTPParser;
  const { onread } = handle;
  const onBody = parser[kOnBody];
  // Ticks and microtasks run after each part of a body, and not after the parser's other callbacks.
  parser[kOnBody] = (bytes: Buffer) => runTask(() => onBody.call(parser, bytes));
  handle.onread = (buffer?: ArrayBuffer) => {
    const result = readResult(buffer);
    if (typeof result === 'number') return onread.call(handle);
    currentBytes = result;
    const parsed = parser.execute(result);
    parser[kOnExecute]?.(parsed);
  };
  return () => {
    handle.onread = onread;
    parser[kOnBody] = onBody;
  };
}
