/**
 * The rules of src/checker/README.md for lists, edits, deletions and removals. They are simpler here than in the
 * checker, because the histories have one sender, and each request has its outcome before the next event.
 */
import type { EventOf, HistoryEvent } from '../../../../src/checker/index.ts';
import type { Guarantees } from '../../../../src/contract/index.ts';
import { Expected } from '../expected.ts';
import { tombstone } from './histories.ts';

type View = ReturnType<typeof viewOf>;
type Message = View['messages'][number];
type Version = Message['versions'][number];
type List = EventOf<'listed'>;

const end = Number.POSITIVE_INFINITY;

/** Causes come before their consequences. */
export function expectedOf(events: readonly HistoryEvent[], guarantees: Guarantees): Expected {
  const view = viewOf(events, guarantees);
  const expected = new Expected();
  const rules = [excluded, finalRead, newestRead, wholeLists, neverBack, converges, nothingPending];
  for (const message of view.messages) for (const rule of rules) rule(view, message, expected);
  equalStates(view, expected);
  return expected;
}

function viewOf(events: readonly HistoryEvent[], guarantees: Guarantees) {
  const all = <Type extends HistoryEvent['type']>(...types: Type[]) =>
    events.filter((event): event is EventOf<Type> => types.includes(event.type as Type));
  const outcomeOf = (id: string) => all('outcome').find(({ message }) => message === id)!.outcome;
  const messages = all('sent').map((sent) => {
    const changes = all('edit', 'delete').filter(({ message }) => message === sent.message);
    const versions = [sent, ...changes].map(({ seq, content = tombstone, ...request }) => ({
      seq,
      text: content,
      isOriginal: request.type === 'sent',
      isDeletion: request.type === 'delete',
      outcome: outcomeOf('change' in request ? request.change : request.message),
    }));
    const deletion = versions.find(({ isDeletion, outcome }) => isDeletion && outcome !== 'rejected');
    return { id: sent.message, seq: sent.seq, versions, deletion, isAcknowledged: versions[0]!.outcome !== 'unknown' };
  });
  const [removal] = all('removing');
  const lists = all('listed');
  const lastListOf = (node: number) => lists.findLast((list) => list.node === node)!;
  return {
    guarantees,
    all,
    messages,
    lists,
    lastListOf,
    /** The last lists of the clients that are still members. */
    screens: all('joined').flatMap(({ node }) => (node === removal?.node ? [] : lastListOf(node))),
    removal: removal && { ...removal, isAcknowledged: outcomeOf(removal.change) === 'acknowledged' },
    read: all('read').find(({ extent }) => extent === 'final'),
    /** Whether the servers may have forgotten, by `untilSeq`, what happened at `fromSeq`. */
    mayForget: (fromSeq: number, untilSeq = end) =>
      !guarantees.persisted && all('fault').some(({ seq }) => fromSeq < seq && seq < untilSeq),
    bootOf: ({ node, seq }: { node: number; seq: number }) =>
      all('restarted').findLast((restart) => restart.node === node && restart.seq < seq)?.seq ?? -1,
  };
}

/** The entries that are neither pending nor tombstones. */
function settledIn({ entries }: List): readonly string[] {
  return entries.filter(({ isPending, content }) => !isPending && content !== tombstone).map(({ message }) => message);
}

/** Whether the list must have the message, because it is whole or has an older one. */
function covers({ messages }: View, list: List, { seq }: Message): boolean {
  return list.isFromStart || messages.some((older) => older.seq < seq && settledIn(list).includes(older.id));
}

function versionIn({ entries }: List, { id, versions, deletion }: Message): Version | undefined {
  const entry = entries.find(({ message, isPending }) => message === id && !isPending);
  return entry?.content === tombstone ? deletion : versions.find(({ text }) => text === entry?.content);
}

/** Whether the version has certainly taken effect, as far as the history shows before `seq`. */
function isSettled(view: View, message: Message, version: Version, seq = end): boolean {
  return version.isOriginal || (version.outcome === 'acknowledged' && !view.mayForget(message.seq, seq));
}

function lastSettledOf(view: View, message: Message): Version {
  return message.versions.findLast((version) => isSettled(view, message, version))!;
}

/** An edit that may or may not have taken effect can do so at any time, but never after a deletion. */
function mayBeLast(view: View, message: Message, version: Version): boolean {
  const last = lastSettledOf(view, message);
  const isOpen = version.outcome !== 'rejected' && !isSettled(view, message, version);
  return version === last || (isOpen && !last.isDeletion);
}

function versionRead({ read }: View, { id, versions, deletion }: Message): Version | undefined {
  const { content = tombstone } = read?.items.find(({ message }) => message === id) ?? {};
  return read && (content === tombstone ? deletion : versions.find(({ text }) => text === content));
}

/** A removed member gets no message and no edit that is sent after the removal was acknowledged. */
function excluded(view: View, message: Message, expected: Expected): void {
  const { removal, lists } = view;
  if (!removal?.isAcknowledged) return;
  const own = lists.filter(({ node }) => node === removal.node);
  const hasLoggedIn = own.some(
    (list) => view.bootOf(removal) < list.seq && list.seq < removal.seq && settledIn(list).length > 0,
  );
  const leak = own.find((list) => {
    const version = versionIn(list, message);
    return version !== undefined && !version.isDeletion && version.seq > removal.seq;
  });
  if (leak === undefined) return;
  const reason = hasLoggedIn ? 'not-persisted' : 'logging-in';
  if (hasLoggedIn && !view.mayForget(removal.seq, leak.seq)) expected.add('unexpected', message.id);
  else expected.exempt('unexpected', message.id, [reason]);
  expected.allowExemptions('unexpected', message.id, view.mayForget(removal.seq) ? [reason] : []);
}

/** The final read has each acknowledged message, in a version that may be the last. */
function finalRead(view: View, message: Message, expected: Expected): void {
  const { id } = message;
  if (view.read === undefined || !message.isAcknowledged) return;
  // If a crash has erased the message, that does not explain what went wrong before the crash.
  if (view.all('fault').some(({ seq }) => seq > message.seq)) expected.doubtCause('lost', id);
  const version = versionRead(view, message);
  if (version === undefined && view.mayForget(message.seq)) expected.exempt('lost', id, ['not-persisted']);
  else if (version === undefined) expected.add('lost', id, 'unexpected');
  else if (version.outcome !== 'rejected' && !mayBeLast(view, message, version)) expected.add('lost-update', id);
}

/** A read of the newest messages has no gap after its first item. */
function newestRead(view: View, message: Message, expected: Expected): void {
  const { id, seq, deletion, isAcknowledged } = message;
  const ids =
    view
      .all('read')
      .find(({ extent }) => extent === 'newest')
      ?.items.map((item) => item.message) ?? [];
  const isInRange = view.messages.some((older) => older.id === ids[0] && older.seq < seq);
  if (!isAcknowledged || deletion !== undefined || !isInRange || ids.includes(id)) return;
  if (view.mayForget(seq)) expected.exempt('lost', id, ['not-persisted']);
  else expected.add('not-delivered', id, 'lost', 'unexpected');
}

/** After recovery, a list has each message of its range, unless that may be deleted or forgotten. */
function wholeLists(view: View, message: Message, expected: Expected): void {
  const { id, seq } = message;
  const kind = message.isAcknowledged ? 'not-delivered' : 'lost';
  if (message.deletion !== undefined) return;
  if (view.removal !== undefined) expected.allowExemptions(kind, id, ['absent', 'retention', 'not-persisted']);
  for (const screen of view.screens.filter((list) => !settledIn(list).includes(id))) {
    const wasShown = view.lists.some((list) => list.node === screen.node && settledIn(list).includes(id));
    // The sender may mark its message as pending while a change of it has not succeeded.
    const isChanging = screen.node === 1 && message.versions.slice(1).some(({ outcome }) => outcome !== 'acknowledged');
    if (isChanging && screen.entries.some((entry) => entry.message === id)) continue;
    if (!covers(view, screen, message)) expected.exempt(kind, id, wasShown ? [] : ['retention']);
    else if (view.mayForget(seq)) expected.exempt(kind, id, wasShown ? [] : ['not-persisted']);
    else if (!message.isAcknowledged) expected.exempt(kind, id, ['unacknowledged']);
    else expected.add('not-delivered', id, 'lost', 'unexpected');
  }
}

/** The lists that the same process has shown before. */
function earlierOf(view: View, list: List): readonly List[] {
  return view.lists.filter(({ node, seq }) => node === list.node && view.bootOf(list) < seq && seq < list.seq);
}

/** A message that leaves a whole list shows its deletion, unless a message without a deletion has left too. */
function shownIn(view: View, list: List, message: Message): Version | undefined {
  const { deletion } = message;
  const mayBeDeleted = list.isFromStart && list.seq > (deletion?.seq ?? end);
  const earlier = earlierOf(view, list).flatMap(settledIn);
  const dropped = view.messages.filter(
    (each) => earlier.includes(each.id) && !list.entries.some((entry) => entry.message === each.id),
  );
  const hasDropped = mayBeDeleted && dropped.includes(message) && dropped.every((each) => each.deletion !== undefined);
  return versionIn(list, message) ?? (hasDropped ? deletion : undefined);
}

/** Until it restarts, no device goes back from an acknowledged change. */
function neverBack(view: View, message: Message, expected: Expected): void {
  for (const list of view.lists) {
    const version = shownIn(view, list, message);
    if (version === undefined) continue;
    const isFixed = (each: Version) => isSettled(view, message, each, list.seq);
    const earlier = earlierOf(view, list).flatMap((each) => shownIn(view, each, message) ?? []);
    const newer = earlier.filter((each) => each.seq > version.seq && isFixed(each));
    // An edit that may or may not have taken effect can come late, but not after a deletion.
    if (!newer.some(({ isDeletion }) => isDeletion || isFixed(version))) continue;
    if (view.guarantees.order.includes('per-sender')) expected.add('reverted', message.id, 'lost-update');
    else expected.exempt('reverted', message.id, ['unordered']);
  }
}

/** After recovery, each device shows the version of the final read, or else the newest that another user shows. */
function converges(view: View, message: Message, expected: Expected): void {
  const { id, deletion } = message;
  if (message.versions.length === 1) return;
  const diverges = () => expected.add('diverged', id, 'lost', 'lost-update', 'reverted');
  const isGone = (list: List) => covers(view, list, message) && !list.entries.some((entry) => entry.message === id);
  const sightings = view.screens.flatMap((list) => {
    const version = isGone(list) ? deletion : versionIn(list, message);
    return version === undefined ? [] : { node: list.node, version };
  });
  const read = versionRead(view, message);
  const possible = sightings.filter(({ version }) => mayBeLast(view, message, version));
  const ofOthers = possible.filter(({ node }) => node !== 1).map(({ version }) => version);
  const [newest = possible[0]?.version ?? lastSettledOf(view, message)] = ofOthers.sort((a, b) => b.seq - a.seq);
  const last = read !== undefined && mayBeLast(view, message, read) ? read : newest;
  if (read?.outcome === 'rejected') diverges();
  // If only the sender has shown the last version, the servers may never have got it.
  const isShown = view.lists.some((list) => list.node !== 1 && shownIn(view, list, message) === last);
  // Another user may also lack a message that it never had. Only a deletion or a loss explains that.
  const isLacking = last.isDeletion && ofOthers.includes(last) && !view.mayForget(message.seq);
  const isUnproven = last.outcome === 'unknown' && last !== read && !isShown && !isLacking;
  const mayHaveFailed = isUnproven && view.all('fault').length > 0;
  for (const { version } of sightings.filter((each) => each.version !== last)) {
    // The servers may have forgotten the message, and so the newer version, or before they were asked to delete it.
    const isAhead = version.seq > last.seq && view.mayForget(message.seq);
    const isUnsent = last.isDeletion && view.mayForget(message.seq, last.outcome === 'unknown' ? end : last.seq);
    const isForgotten = view.mayForget(last.seq) || (version.outcome !== 'rejected' && (isAhead || isUnsent));
    if (isForgotten)
      expected.exempt('diverged', id, mayHaveFailed ? ['not-persisted', 'unacknowledged'] : ['not-persisted']);
    else if (mayHaveFailed) expected.exempt('diverged', id, ['unacknowledged']);
    else diverges();
  }
}

/** After recovery, only the sender may show its message as pending. */
function nothingPending({ screens }: View, { id }: Message, expected: Expected): void {
  const others = screens.filter(({ node }) => node !== 1);
  if (others.some(({ entries }) => entries.some(({ message, isPending }) => message === id && isPending)))
    expected.add('still-pending', id, 'lost', 'not-delivered', 'diverged');
}

function equalStates(view: View, expected: Expected): void {
  for (const { node, peer } of view.all('compared')) {
    if (view.lastListOf(node).state === view.lastListOf(peer).state) continue;
    if (view.mayForget(0)) expected.exempt('diverged', 'state', ['not-persisted']);
    else expected.add('diverged', 'state');
  }
}
