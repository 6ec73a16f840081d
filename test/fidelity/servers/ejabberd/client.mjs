import { client, xml } from '@xmpp/client';
import { user } from 'tutti/user';

const room = 'general@conference.xmpp';
const xmpp = client({ service: 'xmpp://xmpp:5222', domain: 'xmpp' });
// The echo of a message acknowledges it.
const unacknowledged = new Set();
const outbox = [];
let isInRoom = false;

function flush() {
  for (const text of isInRoom ? outbox.splice(0) : []) {
    unacknowledged.add(text);
    xmpp.send(xml('message', { to: room, type: 'groupchat' }, xml('body', {}, text))).catch(console.log);
  }
}

xmpp.on('error', ({ message }) => console.log(message));
xmpp.on('online', ({ local }) => xmpp.send(xml('presence', { to: `${room}/${local}` })));
xmpp.on('disconnect', () => {
  if (isInRoom) user.unsubscribed('general');
  isInRoom = false;
  for (const text of unacknowledged) user.unknown(text);
  unacknowledged.clear();
});
xmpp.on('stanza', (stanza) => {
  if (stanza.attrs.type !== 'groupchat') return;
  // The room sends its subject at the end of a join (XEP-0045, 7.2.15).
  if (stanza.getChild('subject')) {
    isInRoom = true;
    user.subscribed('general');
    return flush();
  }
  const text = stanza.getChildText('body');
  user.delivered('general', text);
  if (unacknowledged.delete(text)) user.acknowledged(text);
});
user.on('broadcast', ({ text }) => {
  outbox.push(text);
  flush();
});
await xmpp.start().catch(console.log);
