/**
 * A shrunk failure survives changes of code that do not touch its events: a protocol with more packets, timers and
 * random decisions still fails. A fixed protocol does not, and the replay names the first event that differs.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type Failure, replay } from '../../../src/api/index.ts';
import type { ScenarioSource } from '../../../src/api/inputs.ts';
import { type AnyPacket, type Boot, type NodeId, type Protocol, whenStarted } from '../../../src/contract/index.ts';
import { shrink } from '../../../src/search/failures/shrink/index.ts';
import {
  ackBeforeSync,
  failing,
  mutantAsProtocol,
  type PrepareOptions,
  powerLoss,
  protocolOfScenario,
  resends,
} from '../../support/failures.ts';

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
      const process = whenStarted(host, boot(host));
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
  readonly scenario: ScenarioSource;
}

/** Shrinks a failure and removes the name of its mutant, also from its scenario, because the tests pass the protocol as a value. */
function shrunkCaseOf([scenario, seed, tried]: Case): ShrunkCase {
  const { prepared, failure } = failing(scenario, seed, tried);
  const small = shrink(prepared, failure);
  if (small === undefined) throw new Error(`${scenario} does not fail twice`);
  const { mutant: _, ...shrunk } = small;
  const sound = protocolOfScenario(prepared);
  const protocol = prepared.mutant === undefined ? sound : mutantAsProtocol(prepared);
  return {
    tried: protocol,
    sound,
    shrunk,
    scenario: { ...parse(readFileSync(prepared.file, 'utf8')), mutant: undefined },
  };
}

describe.each(cases.map((one) => ({ name: one[0], ...shrunkCaseOf(one) })))(
  'a shrunk failure of $name',
  ({ tried, sound, shrunk, scenario }) => {
    it('is reproduced if the protocol does unrelated things, too', () => {
      expect(replay(shrunk, { scenario, protocol: tried }).result.digest).toBe(shrunk.digest);
      const replayed = replay(shrunk, { scenario, protocol: chattier(tried) });
      expect(replayed.answer).toBe('occurs');
      expect(replayed.result.digest).not.toBe(shrunk.digest);
    });

    // The contrast has nothing that could be mended.
    if (tried === sound) return;

    it('is not reproduced once the bug is fixed', () => {
      const { questions, divergence, finding } = replay(shrunk, { scenario, protocol: sound });
      // A fix may remove the event that the fault waits for.
      expect(questions.filter(({ kind }) => kind !== 'expectation')).toEqual([]);
      expect(finding).toBeUndefined();
      // The first event that differs, and no less.
      expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
      expect(divergence?.by).toBeLessThanOrEqual(shrunk.finding.event);
    });
  },
);
