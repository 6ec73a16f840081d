/**
 * Connects Node's native HTTP/2 sessions to simulated sockets. nghttp2 does no I/O, but it needs a native stream, and
 * Node sends its frames from the real event loop.
 */
import { queueTask, requestRealTurns } from '../event-loop.ts';
import { binding, type NodeInternal, replace } from '../system.ts';
import { monotonicUs } from '../time.ts';
import { isWritePending, readResult, StreamHandle, writeRequest } from './stream-handle.ts';

/** One turn of the real event loop sends the frames, and the next one frees the streams that they have closed. */
const turnsToFlush = 2;

export function installHttp2(): void {
  const { Http2Session, Http2Stream } = binding('http2');
  const { consume, ping, settings } = Http2Session.prototype;
  replace(Http2Session.prototype, {
    consume(handle: object) {
      consume.call(this, handle instanceof StreamHandle ? nativeStreamOf(handle) : handle);
    },
    // The default payload is the wall time.
    ping(payload: Uint8Array | undefined, callback: NodeInternal) {
      const time = new Uint8Array(BigUint64Array.of(BigInt(monotonicUs())).buffer);
      return ping.call(this, payload ?? time, withVirtualDuration(callback));
    },
    settings(callback: NodeInternal) {
      return settings.call(this, withVirtualDuration(callback));
    },
  });
  for (const { prototype } of [Http2Session, Http2Stream, binding('js_stream').JSStream]) flushAfterCalls(prototype);
}

function withVirtualDuration(callback: NodeInternal): unknown {
  const startUs = monotonicUs();
  return (isAcknowledged: boolean, _realMs: number, payload: unknown) =>
    callback(isAcknowledged, (monotonicUs() - startUs) / 1_000, payload);
}

function flushAfterCalls(prototype: NodeInternal): void {
  for (const [name, { value, writable }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
    if (typeof value !== 'function' || !writable || name === 'constructor') continue;
    prototype[name] = function (...args: unknown[]) {
      requestRealTurns(turnsToFlush);
      return value.apply(this, args);
    };
  }
}

/** The socket still gets errors, the end of the stream, and all bytes after the end of the session. */
function nativeStreamOf(handle: NodeInternal): object {
  const stream = new (binding('js_stream').JSStream)();
  const passToSocket = handle.onread.bind(handle);
  handle.onread = (buffer?: ArrayBuffer) =>
    buffer === undefined ? passToSocket() : stream.readBuffer(readResult(buffer));
  return Object.assign(stream, {
    onread: passToSocket,
    isClosing: () => false,
    onreadstart: () => handle.readStart(),
    onreadstop: () => handle.readStop(),
    onwrite(request: object, buffers: readonly Buffer[]) {
      const oncomplete = (status: number) => stream.finishWrite(request, status);
      const status = handle.writev(writeRequest(oncomplete), buffers, true);
      if (!isWritePending()) queueTask(() => oncomplete(status));
      return 0;
    },
  });
}
