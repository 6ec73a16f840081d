import { HubConnectionBuilder } from '@microsoft/signalr';
import { defineClient } from 'tutti/user';

defineClient({
  async connect({ lost }) {
    const hub = new HubConnectionBuilder().withUrl('http://server:8080/chat').build();
    hub.onclose(lost);
    await hub.start();
    return hub;
  },
  send: (hub, { text }) => hub.invoke('Send', text),
  async receive(hub, { after = 0, deliver, closed }) {
    hub.on('message', (text, cursor) => void deliver({ text, cursor }));
    await hub.invoke('Subscribe', after);
    await closed;
  },
  close: (hub) => hub.stop(),
  retry: true,
});
