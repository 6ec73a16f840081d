/** Node's `StreamBase` (src/stream_base.cc): the calls with which `net` reads from a handle and writes to it. */
import { AsyncResource } from 'node:async_hooks';
import type { FailedCall } from '../../../machine/failure.ts';
import { runCatching } from '../event-loop.ts';
import { binding } from '../system.ts';

export interface StreamRequest {
  oncomplete(status: number, ...more: unknown[]): void;
}

const {
  streamBaseState,
  kReadBytesOrError,
  kArrayBufferOffset,
  kBytesWritten,
  kLastWriteWasAsync,
  kLastWriteErr,
  WriteWrap,
} = binding('stream_wrap');

/** libuv's negative number for an error. */
export function uvError(name: string): number {
  return binding('uv')[`UV_${name}`];
}

export function statusCodeOf(failure: FailedCall | undefined): number {
  return failure === undefined ? 0 : uvError(failure.errno);
}

/** Within `onread`: the bytes, or an error. */
export function readResult(buffer: ArrayBuffer | undefined): Buffer | number {
  const count = streamBaseState[kReadBytesOrError];
  return buffer === undefined ? count : Buffer.from(buffer, streamBaseState[kArrayBufferOffset], count);
}

/** Creates a write request, which native streams also accept. */
export function writeRequest(oncomplete: StreamRequest['oncomplete'] = () => undefined): StreamRequest {
  return Object.assign(new WriteWrap(), { oncomplete, writeStatus: null });
}

/** After a write: whether its request completes later. */
export function isWritePending(): boolean {
  return streamBaseState[kLastWriteWasAsync] === 1;
}

export abstract class StreamHandle {
  readonly isStreamBase = true;
  bytesRead = 0;
  bytesWritten = 0;
  onread: ((buffer?: ArrayBufferLike) => Uint8Array | undefined) | undefined;
  protected userBuffer: Uint8Array | undefined;
  readonly #type: string;
  #resource: AsyncResource;

  constructor(type: string) {
    this.#type = type;
    this.#resource = new AsyncResource(type, { requireManualDestroy: true });
  }

  /** Returns a status, or completes the request later. */
  protected abstract write(request: StreamRequest, bytes: Uint8Array): number | 'pending';

  /** `net` gives no request, and expects a new one as the result if the write is pending. */
  writeBuffer(given: StreamRequest | null, bytes: Uint8Array): number | StreamRequest {
    if (!ArrayBuffer.isView(bytes)) {
      throw Object.assign(new TypeError('Second argument must be a buffer'), { code: 'ERR_INVALID_ARG_TYPE' });
    }
    this.bytesWritten += bytes.length;
    const request = given ?? writeRequest();
    const result = this.write(request, bytes);
    streamBaseState[kBytesWritten] = bytes.length;
    streamBaseState[kLastWriteWasAsync] = result === 'pending' ? 1 : 0;
    if (result !== 'pending') return result;
    if (given !== null) return 0;
    streamBaseState[kLastWriteErr] = 0;
    return request;
  }

  /** Unless all chunks are buffers, each is followed by its encoding. */
  writev(
    request: StreamRequest | null,
    chunks: readonly (string | Uint8Array)[],
    areBuffers: boolean,
  ): number | StreamRequest {
    const buffers = chunks.flatMap((chunk, index) => {
      if (!areBuffers && index % 2 === 1) return [];
      return [typeof chunk === 'string' ? Buffer.from(chunk, chunks[index + 1] as BufferEncoding) : chunk];
    });
    return this.writeBuffer(request, Buffer.concat(buffers));
  }

  writeUtf8String(request: StreamRequest | null, text: string): number | StreamRequest {
    return this.writeBuffer(request, Buffer.from(text));
  }

  writeLatin1String(request: StreamRequest | null, text: string): number | StreamRequest {
    return this.writeBuffer(request, Buffer.from(text, 'latin1'));
  }

  writeAsciiString(request: StreamRequest | null, text: string): number | StreamRequest {
    return this.writeLatin1String(request, text);
  }

  writeUcs2String(request: StreamRequest | null, text: string): number | StreamRequest {
    return this.writeBuffer(request, Buffer.from(text, 'ucs2'));
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.userBuffer = buffer;
  }

  getAsyncId(): number {
    return this.#resource.asyncId();
  }

  getProviderType(): number {
    return binding('async_wrap').Providers[this.#type];
  }

  /** An HTTP agent gives a reused socket the context of its new request. */
  asyncReset(): void {
    this.destroyContext();
    this.#resource = new AsyncResource(this.#type, { requireManualDestroy: true });
  }

  protected destroyContext(): void {
    this.#resource.emitDestroy();
  }

  protected inAsyncContext(callback: () => void): void {
    this.#resource.runInAsyncScope(runCatching, undefined, callback);
  }

  protected emitBytes(bytes: Uint8Array): void {
    for (let offset = 0; offset < bytes.length;) {
      const { userBuffer } = this;
      const isWhole = userBuffer === undefined && offset === 0;
      const part = isWhole ? bytes : bytes.subarray(offset, offset + (userBuffer?.length || bytes.length));
      offset += part.length;
      this.bytesRead += part.length;
      userBuffer?.set(part);
      this.inAsyncContext(() => {
        streamBaseState[kReadBytesOrError] = part.length;
        streamBaseState[kArrayBufferOffset] = part.byteOffset;
        this.userBuffer = this.onread?.(userBuffer === undefined ? part.buffer : undefined) ?? userBuffer;
      });
    }
  }

  /** An error, or the end of the stream. */
  protected emitStatus(status: number): void {
    this.inAsyncContext(() => {
      streamBaseState[kReadBytesOrError] = status;
      this.onread?.();
    });
  }
}
