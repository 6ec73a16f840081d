/**
 * A finished history of one room as plain lists. It shares no code with the checker, and nothing here is incremental.
 */
import type { HistoryEvent } from '../../../../src/checker/index.ts';
import type { Guarantees } from '../../../../src/contract/index.ts';

export type Event<Type = HistoryEvent['type']> = HistoryEvent & { readonly type: Type; readonly atUs: number };

export const end = { seq: Number.POSITIVE_INFINITY, atUs: Number.POSITIVE_INFINITY };

export type View = ReturnType<typeof viewOf>;
export type Message = View['messages'][number];
export type Session = View['sessions'][number];
export type Fault = View['faults'][number];

export function viewOf(events: readonly HistoryEvent[], guarantees: Guarantees) {
  const all = <Type extends HistoryEvent['type']>(...types: Type[]) =>
    events.filter((event): event is Event<Type> => types.includes(event.type as Type));
  const next = ({ seq, node }: { seq: number; node?: number | undefined }, ...types: HistoryEvent['type'][]) =>
    all(...types).find((event) => event.seq > seq && 'node' in event && event.node === node) ?? end;
  const [sent, delivered, restarts] = [all('sent'), all('delivered'), all('restarted')];

  const isDurable = guarantees.to === 'subscribed';
  const sessions = all('joined').map((join) => {
    const left = next(join, 'left');
    const leftSeq = left.seq;
    const isInside = ({ node, seq }: { node: number; seq: number }) =>
      node === join.node && join.seq < seq && seq < leftSeq;
    const got = delivered.filter((each) => isInside(each) && sent.some(({ message }) => message === each.message));
    const starts = [join, ...restarts.filter((each) => isInside(each) && !each.isDurable)];
    const incarnations = starts.map((start, nth) =>
      got.filter(({ seq }) => start.seq < seq && seq < (starts[nth + 1] ?? end).seq),
    );
    const subscriptions = all('subscribed')
      .filter(isInside)
      .map((from) => ({
        from,
        until: next(from, 'unsubscribed', 'left', ...(isDurable ? [] : ['restarted' as const])),
      }));
    return {
      node: join.node,
      joinedSeq: join.seq,
      left,
      stays: leftSeq === end.seq,
      got,
      incarnations,
      subscriptions,
    };
  });

  const mayEcho = !guarantees.order.includes('total') && guarantees.to !== 'one';
  const messages = sent.map(({ message: id, node: sender, seq, atUs }) => {
    const outcomes = all('outcome').filter(({ message }) => message === id);
    const arrivals = sessions.flatMap(({ node, incarnations }) =>
      incarnations.flatMap((got) =>
        got.filter(({ message }) => message === id).slice(mayEcho && node === sender ? 1 : 0),
      ),
    );
    const proofs = [...arrivals, ...outcomes.filter(({ outcome }) => outcome === 'acknowledged')];
    return {
      id,
      sender,
      seq,
      atUs,
      outcomes,
      arrivals,
      /** Its sender got it, which may have been a local echo. */
      isEchoed:
        mayEcho && sessions.some(({ node, got }) => node === sender && got.some(({ message }) => message === id)),
      /** Identifies the incarnation of the sender. */
      process: `${sender} ${next({ seq, node: sender }, 'restarted').seq}`,
      hasLivingSender: next({ seq, node: sender }, 'restarted') === end,
      commit: proofs.sort((a, b) => a.seq - b.seq)[0] ?? end,
      isRejected: outcomes.some(({ outcome }) => outcome === 'rejected'),
      abandonedSeq: (outcomes.find(({ outcome }) => outcome === 'unknown') ?? end).seq,
    };
  });

  const faults = all('fault').map((fault) => ({
    scope: fault.scope,
    node: fault.node,
    from: fault,
    until:
      all('recovered').find(
        ({ seq, scope, node }) => seq > fault.seq && scope === fault.scope && node === fault.node,
      ) ?? end,
  }));
  const allowsMissedMessages = guarantees.to === 'connected' || guarantees.delivery === 'at-most-once';
  const read = all('read')[0]?.items.map(({ message }) => message);
  return { guarantees, allowsMissedMessages, delivered, sessions, messages, faults, read };
}
