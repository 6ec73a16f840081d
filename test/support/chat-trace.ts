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
