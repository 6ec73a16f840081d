/** The parts of Node that read files in C++ without the `fs` binding, and would otherwise reach the real disk. */
import { beforeBuiltinLoads, binding, internal, type NodeInternal, replace } from '../system.ts';
import { read } from './descriptors.ts';
import type { FileHandle } from './file-handle.ts';
import { offsetOf } from './formats.ts';
import { runInPool } from './work.ts';

/** The real function reads the file only when the blob is used. */
async function openAsBlob(path: string, options?: { readonly type?: string }): Promise<Blob> {
  return new Blob([await internal('fs').promises.readFile(path)], options);
}

function loadEnvFile(path = '.env'): void {
  const variables = internal('util').parseEnv(internal('fs').readFileSync(path, 'utf8'));
  for (const [name, value] of Object.entries<string>(variables)) process.env[name] ??= value;
}

/** Sends a file to an HTTP/2 stream in one piece, for `respondWithFile`. */
class StreamPipe {
  readonly source: FileHandle;
  readonly sink: NodeInternal;
  onunpipe: (() => void) | undefined;

  constructor(source: FileHandle, sink: NodeInternal) {
    this.source = source;
    this.sink = sink;
  }

  start(): void {
    const { fd, offset, length } = this.source;
    runInPool('read', read(fd, length < 0 ? Infinity : length, offsetOf(offset)), (error, bytes) => {
      if (bytes === undefined) this.#reportFailure(error);
      else if (!this.sink[binding('symbols').owner_symbol].destroyed) this.#send(bytes);
      this.onunpipe?.();
    });
  }

  #reportFailure({ errno }: NodeInternal): void {
    const { streamBaseState, kReadBytesOrError } = binding('stream_wrap');
    streamBaseState[kReadBytesOrError] = errno;
    this.source.onread?.();
  }

  #send(bytes: Uint8Array): void {
    const { WriteWrap, ShutdownWrap } = binding('stream_wrap');
    // The request keeps the bytes and the native stream alive until the write is complete.
    const fields = { bytes, handle: this.sink, oncomplete: () => undefined };
    this.sink.writeBuffer(Object.assign(new WriteWrap(), fields), bytes);
    this.sink.shutdown(Object.assign(new ShutdownWrap(), fields));
  }
}

export function installNativeReaders(): void {
  replace(internal('fs'), { openAsBlob });
  replace(process, { loadEnvFile });
  beforeBuiltinLoads('internal/http2/core', () => replace(binding('stream_pipe'), { StreamPipe }));
}
