/** The rules of every open port: a bounded number of connections, and little time for strangers. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import type { Server as NetServer, Socket } from 'node:net';

const loginTimeoutMs = 10_000;

export class Listener {
  readonly #server: NetServer;
  readonly #sockets = new Set<Socket>();
  /** Connections that have not logged in, oldest first. By remote address, because TLS wraps the socket. */
  readonly #strangers = new Map<string, Socket>();

  /** At the limit, the oldest stranger makes room. So idle connections cannot lock users out. */
  constructor(server: NetServer, maxConnections: number, onFull: () => void) {
    this.#server = server;
    server.on('connection', (socket) => {
      const key = remoteOf(socket);
      this.#sockets.add(socket);
      this.#strangers.set(key, socket);
      const timeout = setTimeout(() => this.#strangers.get(key)?.destroy(), loginTimeoutMs);
      socket
        .on('error', () => socket.destroy())
        .on('close', () => {
          clearTimeout(timeout);
          this.#forget(key, socket);
        });
      const [oldest] = this.#strangers;
      if (this.#sockets.size <= maxConnections || oldest === undefined) return;
      this.#forget(...oldest);
      oldest[1].destroy();
      onFull();
    });
  }

  /** `onError` hears of later errors, such as too many open files. */
  async listen(host: string, port: number, onError: (error: Error) => void): Promise<void> {
    await once(this.#server.listen({ host, port, backlog: 4_096 }), 'listening');
    this.#server.on('error', onError);
  }

  /** The connection has logged in. */
  admit(socket: Socket): void {
    this.#strangers.delete(remoteOf(socket));
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forget(key: string, socket: Socket): void {
    this.#sockets.delete(socket);
    if (this.#strangers.get(key) === socket) this.#strangers.delete(key);
  }
}

function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}

/** Secrets are compared by their hashes, so that the time of a comparison tells nothing. */
export function hashOf(secret: string | Uint8Array): Buffer {
  return createHash('sha256').update(secret).digest();
}

export function isSameSecret(one: string | Uint8Array, other: string | Uint8Array): boolean {
  return timingSafeEqual(hashOf(one), hashOf(other));
}
