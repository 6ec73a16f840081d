/** Sockets by their local port, so that finding one costs the same however many a machine has. */

export class PortIndex<Socket> {
  readonly #byPort = new Map<number, Socket[]>();

  get ports(): readonly number[] {
    return [...this.#byPort.keys()];
  }

  /** In the order in which they were added. */
  at(port: number): readonly Socket[] {
    return this.#byPort.get(port) ?? [];
  }

  add(port: number, socket: Socket): void {
    this.#byPort.getOrInsertComputed(port, () => []).push(socket);
  }

  delete(port: number, socket: Socket): void {
    const others = this.at(port).filter((each) => each !== socket);
    if (others.length === 0) this.#byPort.delete(port);
    else this.#byPort.set(port, others);
  }
}
