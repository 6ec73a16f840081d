/** The `Pipe` of Node's binding `pipe_wrap`: a Unix socket, after libuv's src/unix/pipe.c. */

import { posix } from 'node:path';
import { queueTask } from '../event-loop.ts';
import { invalidateChangedPaths } from '../files/source.ts';
import { binding, internal, simulator } from '../system.ts';
import { SocketHandle } from './socket-handle.ts';
import { type StreamRequest, statusCodeOf, uvError } from './stream-handle.ts';

const { constants } = binding('pipe_wrap');

export class Pipe extends SocketHandle {
  #socketFile: string | undefined;
  #lacksPeer = false;

  constructor(type: number) {
    super(type === constants.SERVER ? 'PIPESERVERWRAP' : 'PIPEWRAP');
  }

  bind(name: string): number {
    const path = pathOf(name);
    const failure = simulator.sockets.bind(this.ensureSocket('unix'), { path });
    // `bind` may create a file, so this thread's cached list of changed paths is stale.
    invalidateChangedPaths();
    if (failure === undefined && path.startsWith('/')) this.#socketFile = path;
    // libuv changes this error to match Windows.
    return failure?.errno === 'ENOENT' ? uvError('EACCES') : statusCodeOf(failure);
  }

  connect(request: StreamRequest, name: string): number {
    const status = this.startConnect(request, 'unix', { path: pathOf(name) });
    return status === 0 ? 0 : this.failConnect(request, status);
  }

  fchmod(flags: number): number {
    if (this.socket === undefined) return uvError('EBADF');
    const added = (flags & constants.UV_READABLE ? 0o444 : 0) | (flags & constants.UV_WRITABLE ? 0o222 : 0);
    return this.#useFile((fs, file) => fs.chmodSync(file, fs.statSync(file).mode | added));
  }

  /** Becomes the pipe to a child process that has failed to start. */
  openWithoutPeer(): void {
    this.#lacksPeer = true;
  }

  override readStart(): number {
    if (!this.#lacksPeer) return super.readStart();
    queueTask(() => {
      if (this.#lacksPeer) this.emitStatus(uvError('EOF'));
    });
    return 0;
  }

  protected override write(request: StreamRequest, bytes: Uint8Array): number | 'pending' {
    return this.#lacksPeer ? uvError('EPIPE') : super.write(request, bytes);
  }

  override close(callback?: () => void): void {
    this.#useFile((fs, file) => fs.unlinkSync(file));
    this.#socketFile = undefined;
    this.#lacksPeer = false;
    super.close(callback);
  }

  protected createAcceptedHandle(): Pipe {
    return new Pipe(constants.SOCKET);
  }

  #useFile(use: (fs: typeof import('node:fs'), file: string) => void): number {
    if (this.#socketFile === undefined) return uvError('ENOENT');
    try {
      use(internal('fs'), this.#socketFile);
      return 0;
    } catch (error) {
      return (error as { readonly errno: number }).errno;
    }
  }
}

function pathOf(name: string): string {
  return name.startsWith('\0') ? name : posix.resolve(name);
}
