/** A search with a base fails a change only for its own bugs. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { explore } from '../../../src/api/index.ts';
import { chatCheckout, checkout, deliver, gate, syncs, twice } from '../../support/gate.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';

const accept = (change: string, file: string) => tuttiIn(change, ['accept', file, '--reason', 'a ticket']);

it("passes an entry that the base's report covers", async () => {
  const result = await gate(checkout({ receive: twice }), checkout({ receive: twice }));
  expect(result).toMatchObject({ code: 0, entries: [{ status: 'old' }] });
});

it("passes an entry that the base shows only in the change's case", async () => {
  const result = await gate(
    checkout({ keys: { network: { duplicate: '50%' }, workload: { broadcasts: 20 } } }),
    checkout(),
  );
  expect(result).toMatchObject({ code: 0, entries: [{ status: 'old' }] });
});

it('fails a new entry until it is accepted', async () => {
  const change = checkout({ receive: twice });
  const base = checkout();
  const result = await gate(change, base);
  expect(result).toMatchObject({ code: 1, entries: [{ status: 'new' }] });
  await accept(change, result.entries[0]!.file);
  expect((await gate(change, base)).code).toBe(0);
});

it('fails an entry that affects 20 more messages, even if it is known', async () => {
  const keys = { workload: { senders: ['c1'], broadcasts: 6 } };
  const base = checkout({ keys, receive: `${deliver} if (message.id === 'c1-1') ${deliver}` });
  const change = checkout({ keys, receive: `${deliver} if (/^c1-[1-6]$/.test(message.id)) ${deliver}` });
  expect(await gate(change, base)).toMatchObject({ code: 0, entries: [{ status: 'old' }] });
  const worse = { code: 1, entries: [{ status: 'worse' }] };
  const result = await gate(change, base, ['--seeds', '4']);
  expect(result).toMatchObject(worse);
  await accept(change, result.entries[0]!.file);
  expect(await gate(change, base, ['--seeds', '4'])).toMatchObject(worse);
});

it('fails a removed sync, although a moved power loss makes the base fail too', async () => {
  const { code, entries } = await gate(chatCheckout(syncs.never), chatCheckout(syncs.after(200_000)), ['--seeds', '4']);
  expect(code).toBe(1);
  expect(entries).toContainEqual(
    expect.objectContaining({
      name: 'lost after power-loss',
      status: 'new',
      trial: expect.objectContaining({ base: 1 }),
    }),
  );
});

it('passes a change whose search hits an old race, which the search of the base misses', async () => {
  const faultAt = (at: string) => ({ faults: [{ at, 'power-loss': 'chat1', restart: '200ms', loses: 'all' }] });
  const change = chatCheckout(syncs.after(450_000), faultAt('6.3s'));
  const { code, entries } = await gate(change, chatCheckout(syncs.after(500_000), faultAt('7s')));
  expect([code, entries[0]]).toMatchObject([0, { status: 'old', trial: { variations: 10, base: 10, change: 10 } }]);
});

it('fails a known entry that most variations show, but not in the base, unless the change accepts it', async () => {
  const keys = { known: [{ finding: 'duplicated', after: 'no-fault', reason: 'seen once' }] };
  const change = checkout({ receive: twice, keys });
  const worse = { status: 'worse', file: expect.any(String), trial: { variations: 9, base: 0, change: 9 } };
  expect(await gate(change, checkout({ keys }))).toMatchObject({ code: 1, entries: [worse] });
  expect(await gate(change, checkout())).toMatchObject({ code: 0, entries: [{ status: 'known' }] });
});

it('does not pass if an old finding halts the only run', async () => {
  const halting = () => checkout({ receive: 'throw new Error();' });
  expect(await gate(halting(), halting())).toMatchObject({ code: 3, entries: [{ status: 'old' }] });
});

it('is an option of explore()', async () => {
  const file = join(checkout({ receive: twice }), 'tutti.yaml');
  expect((await explore(file, { seeds: 1, base: checkout({ receive: twice }) })).verdict).toBe('passed');
  expect((await explore(file, { seeds: 1, base: checkout() })).verdict).toBe('failed');
});

it('begins its report with a weaker claim', async () => {
  const change = checkout({ receive: twice, claim: "delivery: 'at-least-once'" });
  const { code, out } = await tuttiIn(change, ['explore', '-w', '0', '--seeds', '1', '--base', checkout()]);
  expect(out).toMatch(/^this change weakens the guarantees: exactly-once to at-least-once\n/);
  expect(code).toBe(0);
});

it('stops if the base is missing', async () => {
  const { code, err } = await tuttiIn(checkout(), ['explore', '--base', 'absent']);
  expect([code, err]).toEqual([2, expect.stringContaining('there is no checkout in absent')]);
});
