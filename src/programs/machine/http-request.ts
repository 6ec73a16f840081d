/**
 * One GET request of HTTP/1.1 that the machine itself makes. It reads the whole response, because closing a socket with
 * unread bytes would reset the server's connection.
 */
import { isIP } from 'node:net';
import { unescape as unescapeUrl } from 'node:querystring';
import { defined } from '../../base/assert.ts';
import { finalResponseIn } from '../../wire/http-body.ts';
import { type FailedCall, isFailure } from './failure.ts';
import type { SocketCalls, SocketId } from './network/calls.ts';

const httpPort = 80;
const readBytes = 65_536;
/** The rest of a response is read and dropped. */
const maxKeptBytes = 4_096;

interface HttpOutcome {
  /** Undefined without a response. */
  readonly status: number | undefined;
  readonly body: string;
  /** Why there is no response. Undefined if it may still come. */
  readonly error: string | undefined;
}

export class HttpRequest {
  readonly socket: SocketId;
  readonly #sockets: SocketCalls;
  readonly #url: URL;
  /** Without the brackets of an IPv6 address. */
  readonly #host: string;
  #unsent: Uint8Array;
  #response = Buffer.alloc(0);
  #ending: string | undefined;

  constructor(sockets: SocketCalls, url: URL) {
    this.#sockets = sockets;
    this.#url = url;
    this.#host = url.hostname.replace(/^\[|\]$/g, '');
    this.#unsent = requestFor(url);
    this.socket = sockets.socket(isIP(this.#host) === 6 ? 'inet6' : 'inet');
  }

  connect(): void {
    const addresses = isIP(this.#host) ? [this.#host] : this.#sockets.resolve(this.#host);
    const port = Number(this.#url.port || httpPort);
    if (isFailure(addresses)) this.#note(addresses);
    else this.#note(this.#sockets.connect(this.socket, { address: defined(addresses[0], 'an address'), port }));
  }

  /** Writes and reads as far as the socket allows. True once the connection has ended. */
  advance(): boolean {
    this.#note(this.#sockets.takeError(this.socket));
    if (this.#ending === undefined && this.#unsent.length > 0) {
      const written = this.#sockets.write(this.socket, this.#unsent);
      if (isFailure(written)) this.#note(written);
      else this.#unsent = this.#unsent.subarray(written);
    }
    while (this.#ending === undefined) {
      const bytes = this.#sockets.read(this.socket, readBytes);
      if (isFailure(bytes)) {
        this.#note(bytes);
        break;
      }
      if (bytes.length === 0) this.#ending = 'gets no HTTP response';
      if (this.#response.length < maxKeptBytes) this.#response = Buffer.concat([this.#response, bytes]);
    }
    return this.#ending !== undefined;
  }

  close(): HttpOutcome {
    this.#sockets.close(this.socket);
    const { status, body = this.#response } = finalResponseIn(this.#response) ?? {};
    return { status, body: body.toString(), error: this.#ending };
  }

  #note(failure: FailedCall | undefined): void {
    if (failure !== undefined && failure.errno !== 'EAGAIN') this.#ending ??= `fails with ${failure.errno}`;
  }
}

function requestFor({ pathname, search, host, username, password }: URL): Buffer {
  const credentials = Buffer.from(unescapeUrl(`${username}:${password}`)).toString('base64');
  const authorization = username === '' ? '' : `Authorization: Basic ${credentials}\r\n`;
  return Buffer.from(`GET ${pathname}${search} HTTP/1.1\r\nHost: ${host}\r\n${authorization}Connection: close\r\n\r\n`);
}
