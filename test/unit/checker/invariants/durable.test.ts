import { durable } from '../../../../src/checker/invariants/durable.ts';
import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

describeHistories('durable', Object.keys(durable.checks), [
  rejects(
    'applied-before-durable',
    'a leader that applies what is on its own disk alone',
    'c1 broadcasts a; s1 writes a epoch 1; s1 applies a at 1',
  ),
  rejects(
    'applied-before-durable',
    'a message that its first holder cut before it had a second',
    'c1 broadcasts a; s1 writes a epoch 1; s1 cuts 1; s2 writes a epoch 1; s2 applies a at 1',
  ),
  rejects(
    'applied-before-durable',
    'two leaders: the same index, another epoch, is not the same slot',
    'c1 broadcasts a b; s1 writes a epoch 1; s2 s3 write b epoch 2; s1 applies a at 1',
  ),
  rejects(
    'applied-before-durable',
    'half of two voters is no majority',
    'c1 broadcasts a; s1 s2 vote s1+s2 epoch 1; s1 writes a epoch 1; s1 applies a at 1',
  ),
  rejects(
    'applied-before-durable',
    'what stands beneath it is durable, it is not',
    'c1 broadcasts a b; s1 s2 write a epoch 1; s1 writes b epoch 1; s1 applies a b at 1',
  ),
  rejects(
    'applied-before-durable',
    'while a change is joint, a majority of one set only',
    'c1 broadcasts a; s1 s2 vote s1+s2 s3 epoch 1; s1 s2 write a epoch 1; s1 applies a at 1',
  ),
  rejects(
    'applied-before-durable',
    'a majority of the old voters, when the new ones are in force',
    'c1 broadcasts a; s1 s2 vote s3 epoch 1; s1 s2 write a epoch 1; s1 applies a at 1',
  ),
  rejects(
    'delivered-before-durable',
    'a server that delivers what a minority of disks holds, without `applied`',
    'c1 broadcasts a; s1 writes a epoch 1; c1 c2 c3 deliver a at 1',
    { observes: [] },
  ),
  rejects(
    'stored-differs',
    'a replica whose disk holds a message with other bytes',
    'c1 broadcasts a; s1 s2 write a epoch 1; s3 writes a! epoch 1; s1 applies a at 1; ended',
  ),
  rejects(
    'acknowledged-before-durable',
    'acknowledged before any disk holds it',
    'c1 broadcasts a; c1 learns a acknowledged',
    {
      disks: true,
    },
  ),
  rejects(
    'acknowledged-before-durable',
    'acknowledged when the leader alone holds it',
    'c1 broadcasts a; s1 writes a epoch 1; c1 learns a acknowledged; s2 s3 write a epoch 1',
  ),
  rejects(
    'acknowledged-before-durable',
    'acknowledged after a new leader cut it',
    'c1 broadcasts a; s1 writes a epoch 1; s1 cuts 1; s2 writes a epoch 1; s2 cuts 1; c1 learns a acknowledged',
  ),
  rejects(
    'acknowledged-before-durable',
    'acknowledged as a duplicate of a proposal that was dropped',
    'c1 broadcasts a b; s1 writes a epoch 1; s2 s3 write b epoch 2; c1 learns a acknowledged',
  ),

  rejects(
    'applied-before-durable',
    'a message on one disk, under at-least-once',
    'c1 broadcasts a; s1 writes a epoch 1; s1 applies a at 1',
    { guarantees: { delivery: 'at-least-once' } },
  ),
  accepts(
    'a message on no disk, if nothing is persisted',
    'c1 broadcasts a; s1 s2 s3 apply a at 1; c1 c2 c3 deliver a at 1',
    { disks: true, guarantees: { persisted: false } },
  ),

  accepts(
    'a message on a majority of disks',
    'c1 broadcasts a; s1 s3 write a epoch 1; s1 s2 s3 apply a at 1; c1 c2 c3 deliver a at 1',
  ),
  accepts(
    'a message durable by a later slot, under the voters in force there',
    'c1 broadcasts a; s1 writes a epoch 1; s1 votes s1 epoch 1; s1 applies a at 1; c1 c2 c3 deliver a at 1',
  ),
  accepts(
    'a message durable by a slot between it and everyone’s diverging ends',
    `c1 broadcasts a b x y; s1 writes a epoch 1; s1 s2 vote s2+s3 epoch 1; s2 cuts 1; s2 s3 write a epoch 1
       s2 s3 vote s2+s3 epoch 1; s2 s3 write b epoch 1; s2 writes x epoch 2; s3 writes y epoch 3
       s2 s3 apply a b at 1; c1 c2 c3 deliver a b at 1`,
  ),
  accepts(
    'both majorities while a change is joint',
    `c1 broadcasts a; s1 s2 s3 vote s1+s2 s3 epoch 1; s1 s2 s3 write a epoch 1; s1 s2 s3 apply a at 1
       c1 c2 c3 deliver a at 1`,
  ),
  accepts(
    'what was durable once stays so, whatever becomes of the disks',
    `c1 broadcasts a; s1 s2 s3 write a epoch 1; s1 s2 s3 apply a at 1; s2 s3 cut 1; c1 c2 c3 deliver a at 1
       c1 learns a acknowledged; s2 s3 write a epoch 1`,
  ),
  accepts(
    'what a quorum held once is durable, though all cut it or put it under a snapshot before anyone acts',
    `c1 broadcasts a b; s1 s2 write a b epoch 1; s1 s2 snapshot 1; s1 s2 cut 2; s1 s2 s3 apply a b at 1
       c1 c2 c3 deliver a b at 1`,
  ),
  accepts(
    'what a log holds below its end is durable by another that ends there',
    `c1 broadcasts a b; s2 writes a epoch 1; s1 writes a b epoch 1; s1 s2 cut 1; s1 s2 s3 apply a at 1
       c1 c2 c3 deliver a at 1`,
  ),
  accepts(
    'a slot below both ends of logs that differ above it',
    `c1 broadcasts a b x; s2 writes a epoch 1; s2 writes x epoch 2; s1 writes a b epoch 1
       s1 s2 s3 apply a at 1; c1 c2 c3 deliver a at 1`,
  ),
  accepts(
    'what was applied may go under a snapshot before it is delivered',
    `c1 broadcasts a b; s1 s2 s3 write a b epoch 1; s1 s2 s3 apply a b at 1; s1 s2 s3 snapshot 2
       c1 c2 c3 deliver a b at 1`,
  ),
  accepts(
    'figure 8: a message on a majority of disks that nobody applied is overwritten',
    `c1 broadcasts a b; s1 s2 write a epoch 1; s1 s2 cut 1; s1 s2 s3 write b epoch 2; s1 s2 s3 apply b at 1
       c1 c2 c3 deliver b at 1`,
  ),
  accepts(
    'what a shorter log holds, behind the cut of a longer one that a quorum held',
    `c1 broadcasts a b c; s1 s2 write a b epoch 1; s1 s2 cut 1; s1 s2 write c epoch 2; s1 s2 s3 apply c at 1
       c1 c2 c3 deliver c at 1`,
  ),
  accepts(
    'acknowledged once a majority of disks holds it',
    `c1 broadcasts a; s1 s2 write a epoch 1; c1 learns a acknowledged; s3 writes a epoch 1; s1 s2 s3 apply a at 1
       c1 c2 c3 deliver a at 1`,
  ),
  accepts(
    'what is rejected or unknown need not be durable',
    'c1 broadcasts a b; s1 crashes; s1 boots; c1 learns a rejected; c1 learns b unknown',
    { disks: true },
  ),
]);
