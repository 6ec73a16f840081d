/** A system that has acknowledged messages has recovered only when it acknowledges them again. */
import { expect, it } from 'vitest';
import { lateCrash, oneSender, runChat } from '../../support/fixture-chat.ts';

const run = (traits: string) => runChat(traits, { ...oneSender, ...lateCrash });

it.each(['waits', 'timeout'])('a server that acknowledges nothing after its restart is stuck: %s', (client) => {
  const { verdict, stuck, findings } = run(`restart-ends-acks ${client}`);
  expect(verdict).toBe('failed');
  expect(stuck).toMatchObject({ cause: 'not-acknowledged', nodes: ['c1'] });
  expect(findings).toHaveLength(1);
});

it.each([{}, lateCrash])('is inconclusive if each send times out, although its message arrives: %j', (faults) => {
  expect(runChat('no-acks timeout', { ...oneSender, ...faults })).toMatchObject({
    verdict: 'inconclusive',
    questions: [{ kind: 'no-acknowledgement', reason: 'c1 never got an acknowledgement' }],
  });
});

it('needs no acknowledgement if the guarantees promise no outcome', () => {
  const keys = { ...oneSender, ...lateCrash, guarantees: { delivery: 'at-most-once' } };
  expect(runChat('restart-ends-acks timeout', keys).verdict).toBe('passed');
});

it.each([
  { trait: 'restart-loses-ack', probes: 3 },
  { trait: 'restart-loses-ack timeout', probes: 3 },
  { trait: 'late-ack', probes: 1 },
  { trait: 'no-acks', probes: 1 },
])('a server with $trait passes, and gets $probes probes', ({ trait, probes }) => {
  const { verdict, packets, broadcasts } = run(trait);
  expect(verdict).toBe('passed');
  expect(packets.broadcasts - broadcasts).toBe(probes);
});
