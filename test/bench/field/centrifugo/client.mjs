import { Centrifuge } from 'centrifuge';
import { defineClient } from 'tutti/user';
import websocket from 'ws';

const server = 'centrifugo:8000';
const beginning = { offset: 0, epoch: '' };

defineClient({
  // The driver reconnects and recovers by itself.
  async connect({ signal, lost }) {
    const centrifuge = new Centrifuge(`ws://${server}/connection/websocket`, { websocket });
    signal.addEventListener('abort', () => centrifuge.disconnect());
    centrifuge.on('disconnected', ({ reason }) => lost(reason)).connect();
    await centrifuge.ready();
    return centrifuge;
  },
  // An application's backend would make this call.
  async send(_centrifuge, { room, id, text, signal }) {
    const body = JSON.stringify({ channel: room, data: { text }, idempotency_key: id });
    const response = await fetch(`http://${server}/api/publish`, { method: 'POST', body, signal });
    const { result, error } = await response.json();
    if (!result) throw new Error(error.message);
  },
  receive: (centrifuge, { room, after = beginning, deliver, closed }) =>
    new Promise((resolve, reject) => {
      let { epoch } = after;
      const subscription = centrifuge.newSubscription(room, { since: after });
      subscription.on('subscribed', ({ recovered, streamPosition }) => {
        epoch = streamPosition.epoch;
        if (recovered) return;
        // An application would now load the room from its database. Here the history must suffice.
        reject(new Error('not recovered'));
        subscription.removeAllListeners('publication');
      });
      subscription.on('publication', ({ data, offset }) => deliver({ text: data.text, cursor: { offset, epoch } }));
      subscription.on('unsubscribed', ({ reason }) => reject(new Error(reason))).subscribe();
      closed.then(resolve);
    }),
  close() {},
  retry: true,
});
