// A TCP connection that carries lines of JSON: requests with their answers, and notices without one.
import net from 'node:net';
import { StringDecoder } from 'node:string_decoder';
import { has } from './mistake.mjs';

const port = 4000;

export class Timeout extends Error {}

export class Closed extends Error {}

export class Link {
  /** By the type of a frame. The result of a handler answers a request. */
  handlers = {};
  #requests = new Map();
  #requestCount = 0;

  constructor(socket) {
    this.socket = socket.setNoDelay().on('error', () => {});
    this.closed = new Promise((resolve) => socket.on('close', resolve));
    this.closed.then(() => this.#failRequests());
    const decoder = new StringDecoder();
    let rest = '';
    socket.on('data', (chunk) => {
      const lines = (has('hard-texts') ? chunk.toString() : decoder.write(chunk)).split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop();
      for (const line of lines) this.#receive(JSON.parse(line));
    });
  }

  send(frame) {
    if (this.socket.writable) this.socket.write(`${JSON.stringify(frame)}\n`);
  }

  /** A timeout closes the connection. */
  ask(frame, timeoutMs) {
    if (this.socket.destroyed) return Promise.reject(new Closed('closed'));
    const request = ++this.#requestCount;
    const timer = timeoutMs && setTimeout(() => this.#failRequests(new Timeout('timeout')), timeoutMs);
    this.send({ ...frame, request });
    const answer = new Promise((resolve, reject) => this.#requests.set(request, { resolve, reject }));
    return answer.finally(() => {
      clearTimeout(timer);
      this.#requests.delete(request);
    });
  }

  close() {
    this.socket.destroy();
  }

  async #receive({ type, request, answers, error, ...body }) {
    if (error !== undefined) return this.#requests.get(answers)?.reject(new Error(error));
    if (answers !== undefined) return this.#requests.get(answers)?.resolve(body);
    try {
      const result = await this.handlers[type](body);
      if (request !== undefined) this.send({ ...result, answers: request });
    } catch ({ message }) {
      this.send({ error: message, answers: request });
    }
  }

  #failRequests(error = new Closed('closed')) {
    for (const { reject } of this.#requests.values()) reject(error);
    this.close();
  }
}

export function connect(host) {
  return new Link(net.connect(port, host));
}

export function listen(serve) {
  net.createServer((socket) => serve(new Link(socket))).listen(port);
}
