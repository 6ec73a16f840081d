/** The source of `uniform-reliable` as a user's own protocol, plain and with `async` handlers. */
import { readFileSync } from 'node:fs';

export const plainSource = readFileSync('src/protocols/textbook/uniform-reliable.ts', 'utf8').replace(
  '../../contract/index.ts',
  'tutti/contract',
);

export const receiveHead = 'receive(from, { message }) {';

/** Each handler awaits once. */
export const asyncSource = plainSource
  .replace(receiveHead, `async ${receiveHead} await 0;`)
  .replace('broadcast: relay', 'broadcast: async (each) => relay(await each)');
