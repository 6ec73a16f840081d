/** The chat window of each client at the cursor. The HTML report draws the same windows. */
import { useMemo } from 'preact/hooks';
import { chatOf } from '../../pictures/chats/chat.ts';
import { type ChatHistory, chatFindingsOf } from '../../pictures/chats/history.ts';
import { chatMarkup } from '../../pictures/chats/window.ts';
import { markup } from '../../pictures/markup.ts';
import { hasHappened, type SceneNode } from '../scene.ts';
import { Embedded } from './embedded.tsx';
import { type Frame, hasOutage } from './frame.ts';
import { screenColumnsOf } from './network.tsx';

const maxBubbles = 50;

export function Chats({ frame }: { readonly frame: Frame }) {
  const { scene, event } = frame;
  const findings = scene.findings.filter((each) => each.messageId !== undefined && hasHappened(each, frame));
  const content = useMemo(() => {
    const clients = scene.nodes.filter(({ role }) => role === 'client');
    const history = historyOf(clients, event);
    const all = findings.map((finding) => chatFindingsOf(history, finding));
    const windows = clients.map(({ id, name, rooms }) => {
      const finding = (all.find(({ affected }) => affected.includes(id)) ?? all[0])?.findingAt(id);
      const chat = chatOf(name, history.eventsOf(id), finding);
      const options = { isDown: hasOutage(frame, name, 'down'), showsRooms: rooms.length > 1 };
      return chatMarkup({ ...chat, bubbles: chat.bubbles.slice(-maxBubbles) }, options);
    });
    return markup`${windows}`;
  }, [scene, event, findings.length]);
  return <Embedded class="chats" style={screenColumnsOf(scene)} content={content} />;
}

function historyOf(clients: readonly SceneNode[], lastEvent: number): ChatHistory {
  const events = new Map(clients.map(({ id, screen }) => [id, screen.filter(({ event }) => event <= lastEvent)]));
  const all = [...events].flatMap(([node, own]) => own.map((each) => ({ node, ...each })));
  const sends = all.filter((each) => each.kind === 'sent');
  const byId = new Map(sends.map(({ node, event, message }) => [message.id, { sender: node, event, message }]));
  return {
    isClient: (node) => events.has(node),
    eventsOf: (node) => events.get(node) ?? [],
    receiversOf: (id) => all.flatMap((each) => (each.kind === 'delivered' && each.message.id === id ? each.node : [])),
    sendOf: (id) => byId.get(id),
  };
}
