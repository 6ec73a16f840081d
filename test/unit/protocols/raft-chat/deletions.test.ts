import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

describeHistories(
  'deletions',
  ['deleted-unasked', 'deleted-out-of-place', 'applied-behind-end', 'undeleted'],
  [
    rejects(
      'deleted-out-of-place',
      'two replicas that disagree where the room ended',
      'c1 broadcasts a b; s1 applies a b at 1; g1 wants delete; s1 deletes behind 2; s2 deletes behind 1',
    ),
    rejects('deleted-unasked', 'a room that nobody asked to delete', 's1 deletes behind 0'),
    rejects('deleted-unasked', 'another room than an operator named', 'g1 wants delete in side; s1 deletes behind 0'),
    rejects(
      'deleted-out-of-place',
      'a room that is deleted behind what nobody has applied',
      'c1 broadcasts a; s1 applies a at 1; g1 wants delete; s1 deletes behind 2',
    ),
    rejects(
      'deleted-out-of-place',
      'a room that is deleted before what stands there',
      'c1 broadcasts a b; s1 applies a b at 1; g1 wants delete; s2 applies a at 1; s2 deletes behind 1',
    ),
    rejects(
      'applied-behind-end',
      'a replica that goes on in a deleted room',
      'c1 broadcasts a b; s1 s2 apply a at 1; g1 wants delete; s1 deletes behind 1; s2 applies b at 2',
    ),
    rejects('undeleted', 'a room that is not deleted after the heal', 'g1 wants delete; healed; overdue'),
    accepts(
      'a room that is deleted, and every replica says so, again after a restart',
      `c1 broadcasts a; c4 wants join j; s1 s2 apply a at 1; s1 adds c4 by j behind 1; g1 wants delete
       s1 deletes behind 1; s2 adds c4 by j behind 1; s2 deletes behind 1; s1 crashes; s1 boots
       s1 deletes behind 1`,
    ),
    accepts(
      'a room of a later generation that is deleted by its whole name',
      'g1 wants delete general~2; s1 deletes behind 0 in general~2',
    ),
    accepts(
      'a replica that is behind, and applies what stood in a deleted room',
      'c1 broadcasts a b; s1 applies a b at 1; g1 wants delete; s1 deletes behind 2; s2 applies a b at 1',
    ),
    accepts(
      'a room that is created again begins at 1',
      `c1 broadcasts a; s1 applies a at 1; g1 wants delete; s1 deletes behind 1; c1 wants join j in general~2
       s1 adds c1 by j behind 0 in general~2; c1 broadcasts b in general~2; s1 applies b at 1 in general~2
       c1 delivers b at 1 in general~2`,
    ),
  ],
);
