import { oneLeader } from '../../../../src/checker/invariants/one-leader.ts';
import { accepts, describeHistories, rejects } from '../../../support/history-suite.ts';

describeHistories('one-leader', Object.keys(oneLeader.checks), [
  rejects('two-leaders', 'two leaders in one epoch', 's1 leads 1 epoch 1; s2 leads 1 epoch 1'),
  rejects(
    'two-leaders',
    'a second leader, reported late',
    's1 leads 1 epoch 1; s2 leads 1 epoch 2; s3 leads 1 epoch 1',
  ),
  rejects(
    'two-leaders',
    'a second leader after the first has crashed',
    's1 leads 1 epoch 1; s1 crashes; s2 leads 1 epoch 1',
  ),
  rejects(
    'two-leaders',
    'a second leader after the first led again',
    's1 leads 1 epoch 1; s1 leads 1 epoch 2; s2 leads 1 epoch 2',
  ),
  rejects('two-leaders', 'two leaders in epoch 0', 's1 leads 1 epoch 0; s3 leads 1 epoch 0'),

  accepts('one leader', 's1 leads 1 epoch 1'),
  accepts('one leader after the other', 's1 leads 1 epoch 1; s2 leads 1 epoch 2; s3 leads 1 epoch 3'),
  accepts('a leader that says so twice', 's1 leads 1 epoch 1; s1 leads 1 epoch 1'),
  accepts('leaders of two shards in the same epoch', 's1 leads 1 epoch 1; s2 leads 2 epoch 1'),
  accepts('an old leader that is late to say so', 's2 leads 1 epoch 2; s1 leads 1 epoch 1'),
]);
