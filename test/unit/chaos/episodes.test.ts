import { expect, it } from 'vitest';
import { type EpisodeOptions, Episodes } from '../../../src/chaos/programs/episodes.ts';
import { RandomStream } from '../../../src/chaos/random-stream.ts';

const dayUs = 86_400e6;

/** A cluster with frequent heartbeats, whose clients poll once a second. */
function episodesOfPollers(seed: string): Episodes {
  const costs = { messageEvents: 5, restartEvents: 900, idleEventGapUs: 2_000 };
  const times = { broadcastUs: 1e6, reconnectUs: 1e6, restartUs: 1e6, timersUs: [1e6] };
  return new Episodes(RandomStream.ofSeed(seed), {
    profile: { nodes: [], rooms: new Set(['general']), events: [], ...costs, ...times },
    swarm: new Set(['large']),
    kinds: [],
    onlyProgram: undefined,
    senders: [{ client: 'c1', room: 'general' }],
    members: [],
    sizeBytes: { min: 0, max: 4e6 },
    limits: { absenceUs: dayUs } as EpisodeOptions['limits'],
    roundTripUs: 100,
    endUs: 40 * dayUs,
  });
}

it.each(['count', 'size', 'time'] as const)('an extreme %s pays for the idle time between its messages', (extreme) => {
  const episodes = episodesOfPollers('1');
  episodes.addExtreme(extreme, 120_000);
  expect(episodes.nowUs / 2_000).toBeLessThan(2 * 120_000);
});

it('a burst that fills the buffers waits no longer than an ordinary episode', () => {
  const episodes = episodesOfPollers('1');
  episodes.addOrdinary({ events: 0, count: 0 });
  expect(episodes.nowUs).toBeLessThan(12e6);
});
