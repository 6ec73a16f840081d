import { cursors } from '../../../../src/checker/invariants/cursors.ts';
import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

describeHistories('cursors', Object.keys(cursors.checks), [
  rejects(
    'replay-gap',
    'a volatile client that goes on after a restart where it had stopped',
    'c1 broadcasts a b; s1 applies a b at 1; c2 delivers a at 1; c2 crashes; c2 boots; c2 delivers b at 2',
  ),
  rejects(
    'before-cursor',
    'a durable client that delivers again what its cursor covers',
    `c1 broadcasts a b; s1 applies a b at 1; c2 delivers a at 1; c2 crashes; c2 boots; c2 resumes 2
       c2 delivers b at 2`,
  ),
  rejects(
    'before-cursor',
    'what the store did not hold comes behind what it held',
    'c1 broadcasts a b; s1 applies a b at 1; c3 writes b epoch 0; c3 boots; c3 resumes 2; c3 delivers a at 1',
    { disks: false, stores: ['c3'] },
  ),
  rejects(
    'head-decreased',
    'a read that misses what another read only said there was',
    `c1 broadcasts a b; s1 applies a b at 1; c1 reads 1 from 1; c1 returns 1 from 1 items a head 2 oldest 1
       c2 reads 2 from 1; c2 returns 2 from 1 items a head 1 oldest 1; c1 c2 c3 deliver a b at 1`,
  ),

  rejects(
    'replay-gap',
    'a hole in the replay after a restart',
    'c1 broadcasts a b c; s1 applies a b c at 1; c2 delivers a b c at 1; c2 crashes; c2 boots; c2 delivers a at 1; c2 delivers c at 3',
  ),
  accepts(
    'a replay that starts after the latest join',
    `c1 broadcasts a b; s1 applies a at 1; c1 c2 c3 deliver a at 1; c2 wants leave l; s1 removes c2 by l behind 1
       c2 wants join j; s1 adds c2 by j behind 1; c2 crashes; c2 boots; s1 applies b at 2; c1 c2 c3 deliver b at 2`,
  ),
  accepts(
    'a replay without a message that retention has removed',
    'c1 broadcasts a b; s1 applies a b at 1; c1 c2 c3 deliver a b at 1; c2 crashes; c2 boots; c2 delivers b at 2',
    { retention: 1 },
  ),

  accepts(
    'a volatile client delivers from the beginning again after a restart',
    `c1 broadcasts a b; s1 applies a b at 1; c1 c3 deliver a b at 1; c2 delivers a at 1; c2 crashes; c2 boots
       c2 delivers a b at 1`,
  ),
  accepts(
    'a volatile client that joined delivers from behind its join again',
    `c1 broadcasts a b c; c4 wants join j; s1 applies a at 1; s1 adds c4 by j behind 1; s1 applies b c at 2
       c1 c2 c3 deliver a b c at 1; c4 delivers b at 2; c4 crashes; c4 boots; c4 delivers b c at 2`,
  ),
  accepts(
    'a durable client goes on where its cursor stands',
    `c1 broadcasts a b c; s1 applies a b c at 1; c1 c3 deliver a b c at 1; c2 delivers a b at 1; c2 crashes
       c2 boots; c2 resumes 2; c2 delivers c at 3`,
  ),
  accepts(
    'a durable client goes on where its store ends, or behind what it was told is gone for good',
    `c1 broadcasts a b c d; s1 applies a b c d at 1; c1 deliver a b c d at 1; c2 writes a b epoch 0
       c2 delivers a at 1; c3 truncates 1..2; c3 writes c epoch 0; c2 c3 crash; c2 c3 boot; c2 resumes 2
       c3 resumes 3; c2 delivers c d at 3; c3 delivers d at 4`,
    { disks: false, stores: ['c2', 'c3'], retention: 2 },
  ),
  accepts(
    'a durable client whose store runs ahead of its cursor',
    `c1 broadcasts a b; s1 applies a b at 1; c1 c3 deliver a b at 1; c2 writes a b epoch 0; c2 delivers a at 1
       c2 crashes; c2 boots; c2 resumes 1; c2 delivers b at 2`,
    { disks: false, stores: ['c2'] },
  ),
  accepts(
    'a durable client goes on behind what was truncated in an earlier incarnation',
    `c1 broadcasts a b c; s1 applies a b c at 1; c1 c3 deliver a b c at 1; c2 resumes 0; c2 truncates 1..2
       c2 crashes; c2 boots; c2 resumes 2; c2 delivers c at 3`,
    { retention: 1 },
  ),
  accepts(
    'a client turns out to be durable when it first restarts',
    `c1 broadcasts a b c; s1 applies a b c at 1; c1 c3 deliver a b c at 1; c2 truncates 1..1
       c2 delivers b at 2; c2 crashes; c2 boots; c2 resumes 2; c2 delivers c at 3`,
    { retention: 2 },
  ),
  accepts(
    'a volatile client delivers again in each incarnation',
    `c1 broadcasts a; s1 applies a at 1; c1 c2 c3 deliver a at 1; c2 crashes; c2 boots; c2 delivers a at 1
       c2 crashes; c2 boots; c2 delivers a at 1`,
  ),
  accepts(
    'a durable client crashed between its record and its delivery, which counts',
    `c1 broadcasts a b c; s1 applies a b c at 1; c1 c3 deliver a b c at 1; c2 delivers a at 1; c2 crashes
       c2 boots; c2 resumes 2; c2 delivers c at 3`,
  ),
  accepts(
    'what was delivered in any incarnation of a volatile client was delivered',
    `c1 broadcasts a b; s1 applies a b at 1; c1 c2 c3 deliver a b at 1; c3 crashes; c3 boots
       c3 delivers a at 1`,
  ),
]);
