import { EventEmitter, on, once } from 'node:events';
import { defineClient } from 'tutti/user';
import WebSocket from 'ws';

const identifier = JSON.stringify({ channel: 'ChatChannel' });

defineClient({
  async connect({ signal, lost }) {
    const socket = new WebSocket('ws://server:3000/cable').on('error', lost).on('close', lost);
    const events = new EventEmitter();
    socket.on('message', (data) => {
      const { type = 'list', message } = JSON.parse(data);
      events.emit(type, message);
    });
    const command = (command, data) => socket.send(JSON.stringify({ command, identifier, data: JSON.stringify(data) }));
    await once(events, 'welcome', { signal });
    command('subscribe');
    await once(events, 'confirm_subscription', { signal });
    return {
      /** Without a text, it only asks for the list. Yields each later list. */
      speak(text) {
        command('message', { action: 'speak', text });
        return on(events, 'list', { signal });
      },
      close: () => socket.terminate(),
    };
  },
  async send({ speak }, { text }) {
    for await (const [list] of speak(text)) if (list.includes(text)) return;
  },
  async *receive({ speak }, { after = 0 }) {
    for await (const [list] of speak()) for (const text of list.slice(after)) yield { text, cursor: ++after };
  },
  retry: true,
});
