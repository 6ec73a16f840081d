/** Without a common clock, only the deliveries around a missing message show that its receiver had to get it. */
import { expect, it } from 'vitest';
import { Expected } from '../expected.ts';
import { histories, ids, verdictOf } from './histories.ts';

function expectedOf(events: readonly string[]): Expected {
  const expected = new Expected();
  const places = ids.map((id) => events.indexOf(`delivered ${id}`));
  for (const [nth, id] of ids.entries()) {
    const previous = places.slice(0, nth).findLast((place) => place >= 0);
    const next = places.slice(nth).find((place) => place >= 0);
    if (places[nth]! >= 0 || previous === undefined || next === undefined) continue;
    const isSubscribed = events.lastIndexOf('subscribed', previous) > events.lastIndexOf('unsubscribed', previous);
    if (events.includes('subscribed') && !isSubscribed) expected.exempt('lost', id, ['no-common-clock']);
    else if (events.slice(previous, next).includes('unsubscribed')) expected.exempt('lost', id, ['left']);
    else expected.add('lost', id);
  }
  return expected;
}

it('agrees with the reference on findings and exemptions', () => {
  for (const events of histories())
    expect(expectedOf(events).differencesFrom(verdictOf(events)), events.join('; ')).toEqual([]);
});
