/** A system that has confirmed messages has recovered only when it confirms them again. */
import { expect, it } from 'vitest';
import { lateCrash, oneSender, runChat } from '../../support/fixture-chat.ts';

const run = (traits: string) => runChat(traits, { ...oneSender, ...lateCrash });

it('a server that delivers, but confirms nothing after its restart, is stuck', () => {
  const { verdict, stuck, findings } = run('restart-ends-confirms');
  expect(verdict).toBe('failed');
  expect(stuck).toMatchObject({ cause: 'not-confirmed', nodes: ['c1'] });
  expect(findings).toHaveLength(1);
});

it.each([
  { trait: 'restart-loses-confirm', probes: 3 },
  { trait: 'late-confirm', probes: 1 },
  { trait: 'no-confirms', probes: 1 },
])('a server with $trait passes, and gets $probes probes', ({ trait, probes }) => {
  const { verdict, packets, broadcasts } = run(trait);
  expect(verdict).toBe('passed');
  expect(packets.broadcasts - broadcasts).toBe(probes);
});
