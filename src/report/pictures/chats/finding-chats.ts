/**
 * Chooses the few clients whose chat windows show a finding, and cuts each window to the bubbles around its messages.
 * So the result has the same size for a room of 3 and of 100,000.
 */
import type { NodeId, Violation } from '../../../contract/index.ts';
import { pluralize } from '../../format.ts';
import { type Bubble, type Chat, type ChatEvent, chatOf, rivalOf } from './chat.ts';
import { type ChatHistory, chatFindingsOf } from './history.ts';

export interface FindingChats {
  readonly chats: readonly Chat[];
  /** Says which part of the run the windows show. */
  readonly scope: string;
}

export interface RecordedHistory extends ChatHistory {
  /** Without the fresh clients, which only read the history at the end. */
  readonly clientCount: number;
  /** False if early or late events are left out. */
  readonly isWhole: boolean;
  nameOf(node: NodeId): string;
}

const maxAffected = 2;
const maxChats = 4;
/** The bubbles on each side of a message of the finding. */
const neighbors = 2;
/** A client may have a hundred copies of one message. */
const maxCopies = 3;

/** Returns undefined if the finding is about no message, or if no window would show it. */
export function findingChatsOf(history: RecordedHistory, finding: Violation): FindingChats | undefined {
  const { messageId, room } = finding;
  if (messageId === undefined) return undefined;
  const { affected, findingAt } = chatFindingsOf(history, finding);
  const named = finding.nodes.filter(history.isClient);
  const ids = [messageId, rivalOf(finding)].filter((id) => id !== undefined);
  const sender = history.sendOf(messageId)?.sender;
  const witnessOf = (id: string) => {
    const others = history.receiversOf(id).filter((node) => !affected.includes(node));
    return named.find((node) => others.includes(node)) ?? others.find((node) => node !== sender) ?? others[0];
  };
  // An affected client already shows the second message.
  const witnesses = (affected.length > 0 ? [messageId] : ids).map(witnessOf);
  // In a part of a run, a client may only seem to lack a message.
  const others = [...witnesses, history.isWhole ? sender : undefined].filter((node) => node !== undefined);
  const clients = [...new Set<NodeId>([...affected.slice(0, maxAffected), ...others])].slice(0, maxChats);

  const isShown = (each: ChatEvent) => {
    if (each.kind === 'sent') return ids.includes(each.message.id);
    return each.kind === 'note' || room === undefined || each.room === room;
  };
  const chats = clients
    .map((node) => chatOf(history.nameOf(node), history.eventsOf(node).filter(isShown), findingAt(node)))
    .filter(({ bubbles }) => bubbles.some(({ facts }) => facts !== undefined))
    .map((chat) => ({ ...chat, bubbles: excerptOf(chat.bubbles, history.isWhole) }));
  if (chats.length === 0) return undefined;
  const scope = [
    room !== undefined && `room ${room}`,
    history.clientCount > chats.length && `the run has ${pluralize(history.clientCount, 'client')}`,
    !history.isWhole && 'only a part of the long run is recorded',
  ];
  return { chats, scope: scope.filter(Boolean).join('; ') };
}

/** Replaces each stretch of bubbles that is far from the finding's messages with a note. */
function excerptOf(bubbles: readonly Bubble[], isWhole: boolean): readonly Bubble[] {
  const ofFinding = bubbles.flatMap(({ facts }, place) => (facts === undefined ? [] : place));
  const centers = [...ofFinding.slice(0, maxCopies), bubbles.findIndex(({ mark }) => mark !== undefined)];
  const isNear = (place: number) => centers.some((center) => center >= 0 && Math.abs(center - place) <= neighbors);
  const excerpt: Bubble[] = [];
  let hidden: Bubble[] = [];
  const addHidden = () => {
    const count = hidden.filter(({ kind }) => kind !== 'note').length;
    const text = isWhole && count > 0 ? `⋮ ${pluralize(count, 'message')}` : '⋮';
    const note: Bubble = { kind: 'note', id: '', text, event: 0 };
    excerpt.push(...(hidden.length > 1 ? [note] : hidden));
    hidden = [];
  };
  for (const [place, bubble] of bubbles.entries()) {
    if (isNear(place)) addHidden();
    (isNear(place) ? excerpt : hidden).push(bubble);
  }
  addHidden();
  return excerpt;
}
