import { expect, it } from 'vitest';
import { checkScript } from '../../../support/history-script.ts';
import { accepts, checksOfKinds, describeHistories, rejects } from '../../../support/history-suite.ts';

const two = 'c1 broadcasts a b; s1 s2 apply a b at 1; c1 c2 c3 deliver a b at 1';

// `changes.test.ts` has the histories of a removal.
const covered = checksOfKinds('duplicated', 'altered', 'unexpected').filter(
  (check) => check !== 'excluded' && check !== 'repeated',
);

describeHistories('integrity', covered, [
  rejects('never-broadcast', 'a message from nowhere', 's1 applies z at 1'),
  rejects('never-broadcast', 'a message of another room', 'c1 broadcasts a in side; s1 applies a at 1'),
  rejects(
    'never-broadcast',
    'a client that delivers a message from nowhere',
    'c1 broadcasts a; s1 applies a at 1; c2 delivers z at 1',
  ),
  rejects(
    'never-broadcast',
    'a read of a message of another room',
    `${two}; c1 broadcasts x in side; c2 reads 1 from 2; c2 returns 1 from 2 items x head 2 oldest 1`,
  ),
  rejects(
    'bytes-changed',
    'a message that stands with other bytes',
    'c1 broadcasts a; s1 s2 apply a! at 1; c1 delivers a! at 1',
  ),
  rejects(
    'bytes-changed',
    'a replica that applies other bytes under the same id',
    'c1 broadcasts a; s1 applies a at 1; s2 applies a! at 1',
  ),
  rejects(
    'bytes-changed',
    'a client that delivers other bytes under the same id',
    'c1 broadcasts a; s1 applies a at 1; c1 delivers a at 1; c2 delivers a! at 1',
  ),
  rejects(
    'bytes-changed',
    'a read with other bytes',
    `${two}; c2 reads 1 from 1; c2 returns 1 from 1 items a b! head 2 oldest 1`,
  ),
  rejects(
    'delivered-twice',
    'a client that delivers the same message again',
    'c1 broadcasts a b; s1 applies a b at 1; c2 delivers a b at 1; c2 delivers b at 2',
  ),
  rejects(
    'delivered-twice',
    'a durable client that forgets its newest record',
    `c1 broadcasts a b; s1 applies a b at 1; c2 delivers a b at 1; c2 crashes; c2 boots; c2 resumes 1
       c2 delivers b at 2`,
  ),
  rejects(
    'delivered-twice',
    'a durable client that says nothing when it boots again',
    `c1 broadcasts a b; s1 applies a b at 1; c2 resumes 0; c2 delivers a b at 1; c2 crashes; c2 boots
       c2 delivers a at 1`,
  ),
  rejects(
    'delivered-twice',
    'a client that delivers a message under a second position',
    'c1 broadcasts a b c; s1 applies a b c at 1; c2 delivers a b at 1; c2 delivers a at 3',
  ),
  rejects(
    'delivered-to-non-member',
    'a client that is no member',
    'c1 broadcasts a; s1 applies a at 1; c4 delivers a at 1',
  ),
  rejects(
    'delivered-to-non-member',
    'a member gets what stands before its join',
    'c1 broadcasts a b; c4 wants join j; s1 applies a b at 1; s1 adds c4 by j behind 2; c4 delivers b at 2',
  ),
  rejects(
    'delivered-to-non-member',
    'a member gets what stands behind its leave',
    `c1 broadcasts a b; c3 wants leave l; s1 applies a at 1; s1 removes c3 by l behind 1; s1 applies b at 2
       c3 delivers a b at 1`,
  ),
  rejects(
    'delivered-to-non-member',
    'a member gets what stands between two of its intervals',
    `c1 broadcasts a b c; c3 wants leave l; s1 applies a at 1; s1 removes c3 by l behind 1; s1 applies b at 2
       c3 wants join j; s1 adds c3 by j behind 2; s1 applies c at 3; c3 delivers a b c at 1`,
  ),
  rejects(
    'rejected-yet-delivered',
    'a rejected message is committed all the same',
    'c1 broadcasts a; c1 learns a rejected; s1 applies a at 1',
  ),
  rejects(
    'rejected-yet-delivered',
    'a committed message is rejected',
    'c1 broadcasts a; s1 applies a at 1; c1 learns a rejected',
  ),
  rejects(
    'rejected-yet-delivered',
    'a rejected message is delivered all the same',
    'c1 broadcasts a; c1 learns a rejected; c2 delivers a at 1',
    { observes: [] },
  ),
  rejects(
    'rejected-yet-delivered',
    'a delivered message is rejected',
    'c1 broadcasts a; c2 delivers a at 1; c1 learns a rejected',
    { observes: [] },
  ),
  rejects(
    'acknowledged-and-rejected',
    'acknowledged, then rejected',
    'c1 broadcasts a; c1 learns a acknowledged; c1 learns a rejected',
  ),
  rejects(
    'acknowledged-and-rejected',
    'acknowledged, then unknown, then rejected',
    'c1 broadcasts a; c1 learns a acknowledged; c1 learns a unknown; c1 learns a rejected',
  ),
  rejects(
    'acknowledged-and-rejected',
    'rejected, then acknowledged',
    'c1 broadcasts a; c1 learns a rejected; c1 learns a acknowledged',
  ),

  rejects(
    'bytes-changed',
    'a read of a deleted room with other bytes',
    `${two}; g1 wants delete; c2 reads 1 from 1; s1 deletes behind 2
 c2 returns 1 from 1 items a b! head 2 oldest 1`,
  ),

  accepts(
    'rejected messages are never delivered',
    'c1 broadcasts a b; c1 learns a rejected; s1 applies b at 1; c1 c2 c3 deliver b at 1',
  ),
  accepts(
    'acknowledged is said twice, and a later unknown takes nothing back',
    `c1 broadcasts a; s1 applies a at 1; g1 crashes; g1 boots
       c1 learns a unknown; c1 learns a acknowledged; c1 learns a acknowledged
       c1 learns a unknown; c1 c2 c3 deliver a at 1`,
  ),
  accepts(
    'members may still get what stood in a deleted room',
    `c1 broadcasts a b; s1 applies a b at 1; c1 delivers a b at 1; g1 wants delete; s1 deletes behind 2
       c2 delivers a b at 1; c3 delivers a at 1`,
  ),
  accepts(
    'an unknown outcome, and the message stands once after all',
    `c1 broadcasts a; s1 crashes; s1 boots; c1 learns a unknown; s1 applies a at 1; c1 c2 c3 deliver a at 1
       c1 begins a; c1 learns a acknowledged`,
  ),
]);

it.each([
  ['', /no member ever delivered it in side$/],
  ['c1 delivers a at 1 in side;', /never delivered a in side, which c1 delivered$/],
])('names the room that lacks a message if a client got it in another room: %s', (delivery, sentence) => {
  const history = `c1 broadcasts a in side; c1 learns a acknowledged; c2 delivers a at 1; ${delivery} overdue; ended`;
  const { violations } = checkScript(history, { observes: [] }).findings(true);
  expect(violations.map(({ description }) => description)).toContainEqual(expect.stringMatching(sentence));
});
