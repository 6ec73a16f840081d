/** The native handle of a `FileHandle`. The file is not closed on garbage collection, which is nondeterministic. */
import { binding } from '../system.ts';
import { close } from './descriptors.ts';
import { runAsPromise, withoutDiskWait } from './work.ts';

export class FileHandle {
  fd: number;
  /** The range that a `StreamPipe` sends. Negative values stand for the file's position and its end. */
  readonly offset: number;
  readonly length: number;
  onread: (() => void) | undefined;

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
}
