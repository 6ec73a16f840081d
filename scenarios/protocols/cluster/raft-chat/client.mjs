// One person in the chat. Retries and reconnects are the work of tutti/client.
import { hostname } from 'node:os';
import { connect } from 'tutti/client';
import { user } from 'tutti/user';

const chat = connect({
  url: ['ws://gw1:7400', 'ws://gw2:7400'],
  token: `simulated-token-of-${hostname()}`,
  timeoutMs: Infinity,
  onMessage: ({ room, text, position }) => user.delivered(room, text, position),
});

user.on('broadcast', async ({ room, text }) => {
  const { outcome, reason } = await (await chat).send(room, text);
  if (outcome === 'acknowledged') user.acknowledged(text);
  if (outcome === 'rejected') user.rejected(text, reason);
  if (outcome === 'unknown') user.unknown(text);
});
