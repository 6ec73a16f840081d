/** The reports of all clients, from a trace, a recorded log or a scene of `play`. This file also runs in the browser. */
import type { NodeId, Violation } from '../../../contract/index.ts';
import type { ChatEvent, ChatFinding, PicturedMessage } from './chat.ts';

export interface ChatHistory {
  isClient(node: NodeId): boolean;
  eventsOf(node: NodeId): readonly ChatEvent[];
  /** The clients that have got the message. */
  receiversOf(id: string): readonly NodeId[];
  sendOf(id: string): SentMessage | undefined;
}

export interface SentMessage {
  readonly sender: NodeId;
  readonly event: number;
  readonly message: PicturedMessage;
}

/** Returns the clients that have the problem, and the finding as each client's window needs it. */
export function chatFindingsOf(history: ChatHistory, finding: Violation) {
  const { kind, event, messageId: id = '', related, position, nodes } = finding;
  const send = history.sendOf(id);
  // The further nodes of a loss are receivers and the sender. Those of other findings are named for comparison.
  const isLoss = kind === 'lost' || kind === 'send-failed';
  const affected = nodes.filter(
    (node, nth) => history.isClient(node) && (nth === 0 || (isLoss && node !== send?.sender)),
  );
  const witness = history.receiversOf(id).find((node) => !affected.includes(node));
  const seen = (witness === undefined ? [] : history.eventsOf(witness)).flatMap((each) =>
    each.kind === 'delivered' ? each.message.id : [],
  );
  const places = new Map(seen.map((each, place) => [each, place] as const).reverse());
  const sentEvent = send?.event ?? 0;
  const isEarlier = (other: string) => {
    const place = places.get(id);
    const otherPlace = places.get(other);
    if (place !== undefined && otherPlace !== undefined) return otherPlace < place;
    return (history.sendOf(other)?.event ?? 0) < sentEvent;
  };
  const shared = { kind, event, related, position, message: send?.message ?? { id, text: '' }, sentEvent, isEarlier };
  return { affected, findingAt: (node: NodeId): ChatFinding => ({ isAffected: affected.includes(node), ...shared }) };
}
