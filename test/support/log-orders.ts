/**
 * Whether some order of the messages makes a log correct, by trying them all. For logs of one room with few messages,
 * in the short form of `recorded.ts`.
 */

interface Event {
  readonly file: number;
  readonly kind: string;
  readonly node: string;
  readonly message: string;
  readonly body: string | undefined;
}

/** What a node is shown from one `joined` to its end. */
interface Session {
  readonly node: string;
  readonly joined: Event | undefined;
  readonly shown: string[];
  state: 'open' | 'replaced' | 'left' | 'shown more after it left';
}

class Log {
  readonly events: readonly Event[];
  readonly isOneFile: boolean;
  readonly sessions: readonly Session[];
  /** Messages that were delivered or acknowledged. Each needs a position in the order. */
  readonly expected: readonly string[];
  readonly #broadcasts: ReadonlyMap<string, Event>;

  constructor(texts: readonly string[]) {
    const files = texts.filter((text) => text !== '');
    this.isOneFile = files.length === 1;
    this.events = files.flatMap((text, file) => text.split('\n').map((line) => parse(line, file)));
    this.#broadcasts = new Map(
      this.events.filter(({ kind }) => kind === 'broadcast').map((event) => [event.message, event]),
    );
    this.sessions = this.#findSessions();
    this.expected = [
      ...new Set(this.events.filter(({ kind }) => /delivered|acknowledged/.test(kind)).map(({ message }) => message)),
    ];
  }

  /** Everything that is wrong in any order. */
  get isWrong(): boolean {
    const original = new Map<string, string>();
    for (const { kind, message, body } of [...this.#broadcasts.values(), ...this.events]) {
      if (body === undefined || !/broadcast|delivered/.test(kind)) continue;
      if ((original.get(message) ?? body) !== body) return true;
      original.set(message, body);
    }
    const isWrong = ({ shown, state }: Session) =>
      new Set(shown).size < shown.length || state === 'shown more after it left';
    return this.sessions.some(isWrong);
  }

  isCorrectIn(order: readonly string[]): boolean {
    const place = new Map(order.map((message, index) => [message, index]));
    const placeOf = (message: string) => place.get(message) ?? Number.NaN;
    const isOrdered = [...this.#broadcasts.keys()].every((later) =>
      this.#mustPrecede(later).every((earlier) => !(placeOf(earlier) > placeOf(later))),
    );
    return isOrdered && this.sessions.every((session) => this.#isComplete(session, order, placeOf));
  }

  #isComplete({ shown, joined, node, state }: Session, order: readonly string[], placeOf: (message: string) => number) {
    const start = shown.length === 0 ? order.length : placeOf(shown[0]!);
    const isDue = (message: string) => {
      const event = this.#sentAt(message);
      if (event === undefined) return false;
      return joined === undefined || (this.#isBefore(joined, event) && (this.isOneFile || event.node === node));
    };
    if (shown.length === 0) return state !== 'open' || !order.some(isDue);
    if (order.slice(0, start).some(isDue)) return false;
    if (shown.some((message, index) => placeOf(message) !== start + index)) return false;
    return state !== 'open' || start + shown.length === order.length;
  }

  /** Messages that the same node sent before in the same file, or that somebody had when this one was sent. */
  #mustPrecede(message: string): readonly string[] {
    const sent = this.#sentAt(message);
    if (sent === undefined) return [];
    const before = this.events.slice(0, this.events.indexOf(sent));
    return before
      .filter(({ file, kind, node, message: earlier }) => {
        if (kind === 'broadcast')
          return node === sent.node && file === sent.file && this.#sentAt(earlier) !== undefined;
        return this.isOneFile && (kind === 'acknowledged' || kind === 'delivered');
      })
      .map((event) => event.message);
  }

  /** Undefined if the broadcast is not in the log, or comes late. */
  #sentAt(message: string): Event | undefined {
    const first = this.events.find((event) => event.message === message && event.kind !== 'rejected');
    return this.isOneFile && first?.kind !== 'broadcast' ? undefined : this.#broadcasts.get(message);
  }

  #isBefore(event: Event, other: Event): boolean {
    return event.file === other.file && this.events.indexOf(event) < this.events.indexOf(other);
  }

  #findSessions(): readonly Session[] {
    const sessions: Session[] = [];
    for (const event of this.events) {
      const { kind, node, message } = event;
      if (!/^(joined|left|delivered)$/.test(kind)) continue;
      let session = sessions.findLast((each) => each.node === node);
      if (session === undefined || kind === 'joined') {
        if (session?.state === 'open') session.state = 'replaced';
        session = { node, joined: kind === 'joined' ? event : undefined, shown: [], state: 'open' };
        sessions.push(session);
      }
      if (kind === 'delivered') session.shown.push(message);
      if (kind === 'delivered' && session.state === 'left') session.state = 'shown more after it left';
      if (kind === 'left' && session.state === 'open') session.state = 'left';
    }
    return sessions;
  }
}

function parse(line: string, file: number): Event {
  const [first = '', second = '', third = ''] = line.replace(/ in \w+$/, '').split(' ');
  const isOutcome = second === 'acknowledged' || second === 'rejected';
  const [message = '', body] = (isOutcome ? first : third).split('=');
  return { file, kind: second, node: isOutcome ? '' : first, message, body };
}

function* ordersOf(messages: readonly string[]): Generator<readonly string[]> {
  if (messages.length === 0) yield [];
  for (const first of messages) {
    for (const rest of ordersOf(messages.filter((message) => message !== first))) yield [first, ...rest];
  }
}

/** Undefined if there are too many messages to try all orders. */
export function hasCorrectOrder(files: readonly string[]): boolean | undefined {
  const log = new Log(files);
  if (log.expected.length > 6) return undefined;
  if (log.isWrong) return false;
  for (const order of ordersOf(log.expected)) if (log.isCorrectIn(order)) return true;
  return false;
}
