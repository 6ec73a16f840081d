/** An incomplete log can make a correct system look wrong. This file suggests how to fix the logging in such cases. */
import type { Violation } from '../../contract/index.ts';
import type { LineKind } from './line.ts';
import type { Recording } from './recording.ts';

/** Returns advice on what to log, or undefined if the logging is unlikely to have caused the finding. */
export function findRemedy(recording: Recording, finding: Violation): string | undefined {
  const { kind, check, messageId = '', related, event, nodes, room } = finding;
  const [node = -1] = nodes;
  const name = recording.nodes.texts[node];
  const hasEarlier = (wanted: LineKind, message?: number) => {
    for (let seq = 0; seq < Math.min(event, recording.length); seq++) {
      if (recording.nodeOf(seq) !== node || recording.kindOf(seq) !== wanted) continue;
      if (
        message === undefined
          ? recording.rooms.texts[recording.roomOf(seq)] === room
          : recording.messageOf(seq) === message
      )
        return true;
    }
    return false;
  };
  if (event < recording.length && recording.kindOf(event) !== 'delivered') return undefined;
  if (kind === 'duplicated' && hasEarlier('delivered', recording.messages.numberOf(messageId))) {
    return `if ${name} restarted and forgot the messages that it had delivered, log \`restarted\` at that time`;
  }
  // A client that displays its own messages before they are acknowledged can only appear to violate total order or
  // real-time order.
  if (
    kind === 'out-of-order' &&
    (check === 'total-order' || check === 'real-time') &&
    hasEarlier('broadcast', recording.messages.numberOf(related ?? messageId))
  ) {
    return `if ${name} shows its own messages at once, log \`delivered\` when the server acknowledges them`;
  }
  if (kind !== 'lost' && kind !== 'not-delivered') return undefined;
  if (related === undefined) return 'if the log ends while messages are in flight, use --unfinished';
  if (hasEarlier('joined') || hasEarlier('subscribed') || hasEarlier('delivered')) return undefined;
  return `if ${name} joined after the first message, log \`joined\` at that time`;
}
