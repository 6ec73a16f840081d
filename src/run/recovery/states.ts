/**
 * Checks at the end of a run that all devices of a user report the same `state`. Each device is compared with a newly
 * started device of that user. If new devices get no history, it is compared with the user's first device instead. This
 * check runs before the history reads, because the logins of their clients may change the state.
 */
import { itemAt } from '../../base/lists.ts';
import type { NodeId, RoomId } from '../../contract/index.ts';
import type { NewDevice, ReadBack } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { FinalReads } from '../result.ts';
import { awaitReaders, FreshClient, type ReaderContext } from './fresh-client.ts';

type Context = ReaderContext & { readonly readBack: ReadBack };

/** Two devices of a user that must have the same state of the room. */
interface Pair {
  readonly node: NodeId;
  readonly peer: NodeId;
  readonly room: RoomId;
}

export function* compareStates(context: Context): Coroutine<FinalReads['states']> {
  const { checker, guarantees, wait, readBack } = context;
  const { messages } = checker;
  const users = readBack.newDevices().filter((user) => pairsOf(user, user.node, context).length > 0);
  if (users.length === 0) return 'none';
  // Skip the comparison if a message is wrong or missing, because that could explain any difference.
  if (messages.hasViolation || messages.queries.hasDeclaredLosses || checker.pending() !== undefined) return 'skipped';
  const hasHistory = guarantees.history !== 'none';
  const pairsByUser = users.map((user) => pairsOf(user, hasHistory ? user.node : itemAt(user.devices, 0), context));
  const agree = (pairs: readonly Pair[]) =>
    pairs.every(({ node, peer, room }) => messages.queries.haveEqualStates(node, peer, room));
  const readers = (hasHistory ? users : []).map((user, index) => {
    const pairs = itemAt(pairsByUser, index);
    return new FreshClient(context, user, [...new Set(pairs.map(({ room }) => room))], () => agree(pairs));
  });
  const pairs = pairsByUser.flat();
  yield* hasHistory ? awaitReaders(wait, readers) : wait.until(() => agree(pairs));
  const answered = pairs.filter(({ peer, room }) => messages.queries.stateOf(peer, room) !== undefined);
  for (const pair of answered) checker.history.add({ type: 'compared', ...pair });
  if (answered.length < pairs.length) return 'unanswered';
  return pairs.length > 0 ? 'compared' : 'skipped';
}

/**
 * Returns the comparisons to make: `peer` against each of the user's other devices, in each room where that device is a
 * member and has reported its state. Only the rooms of the user's first device count, because a new device joins those.
 */
function pairsOf({ devices }: NewDevice, peer: NodeId, { checker: { messages } }: Context): readonly Pair[] {
  const rooms = [...messages.rooms.values()].filter((room) => room.receiverOf(itemAt(devices, 0))?.state === 'member');
  return rooms.flatMap((room) =>
    devices
      .filter((node) => node !== peer && room.receiverOf(node)?.state === 'member')
      .filter((node) => messages.queries.stateOf(node, room.name) !== undefined)
      .map((node) => ({ node, peer, room: room.name })),
  );
}
