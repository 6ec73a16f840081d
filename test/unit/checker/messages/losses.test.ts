import { accepts, checksOfKinds, describeHistories, rejects } from '../../../support/history-suite.ts';

const settled = 'c1 broadcasts a b c; s1 applies a b c at 1; c1 c2 c3 deliver a b c at 1; healed; settled';
const two = 'c1 broadcasts a b; s1 s2 apply a b at 1; c1 c2 c3 deliver a b at 1';

describeHistories(
  'losses',
  [...checksOfKinds('lost', 'not-delivered', 'unresolved'), 'overdue'],
  [
    rejects(
      'uniformity',
      'a message that only clients got that crash for good',
      'c1 broadcasts a; c2 delivers a at 1; c1 c2 crash; c1 c2 retire; healed; overdue',
      { observes: [] },
    ),
    rejects(
      'undelivered',
      'one member lacks what the others delivered',
      'c1 broadcasts a b; s1 applies a b at 1; c1 c2 deliver a b at 1; c3 delivers a at 1; overdue',
    ),
    rejects(
      'undelivered',
      'who delivered crashed, and everyone else lacks it',
      'c1 broadcasts a; s1 applies a at 1; c2 delivers a at 1; c2 crashes; overdue',
    ),
    rejects(
      'undelivered',
      'a member that skipped a message and goes on',
      `c1 broadcasts a b c; s1 applies a b c at 1; c1 c2 deliver a b c at 1; c3 delivers a at 1
       c3 delivers c at 3; overdue`,
    ),
    rejects(
      'undelivered',
      'a member that joined lacks what follows its join',
      `c1 broadcasts a b; c4 wants join j; s1 applies a at 1; s1 adds c4 by j behind 1; s1 applies b at 2
       c1 c2 c3 deliver a b at 1; overdue`,
    ),
    rejects(
      'undelivered',
      'a member that joined again lacks what follows its second join',
      `c1 broadcasts a b; s1 applies a at 1; c3 wants leave l; c3 wants join j; s1 removes c3 by l behind 1
       s1 adds c3 by j behind 1; s1 applies b at 2; c1 c2 deliver a b at 1; overdue`,
    ),
    rejects(
      'undelivered',
      'a member that is told too early that something is truncated',
      `c1 broadcasts a b c; s1 applies a b c at 1; c1 c2 deliver a b c at 1; c3 delivers a at 1
       c3 truncates 2..3; overdue`,
      { retention: 2 },
    ),
    rejects(
      'undelivered',
      'a reader that misses a message without `applied`',
      'c1 broadcasts a b; c1 c2 deliver a b at 1; c3 delivers a at 1; overdue',
      { observes: [] },
    ),
    rejects(
      'undelivered',
      'a store with a hole: what is held beyond it was delivered, and what is missing was not',
      `c1 broadcasts a b c; s1 applies a b c at 1; c1 c2 deliver a b c at 1; c3 writes b epoch 0; c3 boots
       c3 resumes 2; c3 delivers c at 3; overdue`,
      { disks: false, stores: ['c3'] },
    ),
    rejects(
      'undelivered',
      'a room that is created again, and a member lacks a message',
      `g1 wants delete; s1 deletes behind 0; c1 wants join j1 in general~2; c2 wants join j2 in general~2
       s1 adds c1 by j1 behind 0 in general~2; s1 adds c2 by j2 behind 0 in general~2
       c1 broadcasts a in general~2; s1 applies a at 1 in general~2; c1 delivers a at 1 in general~2; overdue`,
    ),
    rejects(
      'undelivered',
      'nobody delivers what was applied',
      'c1 c2 c3 c4 c5 connect to g1; c6 connects to g2; c1 broadcasts a; s1 applies a at 1; healed; overdue',
    ),
    rejects(
      'undelivered',
      'a probe that is acknowledged and nobody delivers',
      `healed; c1 broadcasts probe-general-c1; s1 applies probe-general-c1 at 1
       c1 learns probe-general-c1 acknowledged; overdue`,
    ),
    rejects(
      'overdue',
      'a delivery long after the acknowledgement',
      'c1 broadcasts a; c1 learns a acknowledged; waits 200000; c1 c2 c3 deliver a at 1',
      { observes: [] },
    ),
    rejects('validity', 'no outcome of what was never begun', 'c1 asks a; healed; overdue'),
    rejects(
      ['validity', 'unresolved'],
      'acknowledged, and never applied',
      'c1 broadcasts a b; c1 learns a acknowledged; s1 applies b at 1; c1 c2 c3 deliver b at 1; overdue',
    ),
    rejects(
      'undelivered',
      'a client that skips a position',
      'c1 broadcasts a b c; s1 applies a b c at 1; c2 delivers a at 1; c2 delivers c at 3',
    ),
    rejects(
      'undelivered',
      'a durable client that skips over its restart',
      `c1 broadcasts a b c; s1 applies a b c at 1; c2 delivers a at 1; c2 crashes; c2 boots; c2 resumes 1
       c2 delivers c at 3`,
    ),
    rejects(
      'undelivered',
      'a durable client whose cursor runs ahead of its store',
      `c1 broadcasts a b c; s1 applies a b c at 1; c2 writes a epoch 0; c2 delivers a at 1; c2 crashes; c2 boots
       c2 resumes 2; c2 delivers c at 3`,
      { disks: false, stores: ['c2'] },
    ),
    rejects(
      'undelivered',
      'a durable client whose store lacks the oldest message that is kept',
      'c1 broadcasts a b c d; s1 applies a b c d at 1; c2 crashes; c2 boots; c2 resumes 3; c2 delivers d at 4',
      { stores: ['c2'], retention: 2 },
    ),
    rejects(
      'undelivered',
      'a truncated range of which the end is still to be kept',
      'c1 broadcasts a b c d; s1 applies a b c d at 1; c2 truncates 1..3; c2 delivers d at 4',
      { retention: 2 },
    ),
    rejects(
      'undelivered',
      'a range that was kept when it was said to be truncated, whatever came later',
      'c1 broadcasts a b c d; s1 applies a b at 1; c2 truncates 1..1; s1 applies c d at 3; c2 delivers b at 2',
      { retention: 2 },
    ),
    rejects(
      'undelivered',
      'a truncated range that leaves a hole before it',
      'c1 broadcasts a b c d; s1 applies a b c d at 1; c2 truncates 2..3; c2 delivers d at 4',
      { retention: 1 },
    ),
    rejects(
      'undelivered',
      'a cursor beyond what is gone for good, of which the store holds nothing and the client was told nothing',
      'c1 broadcasts a b c d; s1 applies a b c d at 1; c3 boots; c3 resumes 2; c3 delivers c d at 3',
      { disks: false, stores: ['c3'], retention: 2 },
    ),
    rejects(
      'undelivered',
      'a joined client that does not begin behind its join',
      `c1 broadcasts a b c; c4 wants join j; s1 applies a at 1; s1 adds c4 by j behind 1; s1 applies b c at 2
       c4 delivers c at 3`,
    ),
    rejects(
      'stale',
      'a read that misses what was delivered',
      `${two}; c2 reads 1 from 1; c2 returns 1 from 1 items a head 1 oldest 1`,
    ),
    rejects(
      'stale',
      'a read that began without a word',
      `${two}; c2 wants read 1 from 1; c2 returns 1 from 1 items a head 1 oldest 1`,
    ),
    rejects(
      'stale',
      'a read that misses what its own client was told is acknowledged',
      `c1 broadcasts a; s1 applies a at 1; c1 learns a acknowledged; c1 reads 1 from 1
       c1 returns 1 from 1 items head 0 oldest 1; c1 c2 c3 deliver a at 1`,
    ),
    rejects(
      'stale',
      'a read that misses what another client has read',
      `c1 broadcasts a; s1 applies a at 1; c1 reads 1 from 1; c1 returns 1 from 1 items a head 1 oldest 1
       c2 reads 2 from 1; c2 returns 2 from 1 items head 0 oldest 1; c1 c2 c3 deliver a at 1`,
    ),
    rejects(
      'stale',
      'reads of one client that go back',
      `c1 broadcasts a; s1 applies a at 1; c1 reads 1 from 1; c1 reads 2 from 1
       c1 returns 2 from 1 items a head 1 oldest 1; c1 reads 3 from 1; c1 returns 1 from 1 items head 0 oldest 1
       c1 returns 3 from 1 items head 0 oldest 1; c1 c2 c3 deliver a at 1`,
    ),
    rejects(
      'stale',
      'a read that misses an acknowledged message that is applied only later',
      `c1 broadcasts a; c1 learns a acknowledged; c1 reads 1 from 1; c1 returns 1 from 1 items head 0 oldest 1
       s1 applies a at 1; c1 c2 c3 deliver a at 1`,
    ),
    rejects(
      'stale',
      'a read that misses an acknowledged message that nobody has got yet, without `applied`',
      `c1 broadcasts a; c1 learns a acknowledged; c1 reads 1 from 1; c1 returns 1 from 1 items head 0 oldest 1
       c1 c2 c3 deliver a at 1`,
      { observes: ['readStarted', 'readReturned'] },
    ),
    rejects(
      'acknowledged-lost',
      'the page of the last message is empty',
      `${settled}; c1 reads 1 from 3; c1 returns 1 from 3 items head 3 oldest 1`,
    ),
    rejects(
      'acknowledged-lost',
      'the end is missing',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items a b head 2 oldest 1`,
    ),
    rejects(
      'acknowledged-lost',
      'everything is gone',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items head 0 oldest 1`,
    ),
    rejects(
      'acknowledged-lost',
      'the beginning is missing',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 2 items b c head 3 oldest 2`,
    ),
    rejects(
      'acknowledged-lost',
      'less is kept than retention demands',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 3 items c head 3 oldest 3`,
      { retention: 2 },
    ),

    rejects(
      'acknowledged-lost',
      'a final read with as many messages as retention keeps, but without the newest',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items a b head 3 oldest 1
 c1 reads 2 from 3; c1 returns 2 from 3 items head 3 oldest 1`,
      { retention: 2 },
    ),

    accepts(
      'nothing is due from the moment on at which a client asks to leave',
      `c1 broadcasts a b; s1 applies a b at 1; c3 delivers a at 1; c3 wants leave l; c1 c2 deliver a b at 1
       s1 removes c3 by l behind 2`,
    ),
    accepts(
      'between its wish to leave and its leave a client may still deliver',
      `c1 broadcasts a b; c3 wants leave l; s1 applies a b at 1; s1 removes c3 by l behind 2
       c1 c2 c3 deliver a b at 1`,
    ),
    accepts(
      'a join overtaken by a wish to leave obliges nobody',
      `c1 broadcasts a b; c4 wants join j; c4 wants leave l; s1 adds c4 by j behind 0; s1 applies a at 1
       s1 removes c4 by l behind 1; c1 c2 c3 deliver a at 1`,
    ),
    accepts(
      'a member is not due what stands before its join',
      'c1 broadcasts a b; c4 wants join j; s1 applies a at 1; s1 adds c4 by j behind 1; c1 c2 c3 deliver a at 1',
    ),
    accepts(
      'a client that joined behind what nobody had delivered yet need not get it',
      `c1 broadcasts a b c; s1 applies a b at 1; c4 wants join j; s1 adds c4 by j behind 2
       c1 c2 c3 deliver a b at 1; s1 applies c at 3; c1 c2 c3 c4 deliver c at 3`,
    ),
    accepts(
      'what is truncated beyond retention is not due',
      `c1 broadcasts a b c; s1 applies a b c at 1; c1 c2 deliver a b c at 1; c3 truncates 1..2
       c3 delivers c at 3`,
      { retention: 1 },
    ),
    accepts(
      'what a durable client holds counts as delivered',
      'c1 broadcasts a; s1 applies a at 1; c1 c3 deliver a at 1; c2 crashes; c2 boots; c2 resumes 1',
    ),
    accepts(
      'what a client says it holds of a room in which it is no member binds nobody',
      'c1 broadcasts a; s1 applies a at 1; c4 crashes; c4 boots; c4 resumes 1; c1 c2 c3 deliver a at 1',
    ),
    accepts(
      'a client that asked to join where joins are not reported',
      'c1 broadcasts a b; c4 wants join j; s1 applies a b at 1; c1 c2 c3 deliver a b at 1; c4 delivers b at 2',
      { observes: ['applied'] },
    ),
    accepts(
      'nothing is due in a deleted room, neither to members nor of replicas',
      `c1 broadcasts a b; s1 applies a b at 1; c1 delivers a b at 1; c2 delivers a at 1; g1 wants delete
       s1 deletes behind 2; s2 deletes behind 2`,
    ),
    accepts(
      'an unknown outcome, and the message stands nowhere',
      'c1 broadcasts a; s1 crashes; s1 boots; c1 learns a unknown',
    ),
    accepts(
      'a probe that is due to nobody, and that nobody delivers',
      `healed; c4 broadcasts probe-attic-c4 in attic; s1 applies probe-attic-c4 at 1 in attic
       c4 learns probe-attic-c4 acknowledged in attic`,
    ),
    accepts(
      'a probe that nobody delivers, because it is beyond retention by then',
      `healed; c4 broadcasts probe-attic-c4 in attic; c5 broadcasts probe-attic-c5 in attic
       c4 wants join j in attic; s1 adds c4 by j behind 0 in attic
       s1 applies probe-attic-c4 probe-attic-c5 at 1 in attic; c4 learns probe-attic-c4 acknowledged in attic
       c5 learns probe-attic-c5 acknowledged in attic; c4 truncates 1..1 in attic
       c4 delivers probe-attic-c5 at 2 in attic`,
      { retention: 1 },
    ),
    accepts(
      'a client goes on behind what was truncated beyond retention',
      `c1 broadcasts a b c d; s1 applies a b c d at 1; c1 c2 deliver a b c d at 1; c3 delivers a at 1
       c3 truncates 2..2; c3 delivers c d at 3`,
      { retention: 2 },
    ),
    accepts(
      'a client that begins within what was truncated',
      `c1 broadcasts a b c; s1 applies a b c at 1; c1 c3 deliver a b c at 1; c2 truncates 1..2
       c2 delivers b c at 2`,
      { retention: 1 },
    ),
    accepts(
      'a client leaves, joins again, and starts after its second join',
      `c1 broadcasts a b c d; s1 applies a at 1; c1 c2 c3 deliver a at 1; c3 wants leave l
       s1 removes c3 by l behind 1; s1 applies b at 2; c3 wants join j; s1 adds c3 by j behind 2
       s1 applies c d at 3; c1 c2 deliver b c d at 2; c3 delivers c d at 3`,
    ),
    accepts(
      'late deliveries of the former interval, in order, while the next has begun',
      `c1 broadcasts a b c; c3 wants leave l; c3 wants join j; s1 applies a b at 1; s1 removes c3 by l behind 2
       s1 adds c3 by j behind 2; s1 applies c at 3; c1 c2 c3 deliver a b c at 1`,
    ),
    accepts(
      'a read of a page, with the true head',
      `${two}; c2 reads 1 from 1; c2 returns 1 from 1 items a head 2 oldest 1`,
    ),
    accepts(
      'a read that misses what came after it began',
      `c1 broadcasts a; c2 reads 1 from 1; s1 applies a at 1; c1 learns a acknowledged; c1 c2 c3 deliver a at 1
       c2 returns 1 from 1 items head 0 oldest 1`,
    ),
    accepts(
      'a read that misses what was applied and nobody knows of',
      `c1 broadcasts a; s1 applies a at 1; c2 reads 1 from 1; c2 returns 1 from 1 items head 0 oldest 1
       c1 c2 c3 deliver a at 1`,
    ),
    accepts(
      'a read beyond the end, and one after it',
      `${two}; c2 reads 1 from 9; c2 returns 1 from 9 items head 2 oldest 1; c3 reads 2 from 1
       c3 returns 2 from 1 items a b head 2 oldest 1`,
    ),
    accepts(
      'two reads at once, answered in the other order',
      `${two}; c2 reads 1 from 1; c2 reads 2 from 2; c2 returns 2 from 2 items b head 2 oldest 1
       c2 returns 1 from 1 items a b head 2 oldest 1`,
    ),
    accepts(
      'a read of what nobody has delivered yet, without `applied`',
      'c1 broadcasts a; c1 reads 1 from 1; c1 returns 1 from 1 items a head 1 oldest 1; c1 c2 c3 deliver a at 1',
      { observes: ['readStarted', 'readReturned'] },
    ),
    accepts(
      'a read that finds nothing in a deleted room',
      `${two}; g1 wants delete; c2 reads 1 from 1; s1 deletes behind 2; c2 returns 1 from 1 items head 0 oldest 1`,
    ),
    accepts(
      'a room comes back whole',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items a b c head 3 oldest 1`,
    ),
    accepts(
      'a room comes back in pages',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items a head 3 oldest 1; c1 reads 2 from 2
       c1 returns 2 from 2 items b c head 3 oldest 1`,
    ),
    accepts(
      'a room comes back from the oldest message that retention keeps',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 2 items b c head 3 oldest 2`,
      { retention: 2 },
    ),
    accepts(
      'more may be kept than retention demands',
      `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items a b c head 3 oldest 1`,
      { retention: 2 },
    ),
    accepts(
      'an empty room comes back empty',
      `${settled}; c1 reads 1 from 1 in side; c1 returns 1 from 1 items head 0 oldest 1`,
    ),
    accepts(
      'a read that began before everything settled is no final read',
      `c1 reads 1 from 1; ${settled}; c1 returns 1 from 1 items head 0 oldest 1`,
    ),
    accepts(
      'acknowledged in a room without members, without `applied`',
      'c1 broadcasts a in attic; c1 learns a acknowledged in attic',
      { observes: [] },
    ),
    accepts(
      'a member lacks the newest message, after more faults than the model allows',
      'c1 broadcasts a b; c1 c2 deliver a b at 1; c3 delivers a at 1',
      { observes: [], outsideModel: true },
    ),
    accepts(
      'an unknown message is lost',
      'c1 broadcasts a b; s1 crashes; s1 boots; c1 learns a unknown; s1 applies b at 1; c1 c2 c3 deliver b at 1',
    ),
    accepts(
      'nothing of a deleted room need come back',
      `c1 broadcasts a; s1 applies a at 1; c1 learns a acknowledged; g1 wants delete; s1 deletes behind 1; settled
       c1 reads 1 from 1; c1 returns 1 from 1 items head 0 oldest 1`,
    ),
  ],
);
