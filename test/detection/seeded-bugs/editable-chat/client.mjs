// Builds its list from the server's events, and shows its own edits and deletions at once.
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { defineClient, Rejected } from 'tutti/user';

const { MISTAKE, STYLE } = process.env;

/** By device. A store outlives its connections. */
const stores = new Map();

async function post({ user }, body, signal) {
  const response = await new Promise((resolve, reject) => {
    const outgoing = request('http://server:3000', { method: 'POST', agent: false, signal }, resolve);
    outgoing.on('error', reject).end(JSON.stringify({ ...body, user }));
  });
  if (response.statusCode === 403) throw new Rejected('forbidden');
  return response;
}

async function write(store, { signal, ...event }) {
  (await post(store, event, signal)).resume();
}

/** The optimistic version stays until the server's event replaces it, or the change fails. */
async function change(store, event) {
  const optimistic = STYLE === 'rejects-some' || MISTAKE === 'keeps-optimistic' ? store.optimistic : new Map();
  const earlier = optimistic.get(event.id);
  optimistic.set(event.id, event);
  store.report();
  try {
    await write(store, event);
  } catch (error) {
    if (earlier !== undefined && !store.seen.has(earlier.text)) optimistic.set(event.id, earlier);
    else if (MISTAKE !== 'keeps-optimistic') optimistic.delete(event.id);
    store.report();
    throw error;
  }
}

function apply(store, event) {
  const { kind, id, text } = event;
  if (kind === 'send' || store.messages.has(id)) store.messages.set(id, event);
  if (kind === 'send') store.originals.set(id, event);
  if (kind === 'send' || (kind === 'edit' && MISTAKE === 'counts-edits' && store.isLive)) store.count++;
  store.seen.add(text);
  if (store.optimistic.get(id)?.text === text) store.optimistic.delete(id);
}

/** Shows the original for a moment, as a late answer of a download would. */
function flicker(store, event) {
  const { id } = event;
  if (store.messages.get(id) !== event) return;
  store.messages.set(id, store.originals.get(id));
  store.report();
  store.messages.set(id, event);
  store.report();
}

function listOf({ messages, optimistic }) {
  return [...messages].flatMap(([id, known], index) => {
    const { kind, text } = optimistic.get(id) ?? known;
    if (kind !== 'delete') return text;
    if (STYLE !== 'placeholders') return [];
    return index % 2 === 0 ? 'This message was deleted' : `${id} [deleted]`;
  });
}

async function follow(store, { deliver, signal }) {
  const isBounded = STYLE === 'bounded-list';
  const list = () => listOf(store).slice(isBounded ? -8 : 0);
  store.report = () => deliver({ list: list(), fromStart: !isBounded, state: { count: store.count } });
  store.isLive = false;
  const input = await post(store, { kind: 'follow', after: store.cursor }, signal);
  for await (const line of createInterface({ input })) {
    const event = JSON.parse(line);
    store.cursor = event.cursor ?? store.cursor;
    if (event.kind === 'caught-up') store.isLive = true;
    else if (event.kind !== 'kick') apply(store, event);
    if (MISTAKE === `undoes-${event.kind}` && store.isLive) setTimeout(() => flicker(store, event), 100);
    if (store.isLive) store.report();
  }
}

/** As an SDK that reconnects by itself, and knows nothing of a removal. */
async function followForEver(store, subscription) {
  while (!subscription.signal.aborted) {
    await follow(store, subscription).catch(() => {});
    await new Promise((resolve) => setTimeout(resolve, 1_000));
  }
}

defineClient({
  connect({ name, device }) {
    const empty = { messages: new Map(), originals: new Map(), optimistic: new Map(), seen: new Set(), count: 0 };
    if (!stores.has(device)) stores.set(device, { user: name, ...empty, report() {}, close() {} });
    return stores.get(device);
  },
  retry: true,
  send: (store, message) => write(store, { kind: 'send', ...message }),
  edit: (store, edit) => change(store, { kind: 'edit', ...edit }),
  delete: (store, deletion) => change(store, { kind: 'delete', ...deletion }),
  kick: (store, removal) => write(store, { kind: 'kick', ...removal }),
  receive: STYLE === 'follows-again' ? followForEver : follow,
});
