/** Draws chat windows as HTML, for the report and for `play`. This file also runs in the browser. */
import { formatTime } from '../diagram-data.ts';
import { type Markup, markup } from '../markup.ts';
import type { Bubble, Chat } from './chat.ts';
import type { FindingChats } from './finding-chats.ts';

export function findingChatsMarkup({ chats, scope }: FindingChats): Markup {
  return markup`<section class="seen"><h3>What the clients saw <small>${scope}</small></h3>
<div class="chats">${chats.map((chat) => chatMarkup(chat))}</div></section>`;
}

interface WindowOptions {
  readonly isDown?: boolean;
  readonly showsRooms?: boolean;
}

export function chatMarkup({ client, isRead, problem, bubbles }: Chat, options: WindowOptions = {}): Markup {
  const items = bubbles.map((bubble) => bubbleMarkup(bubble, options));
  const classes = `chat${problem === undefined ? '' : ' affected'}${options.isDown ? ' down' : ''}`;
  return markup`<section class="${classes}" aria-label="Screen of ${client}">
<h4>${client} ${isRead ? 'reads the history' : 'sees'} ${problem !== undefined && markup`<span class="bad">✗ ${problem}</span>`}</h4>
<div><ol>${items}</ol></div></section>`;
}

function bubbleMarkup(bubble: Bubble, { showsRooms = false }: WindowOptions): Markup {
  const { kind, id, text, room, atUs, facts, mark, isPending } = bubble;
  if (kind === 'note') return markup`<li class="is-note">${text}</li>`;
  const state = kind === 'sent' && (isPending ? 'pending' : 'sent');
  const label = [facts === undefined && state, showsRooms && room, text !== '' && id].filter(Boolean).join(' ');
  const details = [state, atUs !== undefined && `at ${formatTime(atUs)}`].filter(Boolean).join(' ');
  const footer =
    facts &&
    markup`<p>${mark !== undefined && markup`<b>✗ ${mark}</b> `}${[details, ...facts].filter(Boolean).join(', ')}</p>`;
  const classes = `is-${kind}${facts === undefined ? '' : ' of-finding'}${mark === undefined ? '' : ' marked'}`;
  return markup`<li class="${classes}" style="--hue:${hueOf(id)}"><span>${text || id}</span> <small>${label}</small>${footer}</li>`;
}

/** Derives a colour from the message id, so a message looks the same everywhere. Red is reserved for violations. */
export function hueOf(messageId: string): number {
  const hash = [...messageId].reduce((sum, letter, index) => sum + letter.charCodeAt(0) * (29 + 50 * index), 0);
  return 55 + (hash % 290);
}
