/**
 * A shrunk failure survives changes of code that do not touch its events: a protocol with more packets, timers and
 * random decisions still fails. A fixed protocol does not, and the replay names the first event that differs.
 */
import { describe, expect, it } from 'vitest';
import { type Failure, replay } from '../../src/api/index.ts';
import type { AnyPacket, Boot, NodeId, Protocol } from '../../src/contract/index.ts';
import { shrink } from '../../src/search/failures/shrink/index.ts';
import {
  ackBeforeSync,
  failing,
  mutantAsProtocol,
  type PrepareOptions,
  powerLoss,
  protocolOfScenario,
  resends,
} from '../support/failures.ts';

type Case = readonly [scenario: string, seed: string, tried?: PrepareOptions];

const cases: readonly Case[] = [
  [powerLoss, '1', ackBeforeSync],
  [resends, '3'],
  ['newsfeed', '1'],
];

const unrelated = { kind: 'unrelated-news' } as const;

/** The protocol, each of whose processes also sends packets of a kind of its own, keeps a timer and draws numbers. */
function chattier(protocol: Protocol): Protocol {
  const more =
    (boot: Boot<AnyPacket>, peers: readonly NodeId[]): Boot<AnyPacket> =>
    (host) => {
      const process = boot(host);
      const chat = () => {
        host.random('unrelated');
        for (const peer of peers) if (peer !== host.id) host.send(peer, unrelated);
        host.setTimer('unrelated', 50_000, chat);
      };
      host.setTimer('unrelated', 10_000, chat);
      return {
        receive(from, packet) {
          if (packet.kind !== unrelated.kind) process.receive(from, packet);
        },
        perform: (operation) => process.perform?.(operation),
      };
    };
  const { codec } = protocol;
  const keyed = codec && {
    ...codec,
    key: (packet: AnyPacket) => (packet.kind === unrelated.kind ? undefined : codec.key?.(packet)),
  };
  return {
    ...protocol,
    ...(keyed && { codec: keyed }),
    layout(topology) {
      const nodes = protocol.layout(topology);
      return nodes.map((node) => ({ ...node, boot: more(node.boot, [1, 2]) }));
    },
  };
}

interface ShrunkCase {
  /** What fails, and the same without its mistake. */
  readonly tried: Protocol;
  readonly sound: Protocol;
  readonly shrunk: Failure;
}

/** Shrinks a failure and removes the name of its mutant, because the tests pass the protocol as a value. */
function shrunkCaseOf([scenario, seed, tried]: Case): ShrunkCase {
  const { prepared, failure } = failing(scenario, seed, tried);
  const small = shrink(prepared, failure);
  if (small === undefined) throw new Error(`${scenario} does not fail twice`);
  const { mutant, ...shrunk } = small;
  const { mutant: _, ...data } = shrunk.scenario;
  const sound = protocolOfScenario(prepared);
  const protocol = mutant === undefined ? sound : mutantAsProtocol(prepared);
  return { tried: protocol, sound, shrunk: { ...shrunk, scenario: data } };
}

describe.each(cases.map((one) => ({ name: one[0], ...shrunkCaseOf(one) })))(
  'a shrunk failure of $name',
  ({ tried, sound, shrunk }) => {
    it('is reproduced if the protocol does unrelated things, too', () => {
      expect(replay(shrunk, { protocol: tried }).isReproduced).toBe(true);
      const replayed = replay(shrunk, { protocol: chattier(tried) });
      expect(replayed).toMatchObject({ hasRecordedFinding: true, isReproduced: false });
      expect(replayed.violation?.key).toEqual(shrunk.violation.key);
    });

    // The contrast has nothing that could be mended.
    if (tried === sound) return;

    it('is not reproduced once the bug is fixed', () => {
      const { questions, divergence, violation } = replay(shrunk, { protocol: sound });
      // A fix may remove the event that the fault waits for.
      // tutti cannot see the change of a protocol that is passed as a value.
      expect(questions.filter(({ kind }) => kind !== 'expectation' && kind !== 'diverged')).toEqual([]);
      expect(violation).toBeUndefined();
      // The first event that differs, and no less.
      expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
      expect(divergence?.by).toBeLessThanOrEqual(shrunk.violation.event);
    });
  },
);
