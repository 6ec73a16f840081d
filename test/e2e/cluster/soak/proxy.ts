/** A TCP proxy on loopback that can stall or reset its connections. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/**
 * `silent`: bytes are held back, as during packet loss. `reset`: connections are closed, and buffered bytes are lost.
 */
type ProxyState = 'open' | 'silent' | 'reset';

export class TcpProxy {
  /** The names of its two ends: a process or `clients`, and the process that they connect to. */
  readonly from: string;
  readonly to: string;
  readonly #server = createServer();
  /** Maps each socket to the socket that it forwards to. */
  readonly #pipes = new Map<Socket, Socket>();
  #state: ProxyState = 'open';

  constructor(from: string, to: string) {
    this.from = from;
    this.to = to;
  }

  get isInUse(): boolean {
    return this.#pipes.size > 0;
  }

  /** Returns the address of the proxy. */
  async listen(targetPort: number): Promise<string> {
    this.#server.on('connection', (incoming) => {
      if (this.#state === 'reset') return void incoming.destroy();
      const outgoing = connect(targetPort, '127.0.0.1');
      this.#forward(incoming, outgoing);
      this.#forward(outgoing, incoming);
    });
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  set(state: ProxyState): void {
    this.#state = state;
    for (const [source, target] of this.#pipes) {
      source.unpipe(target);
      if (state === 'open') source.pipe(target);
      if (state === 'reset') source.destroy();
    }
  }

  close(): void {
    this.#server.close();
    this.set('reset');
  }

  #forward(source: Socket, target: Socket): void {
    this.#pipes.set(source, target);
    source.setNoDelay(true).on('error', () => source.destroy());
    source.on('close', () => {
      this.#pipes.delete(source);
      target.destroy();
    });
    if (this.#state === 'open') source.pipe(target);
  }
}
