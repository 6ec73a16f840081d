import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

const almost =
  'c1 c2 c3 c4 c5 connect to g1; c6 connects to g2; c1 broadcasts a; s1 s2 s3 apply a at 1; c1 learns a acknowledged; c1 c2 deliver a at 1';
const connected = 'c1 c2 c3 c4 c5 connect to g1; c6 connects to g2';

const stated = { isDeadlineStated: true };

/** c1 sends the message now. It is committed after `commitMs`, and c1 and c2 get it then. */
const committed = (id: string, position: number, commitMs = 0) =>
  `c1 broadcasts ${id}; waits ${commitMs}; s1 s2 s3 apply ${id} at ${position}; c1 learns ${id} acknowledged
   c1 c2 deliver ${id} at ${position}`;

const backlog = `${connected}; severs g1 from c3; ${committed('a', 1)}; ${committed('b', 2)}; waits 20000; mends`;

describeHistories(
  'a stated deadline',
  ['late'],
  [
    rejects('late', 'a slow commit', `${connected}; ${committed('a', 1, 6000)}; c3 delivers a at 1`, stated),
    accepts('a slow commit without one', `${connected}; ${committed('a', 1, 4000)}; waits 4000; c3 delivers a at 1`),
    rejects(
      'late',
      'a queue that moves all the time',
      `${almost}; ${committed('b', 2)}; waits 3000; c3 delivers a at 1; waits 3000; c3 delivers b at 2`,
      stated,
    ),
    accepts(
      'a commit that waits for a quorum',
      `${connected}; s2 s3 crash; c1 broadcasts a; waits 60000; s2 s3 boot; waits 4000; s1 s2 s3 apply a at 1
       c1 learns a acknowledged; c1 c2 c3 deliver a at 1`,
      stated,
    ),
    accepts(
      'a commit that waits for its sender',
      `${connected}; severs c1 from g1; c1 broadcasts a; waits 60000; mends; waits 4000; s1 s2 s3 apply a at 1
       c1 learns a acknowledged; c1 c2 c3 deliver a at 1`,
      stated,
    ),
    accepts(
      'a catch-up that advances, and a message behind it',
      `${backlog}; waits 1000; ${committed('c', 3)}; waits 3000; c3 delivers a at 1; waits 4000; c3 delivers b at 2
       waits 4000; c3 delivers c at 3`,
      stated,
    ),
    rejects('late', 'a catch-up that stalls', `${backlog}; c3 delivers a at 1; waits 6000; c3 delivers b at 2`, stated),
    rejects(
      'late',
      'a lag that no longer shrinks',
      `${backlog}; waits 1000; ${committed('c', 3)}; ${committed('d', 4)}; ${committed('e', 5)}; c3 delivers a b at 1
       waits 4000; c3 delivers c at 3; waits 4000; c3 delivers d at 4; waits 4000; c3 delivers e at 5`,
      stated,
    ),
  ],
);

describeHistories(
  'latency',
  ['late'],
  [
    rejects(
      'late',
      'a delivery six seconds after the one before it',
      `${almost}; c1 broadcasts b; s1 s2 s3 apply b at 2; c1 c2 deliver b at 2; waits 3000; c3 delivers a at 1
       waits 6000; c3 delivers b at 2`,
    ),
    rejects('late', 'a delivery after six seconds', `${almost}; waits 6000; c3 delivers a at 1`),
    rejects(
      'late',
      'a first delivery after six seconds',
      `${connected}; c1 broadcasts a; s1 applies a at 1; waits 6000; c1 c2 c3 deliver a at 1`,
    ),
    rejects(
      'late',
      'a delivery six seconds after it was acknowledged, and one second after it was applied',
      `${connected}; c1 broadcasts a; c1 learns a acknowledged; waits 5000; s1 applies a at 1; waits 1000
       c1 c2 c3 deliver a at 1`,
    ),
    rejects(
      'late',
      'a delivery six seconds after the connection',
      `c3 wants disconnect; c3 disconnects; ${almost}; c3 wants connect; c3 connects to g1; waits 6000
       c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery six seconds after a cut was mended',
      `${almost}; severs g1 from c3; waits 9000; mends; waits 6000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery that is late while one replica of three is down',
      `${almost}; s3 crashes; waits 6000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery six seconds after the connection to a restarted gateway',
      `${almost}; g1 crashes; waits 10; g1 boots; c3 connects to g1; waits 6000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery that is late while another gateway is down',
      `${almost}; g2 crashes; waits 6000; c3 delivers a at 1; g2 boots`,
    ),
    rejects(
      'late',
      'a delivery that is late while another client is cut off',
      `${almost}; severs g1 from c2; waits 6000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery that is late while one replica is cut off from all',
      `${almost}; severs s2 from s1+s3+g1; waits 6000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery that is late while a fixed leader and one other are there',
      `${almost}; s3 crashes; waits 6000; c3 delivers a at 1`,
      { leader: 's1' },
    ),
    rejects(
      'late',
      'a delivery to who joined before',
      `c4 wants join j; s1 adds c4 by j behind 0; ${almost}; c3 delivers a at 1; waits 6000; c4 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery that is late to a client that talks to replicas itself',
      `c3 connects to s1; c1 c2 c4 c5 connect to g1; c6 connects to g2; c1 broadcasts a; s1 s2 s3 apply a at 1
       c1 learns a acknowledged; c1 c2 deliver a at 1; waits 6000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a session that ends after six seconds without a delivery',
      `${almost}; waits 6000; c3 disconnects; c3 connects to g1; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a client that crashes after six seconds without a delivery',
      `${almost}; waits 6000; c3 crashes; c3 boots; c3 connects to g1; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'the second of two messages is missing at the end of a session',
      `${almost}; c3 delivers a at 1; c1 broadcasts b; s1 applies b at 2; c1 c2 deliver b at 2; waits 6000
       c3 disconnects; c3 connects to g1; c3 delivers b at 2`,
    ),
    rejects(
      'late',
      'a delivery that is late while its client says again and again that it is connected',
      `${almost}; waits 4000; c3 connects to g1; waits 4000; c3 delivers a at 1`,
    ),
    rejects(
      'late',
      'a delivery that is late while a replica is down that does not vote',
      `${connected}; s1 s2 votes s1+s2 epoch 1; c1 broadcasts a; s1 s2 write a epoch 1; s1 applies a at 1
       c1 learns a acknowledged; c1 c2 deliver a at 1; s3 crashes; waits 6000; c3 delivers a at 1; s3 boots`,
    ),

    accepts(
      'a client that catches up with one message every three seconds',
      `${almost}; c1 broadcasts b; s1 s2 s3 apply b at 2; c1 learns b acknowledged; c1 c2 deliver b at 2; waits 3000
       c3 delivers a at 1; waits 3000; c3 delivers b at 2`,
    ),
    accepts('a delivery after four seconds', `${almost}; waits 4000; c3 delivers a at 1`),
    accepts(
      'a delivery soon after the connection',
      `${almost}; c3 wants disconnect; c3 disconnects; waits 60000; c3 wants connect; waits 4000
       c3 connects to g1; waits 4000; c3 delivers a at 1`,
    ),
    accepts(
      'a delivery soon after a cut was mended',
      `${almost}; severs c3 from g1; waits 60000; mends; waits 4000; c3 delivers a at 1`,
    ),
    accepts(
      'a delivery soon after the second of two overlapping cuts was mended',
      `${almost}; severs c3 from g1; severs g1 from c3; waits 9000; mends; waits 3000; mends; waits 4000
       c3 delivers a at 1`,
    ),
    accepts(
      'a delivery soon after the client has noticed that its gateway restarted',
      `${almost}; g1 crashes; waits 10; g1 boots; waits 60000; c3 disconnects; c3 connects to g1; waits 4000
       c3 delivers a at 1`,
    ),
    accepts(
      'a delivery that was late because the client did not drain its link',
      `${almost}; c3 degrades; waits 60000; c3 recovers; waits 4000; c3 delivers a at 1`,
    ),
    accepts(
      'a delivery soon after the client was let go',
      `${almost}; c3 pauses; waits 60000; c3 unpauses; waits 4000; c3 delivers a at 1`,
    ),
    accepts(
      'a delivery soon after the second of three replicas came back',
      `${almost}; s2 s3 crash; waits 60000; s3 boots; waits 4000; c3 delivers a at 1; s2 boots
       s2 s3 apply a at 1`,
    ),
    accepts(
      'a delivery that is late while no two replicas reach each other',
      `${almost}; severs s1 from s2+s3; severs s2 from s3; waits 60000; c3 delivers a at 1; mends all`,
    ),
    accepts(
      'a delivery that is late while the gateway reaches no two replicas',
      `${almost}; severs g1 from s1+s2; waits 60000; c3 delivers a at 1; mends all`,
    ),
    accepts(
      'a delivery that is late while the fixed leader is down',
      `${almost}; s1 crashes; waits 60000; c3 delivers a at 1; s1 boots; s1 applies a at 1`,
      { leader: 's1' },
    ),
    accepts(
      'a delivery that is late to a client that is cut off from the replicas it talks to',
      `c3 connects to s3; c1 c2 c4 c5 connect to g1; c6 connects to g2; c1 broadcasts a; s1 s2 s3 apply a at 1
       c1 learns a acknowledged; c1 c2 deliver a at 1; severs c3 from s1+s2; waits 60000; mends; waits 4000
       c3 delivers a at 1`,
    ),
    accepts(
      'a delivery that is not due any more',
      `${almost}; c3 wants leave l; waits 60000; c3 delivers a at 1; s1 removes c3 by l behind 1`,
    ),
    accepts(
      'a client that forgets, and gets everything again',
      `${almost}; c3 delivers a at 1; waits 60000; c3 crashes; c3 boots; c3 connects to g1; waits 4000
       c3 delivers a at 1`,
    ),
    accepts(
      'a session that goes on, as its client says again',
      `${almost}; waits 4000; c3 connects to g1; c3 delivers a at 1`,
    ),
    accepts(
      'a delivery soon after the other way of a cut was mended',
      `${almost}; severs g1 from c3; waits 60000; mends; waits 4000; c3 delivers a at 1`,
    ),
    accepts(
      'a delivery that is late while one of two voters is down',
      `${connected}; s1 s2 votes s1+s2 epoch 1; c1 broadcasts a; s1 s2 write a epoch 1; s1 applies a at 1
       c1 learns a acknowledged; c1 c2 deliver a at 1; s2 crashes; waits 60000; c3 delivers a at 1; s2 boots
       s2 applies a at 1`,
    ),
    accepts(
      'a delivery that is late while one replica of three is down, and nobody says which hold the room',
      `s3 crashes; ${connected}; c1 broadcasts a; c1 c2 deliver a at 1; waits 60000; c3 delivers a at 1; s3 boots`,
      { observes: ['connected', 'disconnected'] },
    ),
    accepts(
      'a delivery soon after its user wants it, by a client that does not say that its session ended',
      `${almost}; c3 wants disconnect; waits 60000; c3 wants connect; waits 4000; c3 delivers a at 1`,
    ),
    accepts(
      'a late delivery in a deleted room, and none',
      `${connected}; c1 broadcasts a; s1 s2 s3 apply a at 1; c1 learns a acknowledged; c1 delivers a at 1
       g1 wants delete; s1 deletes behind 1; waits 60000; c3 delivers a at 1; c2 disconnects; c2 connects to g1`,
    ),
  ],
);
