/**
 * The list of an HTTP server's connections (src/node_http_parser.cc). The native one measures `requestTimeout` and
 * `headersTimeout` on the real clock, and sorts idle connections by their addresses in memory.
 */
import { defined } from '../../../../base/assert.ts';
import { binding, type NodeInternal, replace } from '../system.ts';
import { monotonicUs } from '../time.ts';

interface IncompleteRequest {
  readonly startUs: number;
  hasHeaders: boolean;
}

class ConnectionsList {
  /** By parser. Undefined between requests. */
  readonly requests = new Map<object, IncompleteRequest | undefined>();
  /** The parsers whose request may still time out. The periodic check skips all others. */
  readonly #active = new Set<object>();

  begin(parser: object): void {
    this.requests.set(parser, { startUs: monotonicUs(), hasHeaders: false });
    this.#active.add(parser);
  }

  end(parser: object): void {
    this.requests.set(parser, undefined);
    this.#active.delete(parser);
  }

  remove(parser: object): void {
    this.requests.delete(parser);
    this.#active.delete(parser);
  }

  all(): object[] {
    return [...this.requests.keys()];
  }

  idle(): object[] {
    return this.all().filter((parser) => this.requests.get(parser) === undefined);
  }

  active(): object[] {
    return [...this.#active];
  }

  /** The connections whose request has timed out since the last call. A timeout of 0 means no limit. */
  expired(headersMs: number, requestMs: number): object[] {
    if (requestMs > 0 && headersMs > requestMs) return this.expired(requestMs, headersMs);
    return this.active().filter((parser) => {
      const request = defined(this.requests.get(parser), 'the request of an active parser');
      const limitMs = (request.hasHeaders ? 0 : headersMs) || requestMs;
      const hasExpired = limitMs > 0 && monotonicUs() - request.startUs > limitMs * 1_000;
      if (hasExpired) this.#active.delete(parser);
      return hasExpired;
    });
  }
}

const lists = new WeakMap<object, ConnectionsList>();
const watched = new WeakSet<object>();

export function installHttpConnections(): void {
  const { prototype, kOnMessageBegin } = binding('http_parser').HTTPParser;
  const { initialize } = prototype;
  replace(binding('http_parser'), { ConnectionsList });
  replace(prototype, {
    initialize(this: NodeInternal, ...args: unknown[]) {
      const list = args.find((each) => each instanceof ConnectionsList);
      initialize.call(this, ...args.map((each) => (each === list ? undefined : each)));
      if (list === undefined) return;
      lists.set(this, list);
      list.begin(this);
      // Node clears this callback before it reuses a parser, and keeps the others.
      this[kOnMessageBegin] = () => list.begin(this);
      if (!watched.has(this)) watch(this);
    },
    remove(this: object) {
      lists.get(this)?.remove(this);
      lists.delete(this);
    },
  });
}

function watch(parser: NodeInternal): void {
  const { kOnHeadersComplete, kOnMessageComplete } = binding('http_parser').HTTPParser;
  const { [kOnHeadersComplete]: onHeaders, [kOnMessageComplete]: onComplete } = parser;
  watched.add(parser);
  parser[kOnHeadersComplete] = (...args: unknown[]) => {
    const request = lists.get(parser)?.requests.get(parser);
    if (request !== undefined) request.hasHeaders = true;
    return onHeaders.apply(parser, args);
  };
  parser[kOnMessageComplete] = () => {
    lists.get(parser)?.end(parser);
    return onComplete.call(parser);
  };
}
