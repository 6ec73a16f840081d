import { once } from 'node:events';
import { get } from 'node:http';
import { createInterface } from 'node:readline';
import { defineClient } from 'tutti/user';

defineClient({
  async send(_, { id, text }) {
    await fetch('http://server:3000/', { method: 'POST', body: JSON.stringify({ key: id, text }) });
  },
  async *receive(_, { after = 0, signal }) {
    const [input] = await once(get(`http://server:3000/events?after=${after}`, { signal }), 'response');
    let cursor = after;
    for await (const line of createInterface({ input }))
      if (line.startsWith('data: ')) yield { text: JSON.parse(line.slice('data: '.length)), cursor: ++cursor };
  },
});
