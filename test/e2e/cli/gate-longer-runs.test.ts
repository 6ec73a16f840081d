/** The gate tells a bounded loss from an unbounded one, although both searches have the same entry. */
import { describe, expect, it } from 'vitest';
import { chatCheckout, checkout, deliver, gate, syncs } from '../../support/gate.ts';

describe('an entry that the base has too, in longer runs', () => {
  /** Each side loses all six messages. */
  const short = {
    operations: [{ at: '100ms', client: 'c1', broadcast: 'general', count: 6, every: '10ms' }],
    faults: [{ at: '300ms', 'power-loss': 'chat1', restart: '200ms', loses: 'all' }],
  };
  const lostWith = async (change: string, base: string) => {
    const { code, entries } = await gate(chatCheckout(change, short), chatCheckout(base, short));
    return { code, ...entries.find(({ name }) => name === 'lost after power-loss') };
  };

  it('is worse if a bounded loss has become an unbounded one', async () => {
    const lost = await lostWith(syncs.never, syncs.eachSecond(0));
    expect(lost).toMatchObject({ code: 1, status: 'worse', file: expect.any(String), damage: { change: 6, base: 6 } });
  });

  it('stays old if only the moment of each sync has moved', async () => {
    const lost = await lostWith(syncs.eachSecond(400_000), syncs.eachSecond(950_000));
    expect(lost).toMatchObject({ code: 0, status: 'old', longerRuns: { outcome: 'measured' } });
  });

  it('takes one round if nothing has changed', async () => {
    const { status, longerRuns } = await lostWith(syncs.never, syncs.never);
    const rounds = longerRuns?.outcome === 'measured' ? longerRuns.rounds : [];
    expect([status, rounds]).toEqual(['old', [{ change: rounds[0]?.base, base: expect.any(Number) }]]);
    expect(rounds[0]?.change).toBeGreaterThan(3 * 6);
  });

  it('is worse if it needs no fault, and no longer ends', async () => {
    const repeating = (until: number) => checkout({ receive: `${deliver} if (count < ${until}) ${deliver}` });
    expect(await gate(repeating(1e9), repeating(9))).toMatchObject({ code: 1, entries: [{ status: 'worse' }] });
  });
});
