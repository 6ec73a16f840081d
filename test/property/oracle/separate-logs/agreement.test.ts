/** Without a common clock, only the deliveries around a missing message show that its receiver had to get it. */
import { expect, it } from 'vitest';
import { Expected } from '../expected.ts';
import { histories, ids, verdictOf } from './histories.ts';

/** `isOpen`: the subscriber may have subscribed before a message that it lacks was sent. */
function expectedOf(events: readonly string[]) {
  const expected = new Expected();
  let isOpen = false;
  const places = ids.map((id) => events.indexOf(`delivered ${id}`));
  for (const [nth, id] of ids.entries()) {
    const previous = places.slice(0, nth).findLast((place) => place >= 0);
    const next = places.slice(nth).find((place) => place >= 0);
    if (places[nth]! >= 0 || previous === undefined || next === undefined) continue;
    const isSubscribed = events.lastIndexOf('subscribed', previous) > events.lastIndexOf('unsubscribed', previous);
    const mayBeEarly = events.includes('subscribed') && !isSubscribed;
    isOpen ||= mayBeEarly;
    if (mayBeEarly || events.slice(previous, next).includes('unsubscribed')) expected.exempt('lost', id, ['absent']);
    else expected.add('lost', id);
  }
  return { expected, isOpen };
}

it('agrees with the reference on findings, exemptions and doubts', () => {
  for (const events of histories()) {
    const { expected, isOpen } = expectedOf(events);
    const verdict = verdictOf(events);
    expect(expected.differencesFrom(verdict), events.join('; ')).toEqual([]);
    if (isOpen && verdict.findings.length === 0) expect(verdict.questions, events.join('; ')).not.toEqual([]);
  }
});
