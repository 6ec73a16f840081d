/** The native handle of a `FileHandle`. The file is not closed on garbage collection, which is nondeterministic. */
import { binding, type NodeInternal } from '../system.ts';
import { close, read } from './descriptors.ts';
import { runAsPromise, runInPool, withoutDiskWait } from './work.ts';

const chunkBytes = 65_536;

export class FileHandle {
  fd: number;
  /** The range that a `StreamPipe` sends. Negative values stand for the file's position and its end. */
  readonly offset: number;
  readonly length: number;
  onread: ((chunk?: ArrayBuffer) => void) | undefined;
  #wantsData = false;
  #isReading = false;

  constructor(fd: number, offset = -1, length = -1) {
    this.fd = fd;
    this.offset = offset;
    this.length = length;
  }

  getAsyncId(): number {
    return 0;
  }

  releaseFD(): number {
    const { fd } = this;
    this.fd = binding('uv').UV_EBADF;
    return fd;
  }

  closeSync(): void {
    close(this.releaseFD());
  }

  close(): Promise<unknown> {
    return runAsPromise(
      'close',
      withoutDiskWait(() => this.closeSync()),
    );
  }

  /** This and the following methods serve `readableWebStream` of Node 20. */
  readStart(): number {
    this.#wantsData = true;
    if (!this.#isReading) runInPool('read', read(this.fd, chunkBytes), (error, bytes) => this.reportRead(error, bytes));
    this.#isReading = true;
    return 0;
  }

  readStop(): number {
    this.#wantsData = false;
    return 0;
  }

  shutdown(request: NodeInternal): number {
    this.readStop();
    runInPool(
      'close',
      withoutDiskWait(() => undefined),
      () => request.oncomplete(0),
    );
    return 0;
  }

  reportRead(error: NodeInternal, bytes: Uint8Array = new Uint8Array(0)): void {
    const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = binding('stream_wrap');
    this.#isReading = false;
    streamBaseState[kReadBytesOrError] = error?.errno ?? (bytes.length || binding('uv').UV_EOF);
    streamBaseState[kArrayBufferOffset] = 0;
    this.onread?.(bytes.length > 0 ? new Uint8Array(bytes).buffer : undefined);
    if (bytes.length > 0 && this.#wantsData) this.readStart();
  }
}
