/** The receive buffer of a Unix or netlink socket. */
import { releaseRights, type SocketMessage } from './socket.ts';

/** `net.core.rmem_default` */
export const inboxBytes = 212_992;
/** The size of an `sk_buff`. It also bounds the number of empty messages. */
const overheadBytes = 256;

export class Inbox {
  unreadBytes = 0;
  readonly #messages: SocketMessage[] = [];

  get first(): SocketMessage | undefined {
    return this.#messages[0];
  }

  get freeBytes(): number {
    return Math.max(0, inboxBytes - this.unreadBytes - overheadBytes * this.#messages.length);
  }

  add(message: SocketMessage): void {
    this.#messages.push(withRetainedRights(message));
    this.unreadBytes += message.bytes.length;
  }

  takeDatagram(isPeek: boolean): SocketMessage | undefined {
    const { first } = this;
    if (first === undefined) return undefined;
    if (isPeek) return withRetainedRights(first);
    this.unreadBytes -= first.bytes.length;
    return this.#messages.shift();
  }

  /** Reads across message boundaries. The result ends with the first message that carries descriptors. */
  takeBytes(length: number, isPeek: boolean): SocketMessage | undefined {
    const parts: SocketMessage[] = [];
    let count = 0;
    for (const message of this.#messages) {
      parts.push(message);
      count += message.bytes.length;
      if (count >= length || message.rights?.length) break;
    }
    const last = parts.at(-1);
    if (last === undefined) return undefined;
    const bytes = Buffer.concat(
      parts.map((part) => part.bytes),
      Math.min(count, length),
    );
    if (isPeek) return withRetainedRights({ ...last, bytes });
    const rest = count > length ? [{ ...last, bytes: last.bytes.subarray(length - count), rights: [] }] : [];
    this.#messages.splice(0, parts.length, ...rest);
    this.unreadBytes -= bytes.length;
    return { ...last, bytes };
  }

  clear(): void {
    this.unreadBytes = 0;
    for (const message of this.#messages.splice(0)) releaseRights(message);
  }
}

/** Each copy of a message holds a reference to the open files that it passes. */
function withRetainedRights(message: SocketMessage): SocketMessage {
  for (const description of message.rights ?? []) description.retain();
  return message;
}
