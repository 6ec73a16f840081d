/** libuv's `uv_stream_t` (src/unix/stream.c) on a socket of the simulated machine. */
import { defined } from '../../../../base/assert.ts';
import type { SourceLine } from '../../../../simulator/index.ts';
import { type FailedCall, isFailure } from '../../../machine/failure.ts';
import type {
  Family,
  SocketAddress,
  SocketEvent,
  SocketId,
  SocketOptions,
  SocketPreview,
} from '../../../machine/network/calls.ts';
import { maxReadBytes } from '../../channel.ts';
import { keepAlive, queueClose, queueTask, runTask, withAsyncContext } from '../event-loop.ts';
import { callFrom, sourceOfSocketWrite } from '../sources.ts';
import { closedCount, knownPreview, simulator, simulatorOneWay } from '../system.ts';
import { StreamHandle, type StreamRequest, statusCodeOf, uvError } from './stream-handle.ts';

/** Each attempt copies its bytes to the simulator's thread, so a large buffer goes in parts. */
const maxWriteBytes = 1_048_576;
/** Above the descriptors of files. */
const firstDescriptor = 100_000;

type Completion = (status: number) => void;

interface PendingWrite {
  rest: Uint8Array;
  readonly source: SourceLine | undefined;
  readonly complete: Completion;
}

const handles = new Map<SocketId, SocketHandle>();

export function dispatchSocketEvent({ socket, readiness }: SocketEvent): void {
  handles.get(socket)?.becameReady(readiness);
}

export abstract class SocketHandle extends StreamHandle {
  onconnection: ((status: number, client: SocketHandle) => void) | undefined;
  /** Undefined until the first `bind` or `connect`, which decides its family. */
  protected socket: SocketId | undefined;
  #options: SocketOptions = {};
  #isReferenced = true;
  #isListening = false;
  #isReading = false;
  #isReadable = false;
  #isWritable = false;
  #isClosed = false;
  /** Writes of this size succeed while `closedCount` is the same. Undefined if the socket has no previews. */
  #writableBytes: number | undefined = 0;
  #closedCount = 0;
  #connecting: Completion | undefined;
  #shuttingDown: Completion | undefined;
  readonly #writes: PendingWrite[] = [];

  protected abstract createAcceptedHandle(): SocketHandle;

  get fd(): number {
    return this.socket === undefined ? uvError('EBADF') : firstDescriptor + this.socket;
  }

  get writeQueueSize(): number {
    return this.#writes.reduce((sum, { rest }) => sum + rest.length, 0);
  }

  /** A process inherits no sockets. */
  open(): number {
    return uvError('ENOTSOCK');
  }

  listen(): number {
    const status = this.socket === undefined ? uvError('EINVAL') : statusCodeOf(simulator.sockets.listen(this.socket));
    this.#isListening = status === 0;
    this.#updateKeepsProcessAlive();
    return status;
  }

  readStart(): number {
    if (this.#isClosed) return uvError('EINVAL');
    if (this.socket === undefined) return uvError('ENOTCONN');
    this.#isReading = true;
    if (this.#isReadable) queueTask(() => this.#read());
    this.#updateKeepsProcessAlive();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.#updateKeepsProcessAlive();
    return 0;
  }

  shutdown(request: StreamRequest): number {
    if (!this.#isWritable) return uvError('ENOTCONN');
    this.#isWritable = false;
    this.#shuttingDown = withAsyncContext((status) => request.oncomplete(status), 'SHUTDOWNWRAP');
    queueTask(() => this.#shutDownIfDrained());
    return 0;
  }

  close(callback?: () => void): void {
    if (this.#isClosed) return;
    const cancelled = [this.#connecting, ...this.#writes.splice(0).map(({ complete }) => complete), this.#shuttingDown];
    if (this.socket !== undefined) {
      simulatorOneWay.sockets.close(this.socket);
      handles.delete(this.socket);
    }
    this.socket = this.#connecting = this.#shuttingDown = undefined;
    this.#isListening = this.#isReading = this.#isWritable = false;
    this.#isClosed = true;
    this.#updateKeepsProcessAlive();
    queueClose(() => {
      for (const complete of cancelled) if (complete !== undefined) runTask(() => complete(uvError('ECANCELED')));
      if (typeof callback === 'function') this.inAsyncContext(() => callback.call(this));
      this.destroyContext();
    });
  }

  reset(callback?: () => void): number {
    if (this.#shuttingDown !== undefined) return uvError('EINVAL');
    this.setOptions({ resetsOnClose: true });
    this.close(callback);
    return 0;
  }

  ref(): void {
    this.#isReferenced = true;
    this.#updateKeepsProcessAlive();
  }

  unref(): void {
    this.#isReferenced = false;
    this.#updateKeepsProcessAlive();
  }

  hasRef(): boolean {
    return this.#isReferenced && !this.#isClosed;
  }

  becameReady(readiness: SocketEvent['readiness']): void {
    const preview = knownPreview(this.socket);
    if (preview !== undefined) this.#notePreview(preview);
    if (readiness === 'readable') {
      this.#isReadable = true;
      if (this.#isListening) this.#accept();
      else this.#read();
      return;
    }
    if (this.#connecting !== undefined) {
      const socket = defined(this.socket, 'the socket');
      const isEstablished = preview !== undefined && preview.writableBytes > 0;
      if (isEstablished) simulatorOneWay.sockets.takeError(socket);
      this.#connected(isEstablished ? 0 : statusCodeOf(simulator.sockets.takeError(socket)));
    }
    this.#continueWrites();
  }

  protected ensureSocket(family: Family): SocketId {
    if (this.socket !== undefined) return this.socket;
    const socket = this.#adopt(simulator.sockets.socket(family));
    simulatorOneWay.sockets.setOptions(socket, this.#options);
    return socket;
  }

  protected setOptions(options: SocketOptions): number {
    if (this.socket === undefined) this.#options = { ...this.#options, ...options };
    else simulatorOneWay.sockets.setOptions(this.socket, options);
    return 0;
  }

  protected startConnect(request: StreamRequest, family: Family, address: SocketAddress): number {
    if (this.#isClosed) return uvError('EINVAL');
    const status = statusCodeOf(simulator.sockets.connect(this.ensureSocket(family), address));
    if (status === 0) this.#awaitConnect(request);
    return status;
  }

  /** libuv reports some errors through the callback, although it knows them at once. */
  protected failConnect(request: StreamRequest, status: number): number {
    this.#awaitConnect(request);
    queueTask(() => this.#connected(status));
    return 0;
  }

  protected write(request: StreamRequest, bytes: Uint8Array): number | 'pending' {
    if (!this.#isWritable) return uvError(this.socket === undefined ? 'EBADF' : 'EPIPE');
    const source = sourceOfSocketWrite(this);
    const mustWait = this.#writes.length > 0 || this.#connecting !== undefined;
    const rest = mustWait ? bytes : callFrom(source, () => this.#tryWrite(bytes));
    if (typeof rest === 'number') return rest;
    const complete = withAsyncContext((status: number) => request.oncomplete(status), 'WRITEWRAP');
    this.#writes.push({ rest, source, complete });
    this.#updateKeepsProcessAlive();
    return 'pending';
  }

  /** Returns the bytes that did not fit, or the final status. */
  #tryWrite(bytes: Uint8Array): Uint8Array | number {
    for (let offset = 0; offset < bytes.length; offset += maxWriteBytes) {
      if (this.socket === undefined) return uvError('EBADF');
      const part = bytes.length > maxWriteBytes ? bytes.subarray(offset, offset + maxWriteBytes) : bytes;
      const count = this.#writeToSocket(this.socket, part);
      if (isFailure(count)) return count.errno === 'EAGAIN' ? bytes.subarray(offset) : statusCodeOf(count);
      if (count < part.length) return bytes.subarray(offset + count);
    }
    return 0;
  }

  /** A write that is certain to fit needs no round trip. */
  #writeToSocket(socket: SocketId, bytes: Uint8Array): number | FailedCall {
    if (this.#writableBytes === undefined) return simulator.sockets.write(socket, bytes);
    if (this.#writableBytes < bytes.length || this.#closedCount !== closedCount)
      this.#notePreview(simulator.sockets.preview(socket, 0));
    if (this.#writableBytes === undefined || this.#writableBytes < bytes.length) {
      this.#writableBytes &&= 0;
      return simulator.sockets.write(socket, bytes);
    }
    this.#writableBytes -= bytes.length;
    simulatorOneWay.sockets.write(socket, bytes);
    return bytes.length;
  }

  #notePreview(preview: SocketPreview | undefined): void {
    this.#writableBytes = preview?.writableBytes;
    this.#closedCount = closedCount;
  }

  #continueWrites(): void {
    for (let write = this.#writes[0]; write !== undefined; write = this.#writes[0]) {
      const result = callFrom(write.source, () => this.#tryWrite(write.rest));
      if (typeof result !== 'number') {
        write.rest = result;
        return;
      }
      this.#writes.shift();
      this.#updateKeepsProcessAlive();
      runTask(() => write.complete(result));
    }
    this.#shutDownIfDrained();
  }

  #shutDownIfDrained(): void {
    const complete = this.#shuttingDown;
    if (complete === undefined || this.#writes.length > 0 || this.#connecting !== undefined) return;
    this.#shuttingDown = undefined;
    complete(this.socket === undefined ? uvError('EBADF') : statusCodeOf(simulator.sockets.shutdown(this.socket)));
  }

  #awaitConnect(request: StreamRequest): void {
    const complete = (status: number) => request.oncomplete(status, this, request, status === 0, status === 0);
    this.#connecting = withAsyncContext(complete, request.constructor.name.toUpperCase());
    this.#isWritable = true;
    this.#updateKeepsProcessAlive();
  }

  #connected(status: number): void {
    const complete = this.#connecting;
    this.#connecting = undefined;
    this.#updateKeepsProcessAlive();
    runTask(() => complete?.(status));
  }

  #accept(): void {
    const socket = simulator.sockets.accept(defined(this.socket, 'the listening socket'));
    if (isFailure(socket)) return;
    const client = this.createAcceptedHandle();
    client.#adopt(socket);
    client.#isWritable = true;
    this.inAsyncContext(() => this.onconnection?.(0, client));
  }

  #read(): void {
    if (!this.#isReading || !this.#isReadable) return;
    this.#isReadable = false;
    const result = this.#readFromSocket(defined(this.socket, 'the socket'));
    if (!isFailure(result) && result.length > 0) this.emitBytes(result);
    else {
      this.readStop();
      // A later `readStart` sees the end again.
      this.#isReadable = true;
      this.emitStatus(uvError(isFailure(result) ? result.errno : 'EOF'));
    }
  }

  #readFromSocket(socket: SocketId): Uint8Array | FailedCall {
    const maxBytes = this.userBuffer?.length ?? maxReadBytes;
    const bytes = maxBytes === maxReadBytes ? knownPreview(socket)?.bytes : undefined;
    if (bytes === undefined) return simulator.sockets.read(socket, maxBytes);
    simulatorOneWay.sockets.read(socket, maxBytes);
    return bytes;
  }

  #adopt(socket: SocketId): SocketId {
    this.socket = socket;
    handles.set(socket, this);
    return socket;
  }

  /** A request keeps the process alive even if its handle is unreferenced. */
  #updateKeepsProcessAlive(): void {
    const hasRequest = this.#connecting !== undefined || this.#writes.length > 0;
    keepAlive(this, hasRequest || (this.#isReferenced && (this.#isListening || this.#isReading)));
  }
}
