import { requests } from '../../../../src/checker/invariants/requests.ts';
import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

const two = 'c1 broadcasts a b; s1 s2 apply a b at 1; c1 c2 c3 deliver a b at 1';

describeHistories('requests', Object.keys(requests.checks), [
  rejects(
    'membership-twice',
    'a join that takes effect at two positions',
    'c1 broadcasts a; c4 wants join j; s1 adds c4 by j behind 0; s1 applies a at 1; s1 adds c4 by j behind 1',
  ),
  rejects(
    'resumed-late',
    'a client that reports its cursor in the middle of a incarnation',
    `c1 broadcasts a b; s1 applies a b at 1; c2 resumes 0; c1 c2 c3 deliver a at 1; c2 resumes 2
       c1 c3 deliver b at 2`,
  ),
  rejects(
    'resumed-late',
    'a client that reports its cursor late in its second incarnation',
    `c1 broadcasts a b; s1 applies a b at 1; c2 resumes 0; c1 c2 c3 deliver a at 1; c2 crashes; c2 boots
       c2 resumes 1; c2 delivers b at 2; c2 resumes 2`,
  ),
  rejects(
    'membership-out-of-place',
    'a join behind what nobody has applied',
    'c4 wants join j; s1 adds c4 by j behind 1',
  ),
  rejects(
    'membership-out-of-place',
    'a join before the leave that it follows',
    `c1 broadcasts a; s1 applies a at 1; c1 c2 deliver a at 1; c3 wants leave l; c3 wants join j
       s1 removes c3 by l behind 1; s1 adds c3 by j behind 0`,
  ),
  rejects(
    'membership-out-of-place',
    'a leave behind what nobody has applied',
    'c3 wants leave l; s1 removes c3 by l behind 1',
  ),
  rejects(
    'membership-out-of-place',
    'a leave is reported after something behind it was delivered',
    `c1 broadcasts a b; c3 wants leave l; s1 applies a b at 1; c3 delivers a b at 1
       s1 removes c3 by l behind 1`,
  ),
  rejects('membership-unasked', 'a join that nobody asked for', 's1 adds c4 by j behind 0'),
  rejects('membership-unasked', 'a join by the request of somebody else', 'c3 wants join j; s1 adds c4 by j behind 0'),
  rejects('membership-unasked', 'a join by a request to leave', 'c4 wants leave l; s1 adds c4 by l behind 0'),
  rejects(
    'membership-twice',
    'a leave that takes effect differently on two replicas',
    `c1 broadcasts a; c3 wants leave l; s1 removes c3 by l behind 0; s2 applies a at 1
       s2 removes c3 by l behind 1`,
  ),
  rejects(
    'membership-unasked',
    'a leave from another room than was asked for',
    'c1 wants leave l in side; s1 removes c1 by l behind 0',
  ),
  rejects(
    'membership-out-of-place',
    'a join that takes effect in a deleted room',
    'g1 wants delete; c4 wants join j; s1 deletes behind 0; s1 adds c4 by j behind 0',
  ),
  rejects('read-unasked', 'a read that nobody asked for', `${two}; c2 returns 1 from 1 items a b head 2 oldest 1`),
  rejects(
    'read-unasked',
    'a read that another client was asked for',
    `${two}; c1 reads 1 from 1; c2 returns 1 from 1 items a b head 2 oldest 1`,
  ),
  rejects('read-unasked', 'a read that begins in another room', `${two}; c1 wants read 1 from 1; c1 starts 1 in side`),

  accepts(
    'a durable client reports its cursor twice when it boots, room by room',
    `c1 broadcasts a; s1 applies a at 1; c1 c2 c3 deliver a at 1; c2 crashes; c2 boots; c2 resumes 1
       c2 resumes 1; c2 resumes 0 in side`,
  ),
  accepts(
    'a join behind what is not delivered yet, where replicas do not say what they apply',
    'c4 wants join j; s1 adds c4 by j behind 2',
    { observes: ['memberJoined', 'memberLeft'] },
  ),
  accepts(
    'every replica reports a join and a leave, again after each restart',
    `c1 broadcasts a; c4 wants join j; s1 s2 add c4 by j behind 0; s1 s2 apply a at 1
       c1 c2 c3 c4 deliver a at 1; c4 wants leave l; s1 s2 remove c4 by l behind 1; s2 crashes; s2 boots
       s2 adds c4 by j behind 0; s2 applies a at 1; s2 removes c4 by l behind 1`,
  ),
  accepts(
    'two joins by two requests',
    `c4 wants join j1; c4 wants leave l; c4 wants join j2; s1 adds c4 by j1 behind 0
       s1 removes c4 by l behind 0; s1 adds c4 by j2 behind 0; c1 broadcasts a; s1 applies a at 1
       c1 c2 c3 c4 deliver a at 1`,
  ),
]);
