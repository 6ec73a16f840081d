/** The columns of a race, for a client that queues its sends. */
import { expect, it } from 'vitest';
import { evidenceOf } from '../../../support/chat-evidence.ts';
import {
  asked,
  c1,
  c2,
  db,
  delivers,
  first,
  sender,
  server,
  socket,
  start,
  text,
} from '../../../support/chat-trace.ts';
import type { PartialEntry as Entry } from '../../../support/trace.ts';

const store = socket(server, db);
const timer: Entry = { node: c1, what: 'timer' };
const hold: Entry = { what: 'hold', name: 'link', detail: { connection: `${server}.1`, from: server, forUs: 1e6 } };

/** Each list is one event. c1-1 is held on its way to the store, while c1-2 and c1-3 wait in the client. */
function raceWith(...duringHold: readonly (readonly Entry[])[]) {
  const events = [
    [store.connect],
    [asked('c1-1'), sender.write(c1, text('c1-1'))],
    [sender.read(server, text('c1-1')), store.write(server, text('c1-1'))],
    [asked('c1-2')],
    [hold],
    [asked('c1-3')],
    ...duringHold,
  ];
  const steps = events.map((entries, nth) => {
    const cause = start.length + nth;
    return entries.map((entry) => ({ ...entry, event: cause + 1, cause }));
  });
  return evidenceOf(steps, { kind: 'out-of-order', messageId: 'c1-1', related: 'c1-2', nodes: [c2] });
}

it('a send that only waits in its client is no part of a race', () => {
  expect(raceWith([timer]).race).toBeUndefined();
});

it('the first write of a message belongs to its send, even if a timer has released it', () => {
  const { race, steps } = raceWith(
    [timer],
    [timer, sender.write(c1, text('c1-2'))],
    [sender.read(server, text('c1-2')), first.write(server, text('c1-2'))],
    [first.read(c2, text('c1-2')), delivers(c2, 'c1-2')],
  );
  expect(race?.columns).toEqual(['c1 sends c1-1, on server', 'c1 sends c1-2, on server']);
  expect(steps.find(({ column }) => column === 1)).toMatchObject({ actor: 'c1 → server', text: 'c1-2' });
});
