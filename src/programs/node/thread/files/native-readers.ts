/** The parts of Node that read files in C++ without the `fs` binding, and would otherwise reach the real disk. */
import { beforeBuiltinLoads, binding, internal, type NodeInternal, replace, whenLoaded } from '../system.ts';
import { read } from './descriptors.ts';
import type { FileHandle } from './file-handle.ts';
import { offsetOf } from './formats.ts';
import { statusOf } from './paths.ts';
import { readFile } from './transfers.ts';
import { type FsPath, orThrow, runInPool, runNow } from './work.ts';

/** For `openAsBlob` and `openAsBlobSync`. The real function reads the file only when the blob is used. */
function createBlobFromFilePath(path: FsPath, { type }: { readonly type: string }): Blob {
  orThrow(statusOf(path, true), 'stat', path);
  const { Blob, createBlob, kHandle } = internal('internal/blob');
  const contents = new Blob([runNow(readFile(path, 0))]);
  return createBlob(contents[kHandle], contents.size, type);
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
  whenLoaded('internal/blob', (blobs) => replace(blobs, { createBlobFromFilePath }));
  replace(process, { loadEnvFile });
  beforeBuiltinLoads('internal/http2/core', () => replace(binding('stream_pipe'), { StreamPipe }));
}
