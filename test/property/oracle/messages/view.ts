/** A history of one room as plain lists. It shares no code with the checker, and nothing here is incremental. */
import type { HistoryClaims, HistoryEvent } from '../../../../src/checker/index.ts';
import type { Guarantees } from '../../../../src/contract/index.ts';

export type Event<Type = HistoryEvent['type']> = HistoryEvent & { readonly type: Type; readonly atUs: number };

export const end = { seq: Number.POSITIVE_INFINITY, atUs: Number.POSITIVE_INFINITY };

export type Position = typeof end;
export type View = ReturnType<typeof viewOf>;
export type Message = View['messages'][number];
export type Session = View['sessions'][number];
export type Disturbance = View['disturbances'][number];

/** What the checker knows besides the events. */
export interface Setting {
  readonly guarantees: Guarantees;
  readonly isFinished: boolean;
  /** `../deadlines` judges those of protocols with connections. */
  readonly deadline: HistoryClaims['deadline'];
  readonly sendersNeedOutcomes: boolean;
  readonly hasTimes: boolean;
}

/** An overload holds for this long after its event. */
const overloadUs = 1_000_000;

/** The history as it was before this event. */
export function before({ events, setting }: View, { seq }: Position): View {
  const earlier = events.filter((event) => event.seq < seq);
  return viewOf(earlier, { ...setting, isFinished: true });
}

/** The filling of the history in which no assumed fault has happened. `view` itself is the one in which all have. */
export function withoutAssumptions(view: View): View {
  return { ...view, disturbances: view.disturbances.filter(({ assumption }) => assumption === undefined) };
}

export function viewOf(events: readonly HistoryEvent[], setting: Setting) {
  const { guarantees } = setting;
  const all = <Type extends HistoryEvent['type']>(...types: Type[]) =>
    events.filter((event): event is Event<Type> => types.includes(event.type as Type));
  const next = ({ seq, node }: { seq: number; node?: number | undefined }, ...types: HistoryEvent['type'][]) =>
    all(...types).find((event) => event.seq > seq && 'node' in event && event.node === node) ?? { ...end, type: 'end' };
  const [sent, delivered, restarts] = [all('sent'), all('delivered'), all('restarted')];

  const isDurable = guarantees.to === 'subscribed';
  const sessions = all('joined').map((join) => {
    const left = next(join, 'left', 'joined');
    const isInside = ({ node, seq }: { node: number; seq: number }) =>
      node === join.node && join.seq < seq && seq < left.seq;
    const got = delivered.filter((each) => isInside(each) && sent.some(({ message }) => message === each.message));
    const starts = [join, ...restarts.filter((each) => isInside(each) && !each.isDurable)];
    const incarnations = starts.map((start, nth) =>
      got.filter(({ seq }) => start.seq < seq && seq < (starts[nth + 1] ?? end).seq),
    );
    const ends = ['unsubscribed', 'left', 'joined', 'stuck', ...(isDurable ? [] : ['restarted' as const])] as const;
    const subscriptions = all('subscribed')
      .filter(isInside)
      .map((from) => ({ from, until: next(from, ...ends, ...(isDurable ? [] : ['subscribed' as const])) }));
    const stays = left.seq === end.seq;
    const isStuck = stays && all('stuck').some(isInside);
    return {
      node: join.node,
      joinedSeq: join.seq,
      left,
      isStuck,
      works: stays && !isStuck,
      isProducer: got.length + subscriptions.length === 0 && sent.some(({ node }) => node === join.node),
      got,
      incarnations,
      subscriptions,
    };
  });

  const [read] = all('read');
  const mayEcho = !guarantees.order.includes('total') && guarantees.to !== 'one';
  const messages = sent.map(({ message: id, node: sender, seq, atUs, isProbe = false, mayBeRefused = false }) => {
    const reports = all('outcome').filter(({ message }) => message === id);
    const answer = reports.find(({ outcome }) => outcome !== 'unknown');
    const outcomes = reports.filter((each) => each.seq <= (answer ?? end).seq);
    const arrivals = sessions.flatMap(({ node, incarnations }) =>
      incarnations.flatMap((got) =>
        got.filter(({ message }) => message === id).slice(mayEcho && node === sender ? 1 : 0),
      ),
    );
    const proofs = [...arrivals, ...outcomes.filter(({ outcome }) => outcome === 'acknowledged')];
    const isRead = read?.items.some(({ message }) => message === id) === true;
    return {
      id,
      sender,
      seq,
      atUs,
      isProbe,
      mayBeRefused,
      refusals: all('refused').filter(({ message }) => message === id),
      outcomes,
      arrivals,
      isRead,
      /** Its sender got it, which may have been a local echo. */
      isEchoed:
        mayEcho && sessions.some(({ node, got }) => node === sender && got.some(({ message }) => message === id)),
      /** Identifies the incarnation of the sender. */
      process: `${sender} ${next({ seq, node: sender }, 'restarted').seq}`,
      hasLivingSender: next({ seq, node: sender }, 'restarted').seq === end.seq,
      commit: proofs.sort((a, b) => a.seq - b.seq)[0] ?? end,
      /** Something shows that the system has had the message. */
      isAccepted: proofs.length > 0 || (isRead && !isProbe),
      isAcknowledged: answer?.outcome === 'acknowledged',
      isRejected: answer?.outcome === 'rejected',
      hasBothAnswers: reports.some(({ outcome }) => outcome !== 'unknown' && outcome !== answer?.outcome),
      abandonedSeq: (outcomes.find(({ outcome }) => outcome === 'unknown') ?? end).seq,
      declaredLost: all('declared-lost').find((each) => each.messages.includes(id)) ?? end,
      exemptNodes: all('exempt').flatMap(({ message, node }) => (message === id ? node : [])),
    };
  });

  const faults = all('fault').map((from) => {
    const { scope, node, peers, name, stepUs, message, assumption } = from;
    const isAtPlace = (other: Event<'recovered'>) =>
      other.scope === scope && other.node === node && other.name === name;
    const until: Position = all('recovered').find((other) => other.seq > from.seq && isAtPlace(other)) ?? end;
    return { kind: kindOf(from), scope, node, peers, stepUs, message, assumption, from: from as Position, until };
  });
  const everywhere = (kind: Kind, from: Position, until: Position): (typeof faults)[number] => {
    const nothing = { node: undefined, peers: undefined, stepUs: undefined, message: undefined, assumption: undefined };
    return { kind, scope: 'server', ...nothing, from, until };
  };
  // The union of the holds does not depend on which end belongs to which start.
  const holds = all('hold-started').map((from, nth) => everywhere('hold', from, all('hold-ended')[nth] ?? end));
  const overloads = all('node-overloaded').map((from) =>
    everywhere('overload', from, { seq: from.seq, atUs: from.atUs + overloadUs }),
  );
  const disturbances = [...faults, ...holds, ...overloads];
  const outsideModel = all('outside-model')
    .filter((from) => next(from, 'inside-model').seq === end.seq)
    .map(({ node }) => node);
  const allowsMissedMessages = guarantees.to === 'connected' || guarantees.delivery === 'at-most-once';
  const lists = { delivered, sessions, messages, disturbances, outsideModel, restarts, contacts: all('contact') };
  return { events, setting, guarantees, allowsMissedMessages, read, failedRead: all('read-failed')[0], ...lists };
}

export type Kind = 'crash' | 'exit' | 'fault' | 'delay' | 'command' | 'overload' | 'hold' | 'unlogged';

function kindOf({ name, scope, onlyDelays, assumption }: Event<'fault'>): Kind {
  if (assumption === 'unlogged') return 'unlogged';
  if (name === 'exit' || name === 'command') return name;
  if (onlyDelays) return 'delay';
  return scope === 'crash' ? 'crash' : 'fault';
}
