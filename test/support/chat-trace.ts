/** Builds the trace of a small chat by hand: c1 sends through a server to c2. */
import { makeMessage } from '../../src/contract/index.ts';
import type { PartialEntry as Entry } from './trace.ts';

export const [server, c1, c2, db, c3, reader] = [1, 2, 3, 4, 5, 6];
const names = [undefined, 'server', 'c1', 'c2', 'db', 'c3', 'reader'];
export const nodes = names.map((name) => {
  if (name === undefined) return undefined;
  const isClient = name !== 'server' && name !== 'db';
  return { name, program: isClient ? 'client' : name, isClient, isFreshClient: name === 'reader' };
});

export const message = (id: string) => makeMessage(id, 'some words');
export const text = (id: string) => `${id} some words\n`;
export const report = (node: number, name: string, ...detail: unknown[]): Entry => ({
  node,
  what: 'observe',
  name,
  detail,
});
export const delivers = (node: number, id: string) => report(node, 'delivered', 'general', 0, message(id));
export const operation = (node: number, detail: object): Entry => ({ node, what: 'operation', detail });
export const asked = (id: string) => operation(c1, { kind: 'broadcast', room: 'general', message: message(id) });
export const outage = (node: number) => [operation(node, { kind: 'disconnect' }), operation(node, { kind: 'connect' })];
export const leaves = (node: number) => operation(node, { kind: 'disconnect', isVoluntary: true });
export const restart = (node: number): Entry[] => [
  { node, what: 'crash' },
  { node, what: 'boot' },
];

/** The calls of both programs on one connection. `asks` and `answers` are a write and its read. */
export function socket(opener: number, peer: number, nth = 1) {
  const call = (node: number, name: string, detail = {}): Entry => {
    const other = node === opener ? peer : opener;
    return { what: 'socket', node, other, name, detail: { connection: `${opener}.${nth}`, ...detail } };
  };
  const write = (node: number, data: string) => call(node, 'write', { bytes: Buffer.from(data, 'latin1') });
  const read = (node: number, data: string) => call(node, 'read', { length: data.length });
  return {
    call,
    write,
    read,
    connect: call(opener, 'connect'),
    asks: (data: string) => [write(opener, data), read(peer, data)],
    answers: (data: string) => [write(peer, data), read(opener, data)],
  };
}

export const [sender, first, second] = [socket(c1, server), socket(c2, server), socket(c2, server, 2)];
export const start = [sender.connect, first.connect, ...first.asks('subscribe general after 0')];
export const uploaded = (id: string) => [asked(id), ...sender.asks(text(id))];
export const passed = (id: string, on = first) => [...uploaded(id), ...on.answers(text(id)), delivers(c2, id)];
export const acknowledged = (id: string) => [
  ...sender.answers('ok'),
  report(c1, 'outcome', 'general', id, 'acknowledged'),
];
export const reconnect = [first.call(c2, 'close'), second.connect, ...second.asks('subscribe general after 2')];
export const prints = (output: string, node = server) => report(node, 'printed', output);
export const idle = Array.from({ length: 30 }, (): Entry => ({ what: 'timer' }));
export const powerCycle = (node: number): Entry[] => [
  { node, what: 'power-loss' },
  { node, what: 'boot' },
];

export const disk = (name: string, ...diskArguments: unknown[]): Entry => ({ name, diskArguments });
export const writes = (data: string, file = 'log') => disk('write', file, 100, Buffer.from(data, 'latin1'));

/** The server loses power, and with it the message in the file `log`. */
export function losesWrite(id: string, { isNameLost = false, fileSystem = 'ext4', isLookedFor = true } = {}): Entry[] {
  const ranges = [{ before: Buffer.from(text(id)), after: Buffer.alloc(0) }];
  return [
    { what: 'power-loss', name: fileSystem === 'posix' ? fileSystem : undefined },
    { what: 'data-loss', detail: { file: 'log', isNameLost, isLookedFor, ranges } },
  ];
}
