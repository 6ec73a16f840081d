import { oneLog } from '../../../../src/checker/invariants/one-log.ts';
import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

const settled = 'c1 broadcasts a b c; s1 applies a b c at 1; c1 c2 c3 deliver a b c at 1; healed; settled';
const two = 'c1 broadcasts a b; s1 s2 apply a b at 1; c1 c2 c3 deliver a b at 1';

describeHistories('one-log', Object.keys(oneLog.checks), [
  rejects('applied-gap', 'a replica that begins at 2', 'c1 broadcasts a b; s1 applies a at 1; s2 applies b at 2'),
  rejects(
    'applied-gap',
    'a replica that goes on after a restart as if it had kept its memory',
    'c1 broadcasts a b; s1 applies a b at 1; s1 crashes; s1 boots; s1 applies b at 2',
  ),
  rejects(
    'applied-gap',
    'a replica that applies once more what its snapshot covers',
    'c1 broadcasts a b c; s1 applies a b c at 1; s2 restores 2; s2 applies b at 2',
  ),
  rejects(
    'applied-gap',
    'a replica that applies a position twice in one incarnation',
    'c1 broadcasts a; s1 applies a at 1; s1 applies a at 1',
  ),
  rejects('applied-gap', 'a replica that counts from 0', 'c1 broadcasts a; s1 applies a at 0'),
  rejects(
    'overwritten',
    'two replicas that disagree',
    'c1 broadcasts a; c2 broadcasts b; s1 applies a b at 1; s2 applies b a at 1',
  ),
  rejects('twice-in-log', 'a message that is in the log twice', 'c1 broadcasts a b; s1 applies a b a at 1'),
  rejects(
    'restored-unapplied',
    'a replica that restores what nobody has applied',
    'c1 broadcasts a; s1 applies a at 1; c1 c2 c3 deliver a at 1; s2 restores 2',
  ),
  rejects(
    'restored-unapplied',
    'a replica that restores over a message to hide that it has lost it',
    'c1 broadcasts a; s1 restores 1; s1 applies a at 2',
  ),
  rejects(
    'overwritten',
    'another replica applies something else',
    'c1 broadcasts a b; s1 applies a at 1; s2 applies b at 1',
  ),
  rejects(
    'overwritten',
    'a server forgets its newest message over a restart, and fills its place',
    'c1 broadcasts a b c; s1 applies a b at 1; c1 learns b acknowledged; s1 crashes; s1 boots; s1 applies a c at 1',
  ),
  rejects(
    'overwritten',
    'a replica that restored applies something else behind its snapshot',
    'c1 broadcasts a b c; s1 applies a b at 1; s2 restores 1; s2 applies c at 2',
  ),
  rejects('misplaced', 'a client that counts from 0', 'c1 broadcasts a; s1 applies a at 1; c2 delivers a at 0'),
  rejects(
    'misplaced',
    'a client that delivers two messages the other way round',
    'c1 broadcasts a; c2 broadcasts b; s1 applies a b at 1; c2 delivers b a at 1',
  ),
  rejects(
    'misplaced',
    'a client that delivers what no replica has applied yet',
    'c1 broadcasts a; c1 delivers a at 1; s1 applies a at 1',
  ),
  rejects(
    'misplaced',
    'a page that is off by one',
    `${two}; c2 reads 1 from 2; c2 returns 1 from 2 items a head 2 oldest 1`,
  ),
  rejects(
    'misplaced',
    'a read of what no replica has applied',
    'c1 broadcasts a; c1 reads 1 from 1; c1 returns 1 from 1 items a head 1 oldest 1',
  ),
  rejects(
    'misplaced',
    'more comes back than was ever applied',
    `${settled}; c1 broadcasts d; c1 reads 1 from 1; c1 returns 1 from 1 items a b c d head 4 oldest 1`,
  ),
  rejects(
    'misplaced',
    'a head beyond what was ever applied',
    `${settled}; c1 reads 1 from 1; c1 returns 1 from 1 items a b c head 4 oldest 1`,
  ),
  rejects(
    'unapplied',
    'a replica that stays behind',
    'c1 broadcasts a b; s1 s2 apply a b at 1; s3 applies a at 1; c1 c2 c3 deliver a b at 1; overdue',
  ),
  rejects(
    'unapplied',
    'a replica of the shard that reports of other rooms only',
    `c1 broadcasts a; c1 broadcasts b in side; s1 s2 apply a at 1; s1 applies b at 1 in side
       c1 c2 c3 deliver a at 1; c1 c2 deliver b at 1 in side; overdue`,
  ),
  rejects(
    'unapplied',
    'a voter that never applies anything',
    'c1 broadcasts a; s1 s2 s3 write a epoch 1; s1 s2 apply a at 1; c1 c2 c3 deliver a at 1; overdue',
  ),
  rejects(
    'unapplied',
    'acknowledged, and not in the room when it was deleted',
    'c1 broadcasts a; g1 wants delete; s1 deletes behind 0; c1 learns a acknowledged; overdue',
  ),

  rejects(
    'overwritten',
    'a forgotten message without a crash, although nothing is persisted',
    'c1 broadcasts a b; s1 applies a at 1; s2 applies b at 1',
    { guarantees: { persisted: false } },
  ),
  rejects(
    'overwritten',
    'a forgotten message that a running replica still has',
    'c1 broadcasts a b; s1 s2 apply a at 1; s1 crashes; s1 boots; s1 applies b at 1',
    { guarantees: { persisted: false } },
  ),
  rejects(
    'applied-gap',
    'a gap after a crash, although nothing is persisted',
    'c1 broadcasts a b; s1 applies a at 1; s1 crashes; s1 boots; s1 applies b at 2',
    { guarantees: { persisted: false } },
  ),
  rejects('twice-in-log', 'a message twice in the log, under at-most-once', 'c1 broadcasts a; s1 applies a a at 1', {
    guarantees: { delivery: 'at-most-once' },
  }),
  rejects(
    'overwritten',
    'replicas that disagree, under at-least-once',
    'c1 broadcasts a b; s1 applies a at 1; s2 applies b at 1',
    { guarantees: { delivery: 'at-least-once' } },
  ),
  rejects('applied-gap', 'a gap, under at-least-once', 'c1 broadcasts a; s1 applies a at 2', {
    guarantees: { delivery: 'at-least-once' },
  }),
  rejects(
    'overwritten',
    'replicas that disagree, without any order',
    'c1 broadcasts a b; s1 applies a at 1; s2 applies b at 1',
    { guarantees: { order: 'none' } },
  ),
  accepts(
    'a message twice in the log, under at-least-once',
    'c1 broadcasts a; s1 applies a a at 1; c1 c2 c3 deliver a a at 1',
    { guarantees: { delivery: 'at-least-once' } },
  ),
  accepts(
    'a message that a crash makes the only replica forget, if nothing is persisted',
    'c1 broadcasts a; s1 applies a at 1; s1 crashes; s1 boots; c1 broadcasts b; s1 applies b at 1; c1 c2 c3 deliver b at 1',
    { guarantees: { persisted: false } },
  ),
  accepts(
    'a head that counts a committed message before it is applied',
    'c1 broadcasts a; c1 learns a acknowledged; c2 reads 1 from 1; c2 returns 1 from 1 items head 1 oldest 1; s1 applies a at 1; c1 c2 c3 deliver a at 1',
  ),

  accepts(
    'everyone applies and delivers the same',
    'c1 broadcasts a b; c2 broadcasts c; s1 s2 s3 apply a c b at 1; c1 c2 c3 deliver a c b at 1',
  ),
  accepts(
    'replicas that restart apply again from 1, or behind their snapshot',
    `c1 broadcasts a b c; s1 s2 s3 apply a b at 1; s1 s2 crash; s1 s2 boot; s1 applies a b c at 1
       s2 restores 2; s2 applies c at 3; s3 restores 3; c1 c2 c3 deliver a b c at 1`,
  ),
  accepts(
    'a member and a replica that are gone for good lack what the others have',
    `c1 broadcasts a b; s1 s2 apply a b at 1; c1 learns a acknowledged; c1 learns b acknowledged; s3 applies a at 1
       s3 wipes; c3 delivers a at 1; c3 wipes; c1 c2 deliver a b at 1; overdue`,
  ),
  accepts(
    'a replica that heal does not cover, though it runs, lacks what the others have',
    `c1 broadcasts a b; s1 s2 s3 apply a at 1; c1 learns a acknowledged; c1 learns b acknowledged; s3 retires
       s1 s2 apply b at 2; c1 c2 c3 deliver a b at 1; healed; overdue`,
  ),
  accepts(
    'a replica that votes no more is left behind, with the end of an older leader’s log',
    `c1 broadcasts a b x; s1 s2 s3 write a epoch 1; s1 s2 s3 apply a at 1; s1 writes x x x x epoch 1
       s2 s3 vote s2+s3 epoch 2; s2 s3 write b epoch 2; s2 s3 apply b at 2; c1 c2 c3 deliver a b at 1`,
  ),
  accepts(
    'a replica that votes no more is left behind, with a shorter log',
    `c1 broadcasts a b; s1 s2 s3 write a epoch 1; s1 s2 s3 apply a at 1; s2 s3 vote s2+s3 epoch 1
       s2 s3 write b epoch 1; s2 s3 apply b at 2; c1 c2 c3 deliver a b at 1`,
  ),
  accepts(
    'a replica that votes no more is left behind',
    `c1 broadcasts a b; s1 s2 s3 write a epoch 1; s1 s2 s3 apply a at 1; s1 s2 vote s1+s2 epoch 1
       s1 s2 write b epoch 1; s1 s2 apply b at 2; c1 c2 c3 deliver a b at 1`,
  ),
  accepts(
    'without `applied`, nobody says that they did not apply',
    'c1 broadcasts a; s1 s2 write a epoch 1; c1 c2 c3 deliver a at 1',
    { observes: [] },
  ),
  accepts(
    'a replica covers by a snapshot what others applied',
    'c1 broadcasts a b; s1 s2 apply a b at 1; s3 restores 2; c1 c2 c3 deliver a b at 1',
  ),
  accepts(
    'rooms are ordered apart',
    `c1 broadcasts a; c1 broadcasts b in side; c1 broadcasts c; s1 applies b at 1 in side; s1 applies a c at 1
       c1 c2 deliver b at 1 in side; c1 c2 c3 deliver a c at 1`,
  ),
  accepts(
    'without `applied`, the first delivery fixes the order',
    'c1 broadcasts a b; c2 delivers a b at 1; c1 c3 deliver a b at 1',
    { observes: [] },
  ),
  accepts(
    'everyone restarts and applies the same again',
    `c1 broadcasts a b; s1 s2 apply a b at 1; c1 learns b acknowledged; s1 s2 crash; s1 s2 boot
       s1 s2 apply a b at 1; c1 c2 c3 deliver a b at 1`,
  ),
]);
