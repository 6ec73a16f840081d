import { available } from '../../../../src/checker/invariants/available.ts';
import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

const connected = 'c1 c2 c3 c4 c5 connect to g1; c6 connects to g2';
const delivered = 'c1 broadcasts a; s1 s2 s3 apply a at 1; c1 c2 c3 deliver a at 1';

describeHistories('available', Object.keys(available.checks), [
  rejects(
    'answered-late',
    'an outcome that comes after six seconds',
    `${delivered}; waits 6000; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'an outcome after six seconds in which only a later request is answered',
    `c1 broadcasts a; waits 1; c2 broadcasts b; waits 3000; c2 learns b rejected; waits 3000
       c1 learns a rejected`,
  ),
  rejects(
    'answered-late',
    'no outcome for six seconds, then an answer to an earlier request of a client that was paused',
    `c1 broadcasts a; c1 pauses; waits 1; c2 broadcasts b; waits 6000; c1 unpauses; c1 learns a rejected
       c2 learns b rejected`,
  ),
  rejects(
    'answered-late',
    'a rejection that comes after six seconds',
    'c1 broadcasts a; waits 6000; c1 learns a rejected',
  ),
  rejects(
    'answered-late',
    'an outcome long after a crash that was over soon',
    `s1 crashes; ${delivered}; s1 boots; waits 6000; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'an outcome that is late while another client is down',
    `c2 crashes; ${delivered}; waits 6000; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'an outcome that is late while others are cut off',
    `severs c2 from s1; ${delivered}; waits 6000; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'no outcome for six seconds, then a crash, then an outcome',
    `${delivered}; waits 6000; s2 crashes; s2 boots; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'no outcome for six seconds, then a pause',
    `${delivered}; waits 6000; s2 pauses; s2 unpauses; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'no outcome for six seconds, then something degrades a server',
    `${delivered}; waits 6000; s2 degrades; s2 recovers; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'no outcome for six seconds, then a cut',
    `${delivered}; waits 6000; severs c1 from s1; mends; c1 learns a acknowledged`,
  ),
  rejects(
    'answered-late',
    'no outcome for six seconds, then its user disconnects',
    `${delivered}; waits 6000; c1 wants disconnect; c1 wants connect; c1 learns a acknowledged`,
  ),
  rejects('unknown', 'nobody knows, though nothing failed', `${delivered}; c1 learns a unknown`),
  rejects(
    'unknown',
    'nobody knows, though all failures were before',
    `s1 crashes; s1 boots; ${delivered}; c1 learns a unknown`,
  ),
  rejects('unknown', 'nobody knows, after heal', 'healed; c1 broadcasts a; c1 learns a unknown'),
  rejects('unanswered', 'no outcome after heal', `${delivered}; healed; overdue`),
  rejects('unanswered', 'the outcome goes to somebody else', `${delivered}; c2 learns a acknowledged; healed; overdue`),
  rejects(
    'unanswered',
    'no outcome of what was asked for while disconnected',
    `c1 wants disconnect; ${delivered}; c1 wants connect; healed; overdue`,
  ),
  rejects('unanswered', 'a probe without an outcome', 'healed; c1 broadcasts probe-general-c1; overdue'),
  rejects('unanswered', 'a join that takes no effect', 'c4 wants join j; healed; overdue'),
  rejects(
    'unanswered',
    'a join that takes effect in another room',
    'c4 wants join j in side; c4 wants join k; s1 adds c4 by k behind 0; healed; overdue',
  ),
  rejects('unanswered', 'a leave that takes no effect', 'c2 wants leave l; healed; overdue'),
  rejects(
    'unanswered',
    'a join that is reported, and a leave that is not',
    'c4 wants join j; c4 wants leave l; s1 adds c4 by j behind 0; healed; overdue',
  ),
  rejects(
    'unanswered',
    'a leave that takes no effect, and another behind it',
    'c2 wants leave l; c2 wants leave m; healed; overdue',
  ),
  rejects(
    'unanswered',
    'a broadcast in a deleted room without an outcome',
    `g1 wants delete; c1 broadcasts a; s1 deletes behind 0; c2 broadcasts b; c2 learns b rejected; healed
       overdue`,
  ),
  rejects(
    'unanswered',
    'a join of a room that was created again takes no effect',
    `g1 wants delete; s1 deletes behind 0; c1 wants join j in general~2; c2 wants join k in general~2
       s1 adds c2 by k behind 0 in general~2; healed; overdue`,
  ),
  rejects('connected-late', 'six seconds from boot to connection', 'waits 6000; c1 connects to g1'),
  rejects(
    'connected-late',
    'six seconds from the wish to the connection',
    'c1 connects to g1; c1 wants disconnect; c1 disconnects; c1 wants connect; waits 6000; c1 connects to g1',
  ),
  rejects(
    'connected-late',
    'six seconds to reconnect',
    'c1 connects to g1; c1 disconnects; waits 6000; c1 connects to g1',
  ),
  rejects(
    'connected-late',
    'six seconds to reconnect, with a report of each failed attempt',
    'c1 connects to g1; c1 disconnects; waits 3000; c1 disconnects; waits 3000; c1 connects to g1',
  ),
  rejects(
    'connected-late',
    'a client that gives up after six seconds',
    'c2 connects to g1; waits 6000; c1 wants disconnect',
  ),
  rejects(
    'connected-late',
    'a client that crashes after six seconds',
    'waits 6000; c1 crashes; c1 boots; c1 connects to g1',
  ),
  rejects('unconnected', 'a client that is not connected after heal', `${connected}; c2 disconnects; healed; overdue`),
  rejects(
    'unconnected',
    'a client that never connects',
    'c1 c2 c3 c4 connect to g1; c6 connects to g2; healed; overdue',
  ),
  rejects(
    'unconnected',
    'a client that crashed and never connects again',
    `${connected}; c2 crashes; c2 boots; healed; overdue`,
  ),

  accepts(
    'outcomes that come in order, one every three seconds',
    'c1 broadcasts a; c1 broadcasts b; waits 3000; c1 learns a rejected; waits 3000; c1 learns b rejected',
  ),
  accepts(
    'a join of a room that should be created again, and is not',
    'g1 wants delete; s1 deletes behind 0; c1 wants join j in general~2; healed; overdue',
  ),
  accepts('an outcome at once', `${delivered}; c1 learns a acknowledged`),
  accepts('a rejection', 'c1 broadcasts a; c1 learns a rejected'),
  accepts('an outcome after four seconds', `${delivered}; waits 4000; c1 learns a acknowledged`),
  accepts(
    'an outcome that was late because a server was down',
    `${delivered}; s1 crashes; waits 60000; s1 boots; waits 4000; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that was late because something made a server late, and something else still does',
    `${delivered}; s3 degrades; s3 degrades; s3 recovers; waits 60000; s3 recovers; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that was late because the client was late, and then paused as well',
    `${delivered}; c1 degrades; c1 pauses; c1 unpauses; waits 60000; c1 recovers; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that was late because a server was frozen',
    `${delivered}; s3 pauses; waits 60000; s3 unpauses; waits 4000; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that is late while the disk of a server stalls',
    `${delivered}; s3 degrades; waits 60000; s3 recovers; waits 4000; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that is late while a disk stalls whose node was paused and went on',
    `${delivered}; s3 degrades; s3 degrades; s3 pauses; s3 unpauses; s3 recovers; waits 60000; s3 recovers
       c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that was late because the client was cut off',
    `${delivered}; severs s1 from c1; waits 60000; mends; waits 4000; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that was late because servers were cut off',
    `${delivered}; severs s1 from s2+s3; waits 60000; mends; waits 4000; c1 learns a acknowledged`,
  ),
  accepts(
    'an outcome that was late because its user was disconnected',
    `${delivered}; c1 wants disconnect; waits 60000; c1 wants connect; waits 4000; c1 learns a acknowledged`,
  ),
  accepts('nobody knows, after a crash', `${delivered}; s1 crashes; s1 boots; c1 learns a unknown`),
  accepts('nobody knows, during a cut', `severs c1 from s2; ${delivered}; c1 learns a unknown; mends`),
  accepts(
    'nobody knows at first, after a crash, and then it is acknowledged',
    `${delivered}; s1 crashes; c1 learns a unknown; s1 boots; c1 learns a acknowledged`,
  ),
  accepts(
    'a client that crashes is told nothing',
    `${delivered}; c1 reads 1 from 1; c1 crashes; c1 boots; c1 delivers a at 1`,
  ),
  accepts(
    'a join and a leave',
    'c4 wants join j; s1 adds c4 by j behind 0; c4 wants leave l; s1 removes c4 by l behind 0',
  ),
  accepts('a leave of who is no member, taken for done', 'c4 wants leave l; healed; overdue'),
  accepts(
    'a leave behind another, taken for done',
    'c2 wants leave l; c2 wants leave m; s1 removes c2 by l behind 0; healed; overdue',
  ),
  accepts('a join where none is reported', 'c4 wants join j', { observes: ['applied'] }),
  accepts(
    'an outcome that was late because one of two servers was still down',
    `${delivered}; s2 s3 crash; s2 boots; waits 60000; c1 learns a acknowledged; s3 boots`,
  ),
  accepts(
    'what is asked for in a deleted room, before and after: broadcasts are rejected, and the rest comes to nothing',
    `g1 wants delete; c1 broadcasts a; c1 wants leave l1; c4 wants join j1; c2 reads 1 from 1
       s1 deletes behind 0; c2 broadcasts b; c2 wants leave l2; c5 wants join j2; c3 reads 2 from 1
       c1 learns a rejected; c2 learns b rejected`,
  ),
  accepts(
    'a connection that was late because servers were down',
    `g1 crashes; waits 60000; g1 boots; waits 4000; ${connected}`,
  ),
  accepts(
    'a connection that was late because the client was cut off',
    `${connected}; c2 disconnects; severs c2 from g1+g2+s1; waits 60000; mends; waits 4000; c2 connects to g1`,
  ),
  accepts('who is not connected, where nobody says', 'c1 broadcasts a; s1 applies a at 1; c1 c2 c3 deliver a at 1', {
    observes: ['applied'],
  }),
  accepts('a client that is not to be connected', `${connected}; c2 disconnects; c2 wants disconnect`),
]);
