/** A TCP proxy on loopback that can be cut. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** `silent`: bytes wait, as TCP makes them while packets are lost. `reset`: connections break, and their bytes are lost. */
type LinkState = 'open' | 'silent' | 'reset';

export class Link {
  readonly from: string;
  readonly to: string;
  readonly #server = createServer();
  /** Each socket with the one that gets its bytes. */
  readonly #pipes = new Map<Socket, Socket>();
  #state: LinkState = 'open';

  constructor(from: string, to: string) {
    this.from = from;
    this.to = to;
  }

  get isInUse(): boolean {
    return this.#pipes.size > 0;
  }

  /** Returns the address that stands in for the port. */
  async listen(targetPort: number): Promise<string> {
    this.#server.on('connection', (near) => {
      if (this.#state === 'reset') return void near.destroy();
      const far = connect(targetPort, '127.0.0.1');
      this.#forward(near, far);
      this.#forward(far, near);
    });
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  set(state: LinkState): void {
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
