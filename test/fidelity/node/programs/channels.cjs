// The behaviour of BroadcastChannel, and the order of its messages among those of ports and among other callbacks.
const { AsyncLocalStorage } = require('node:async_hooks');
const { setImmediate: nextTurn, setTimeout: sleep } = require('node:timers/promises');
const threads = require('node:worker_threads');

const opened = [];

/** A channel that logs each message under `label`. */
function open(name, label, log) {
  const channel = new BroadcastChannel(name);
  if (label) channel.onmessage = ({ data }) => log(`${label}:${data}`);
  opened.push(channel);
  return channel;
}

async function turns(count) {
  for (let turn = 0; turn < count; turn++) await nextTurn();
}

function errorOf(action) {
  try {
    return action();
  } catch ({ name, code, message }) {
    return `${name} ${code} ${message}`;
  }
}

const checks = {
  'reaches the other channels of its name, one channel after the other'(log) {
    const [, second] = [open('a', 'first', log), open('a', 'second', log), open('a', 'third', log)];
    open('b', 'other', log);
    for (const text of [1, 2, 3]) second.postMessage(text);
    open('a', 'late', log);
  },
  'delivers after microtasks and before immediates'(log) {
    const sender = open('a');
    open('a').onmessage = ({ data }) => {
      log(data);
      Promise.resolve().then(() => log(`microtask after ${data}`));
      process.nextTick(log, `tick after ${data}`);
    };
    setImmediate(log, 'immediate');
    sender.postMessage(1);
    sender.postMessage(2);
    queueMicrotask(() => log('microtask'));
  },
  'reaches a later channel in the same turn, and an earlier one in the next'(log) {
    const [early, middle] = [open('a', 'early', log), open('a'), open('a', 'late', log)];
    middle.onmessage = () => {
      setImmediate(log, 'immediate');
      open('a', 'new', log);
      middle.postMessage('answer');
    };
    early.postMessage('question');
    turns(5).then(() => open('a').postMessage('again'));
    setImmediate(() => (middle.onmessage = null));
  },
  'takes turns with ports in the order of creation'(log) {
    const [sender] = [open('a'), open('a', 'before', log)];
    const { port1, port2 } = new MessageChannel();
    opened.push(port1);
    open('a', 'after', log);
    port2.on('message', (data) => log(`port:${data}`));
    for (const text of [1, 2]) for (const each of [port1, sender]) each.postMessage(text);
  },
  'drops messages at its own close, but not at that of the sender'(log) {
    const [sender, closed, closing] = [open('a'), open('a', 'closed', log), open('a'), open('a', 'open', log)];
    closing.onmessage = ({ data }) => closing.close(log(`closing:${data}`));
    sender.postMessage(1);
    sender.postMessage(2);
    sender.close();
    closed.close();
  },
  'keeps a message for a listener only until the next turn'(log) {
    const [sender, prompt, late] = [open('a'), open('a'), open('a')];
    sender.postMessage(1);
    prompt.addEventListener('message', ({ data }) => log(`prompt:${data}`));
    setImmediate(() => late.addEventListener('message', ({ data }) => log(`late:${data}`)));
  },
  'clones each message for each receiver'(log) {
    const sender = open('a');
    const value = { map: new Map([[1, new Date(0)]]), bytes: Uint8Array.of(1), list: [] };
    for (const receiver of [open('a'), open('a')])
      receiver.onmessage = (event) => {
        event.data.list.push('seen');
        log([event.data, event.type, event.target === receiver, event instanceof MessageEvent, event.ports]);
      };
    sender.postMessage(value);
    value.list.push('too late');
  },
  'can be read synchronously'(log) {
    const [sender, receiver] = [open('a'), open('a', 'listener', log)];
    for (const text of [undefined, 2]) sender.postMessage(text);
    log([threads.receiveMessageOnPort(receiver), threads.receiveMessageOnPort(sender)]);
  },
  'runs listeners in the context of its creation'(log) {
    const storage = new AsyncLocalStorage();
    storage.run('creation', () => open('a')).onmessage = () => log(storage.getStore());
    storage.run('send', () => open('a').postMessage(1));
  },
  'lets other callbacks run during an endless exchange'(log) {
    let count = 0;
    const pair = [open('a'), open('a')];
    for (const channel of pair) channel.onmessage = () => ++count < 50 && channel.postMessage(0);
    pair[0].postMessage(0);
    setImmediate(() => setImmediate(() => log(count)));
  },
  'survives a listener that throws'(log) {
    const onError = ({ message }) => log(`uncaught ${message}`);
    process.on('uncaughtException', onError);
    turns(5).then(() => process.off('uncaughtException', onError));
    open('a').onmessage = ({ data }) => {
      throw new Error(data);
    };
    const sender = open('a');
    for (const text of [1, 2]) sender.postMessage(text);
  },
  'is the class of Node'(log) {
    class Tabs extends BroadcastChannel {}
    const [channel, tabs] = [open(7), new Tabs('tabs')];
    tabs.close();
    log([channel, channel.name, `${channel}`, tabs instanceof Tabs, channel instanceof EventTarget]);
    log([channel.constructor === BroadcastChannel, threads.BroadcastChannel === BroadcastChannel]);
    log(errorOf(() => new BroadcastChannel()));
    log(errorOf(() => new BroadcastChannel(Symbol('name'))));
    log(errorOf(() => BroadcastChannel('a')));
    log(errorOf(() => channel.postMessage()));
    log(errorOf(() => channel.postMessage(() => {})));
    log(errorOf(() => tabs.postMessage(1)));
    log(errorOf(() => threads.receiveMessageOnPort(undefined)));
  },
};

async function main() {
  for (const [title, check] of Object.entries(checks)) {
    await sleep(1);
    console.log(title);
    check((value) => console.log(' ', value));
    await turns(100);
    for (const channel of opened.splice(0)) channel.close();
  }
  // Only the referenced channel keeps the process alive, and a message for an unreferenced one does not.
  const [referenced, sender] = [open('a'), open('b').unref()];
  open('b', 'unreferenced', console.log).unref();
  setTimeout(() => {
    sender.postMessage('while alive');
    setImmediate(() => referenced.close());
  }, 20).unref();
  process.once('beforeExit', () => sender.postMessage('at the exit'));
}

main();
