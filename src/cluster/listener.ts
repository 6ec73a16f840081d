/** A listening port with a connection limit and a login timeout. Also compares secrets in constant time. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import type { Server as NetServer, Socket } from 'node:net';

const loginTimeoutMs = 10_000;

export class Listener {
  readonly #server: NetServer;
  readonly #sockets = new Set<Socket>();
  /** Connections that have not logged in, oldest first. Keyed by remote address, because TLS wraps the socket. */
  readonly #unauthenticated = new Map<string, Socket>();

  /** At the limit, the oldest unauthenticated connection is closed. So idle connections cannot lock users out. */
  constructor(server: NetServer, maxConnections: number, onFull: () => void) {
    this.#server = server;
    server.on('connection', (socket) => {
      const key = remoteOf(socket);
      this.#sockets.add(socket);
      this.#unauthenticated.set(key, socket);
      const timeout = setTimeout(() => this.#unauthenticated.get(key)?.destroy(), loginTimeoutMs);
      socket
        .on('error', () => socket.destroy())
        .on('close', () => {
          clearTimeout(timeout);
          this.#forget(key, socket);
        });
      const [oldest] = this.#unauthenticated;
      if (this.#sockets.size <= maxConnections || oldest === undefined) return;
      this.#forget(...oldest);
      oldest[1].destroy();
      onFull();
    });
  }

  /** `onError` receives errors after the port is open, such as EMFILE. */
  async listen(host: string, port: number, onError: (error: Error) => void): Promise<void> {
    await once(this.#server.listen({ host, port, backlog: 4_096 }), 'listening');
    this.#server.on('error', onError);
  }

  /** Exempts the connection from the login timeout and from eviction. */
  markAuthenticated(socket: Socket): void {
    this.#unauthenticated.delete(remoteOf(socket));
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #forget(key: string, socket: Socket): void {
    this.#sockets.delete(socket);
    if (this.#unauthenticated.get(key) === socket) this.#unauthenticated.delete(key);
  }
}

function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}

/** Secrets are compared by their hashes, to prevent timing attacks. */
export function hashOf(secret: string | Uint8Array): Buffer {
  return createHash('sha256').update(secret).digest();
}

export function isSameSecret(one: string | Uint8Array, other: string | Uint8Array): boolean {
  return timingSafeEqual(hashOf(one), hashOf(other));
}
