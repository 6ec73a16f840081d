import { describe, expect, it } from 'vitest';
import { type AnyPacket, type Protocol, whenStarted } from '../../../../src/contract/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import type { Failure } from '../../../../src/search/failures/failure.ts';
import { replay } from '../../../../src/search/failures/replay.ts';
import { shrink } from '../../../../src/search/failures/shrink/index.ts';
import { chooseProtocol, prepare } from '../../../../src/search/load/prepare.ts';
import { ackBeforeSync, failing, failureOfSeed, mutantAsProtocol, powerLoss } from '../../../support/failures.ts';

const found = failing(powerLoss, '1', ackBeforeSync);
const { failure } = found;
const buggy = mutantAsProtocol(found.prepared);
const prepared = { ...found.prepared, code: protocolSystem(buggy), mutant: undefined };

/** The protocol, whose clients say one thing more to the server at `atUs`, who does not listen to it. */
function chatty(protocol: Protocol, atUs: number): Protocol {
  return {
    ...protocol,
    layout: (topology) =>
      protocol.layout(topology).map((node) => ({
        ...node,
        boot(host) {
          if (node.name === 'c1') host.setTimer('chat', atUs, () => host.send(1, { kind: 'chat' }));
          const process = whenStarted(host, node.boot(host));
          const receive = (from: number, packet: AnyPacket) => {
            if (packet.kind !== 'chat') process.receive(from, packet);
          };
          return { receive, perform: (operation) => process.perform?.(operation) };
        },
      })),
  };
}

describe('a replay', () => {
  const changed = { ...prepared, code: protocolSystem(chatty(buggy, 15_000)), fingerprint: '0' };
  const fixed = { ...found.prepared, mutant: undefined, fingerprint: '0' };

  it('reproduces the finding, the run and the events that led to it', () => {
    const replayed = replay(failure, found.prepared);
    expect(replayed).toMatchObject({ answer: 'occurs', divergence: undefined, changes: { changed: 'nothing' } });
    expect(replayed.result).toMatchObject({ digest: failure.digest, events: failure.events });
    expect(replayed.finding).toMatchObject(failure.finding);
    expect(replayed.report?.timeline.some(({ mark }) => mark === 'violation')).toBe(true);
  });

  it('finds the finding in a run that differs, and names the first different event', () => {
    const { answer, finding, divergence } = replay(failure, changed);
    expect(answer).toBe('occurs');
    expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
    expect(finding?.event).toBeGreaterThan(failure.finding.event);
  });

  it('is gone once the bug is fixed', () => {
    expect(replay(failure, fixed)).toMatchObject({ answer: 'gone', verdict: 'passed', finding: undefined });
  });

  it('is not deterministic if the finding is missing, and nothing has changed', () => {
    const other = { ...failure, finding: { ...failure.finding, key: { name: 'another loss' } } };
    expect(replay(other, found.prepared)).toMatchObject({ answer: 'not-deterministic', verdict: 'failed' });
  });

  it('cannot run as recorded if a limit ends it early', () => {
    const limited = { ...failure, case: { ...failure.case, limits: { ...failure.case.limits, events: 20 } } };
    for (const system of [found.prepared, fixed])
      expect(replay(limited, system)).toMatchObject({ answer: 'cannot-run', questions: [{ kind: 'limit' }] });
  });

  it('cannot run as recorded if the protocol observes less', () => {
    const observing = { ...failure, checks: ['observes more'] };
    expect(replay(observing, fixed)).toMatchObject({ answer: 'cannot-run', verdict: 'inconclusive' });
  });

  it('reproduces each intermediate result of shrinking, whose run ends at the finding', () => {
    const saved: Failure[] = [];
    shrink(found.prepared, failure, { runs: 20, progress: (smaller) => saved.push(smaller.failure()) });
    expect(saved.length).toBeGreaterThan(1);
    for (const each of saved) {
      const replayed = replay(each, found.prepared);
      expect(replayed).toMatchObject({ answer: 'occurs', result: { digest: each.digest, endedEarly: true } });
    }
  });

  it('finds the difference only to within the checkpoints of the file', () => {
    const exact = replay(failure, changed).divergence?.by ?? 0;
    const { checkpoints, ...bare } = failure;
    const bytes = Buffer.from(checkpoints?.digests ?? '', 'base64');
    const every = 8;
    const words = Array.from({ length: Math.floor(bytes.length / 4 / every) }, (_, n) => {
      return bytes.subarray(4 * (every * (n + 1) - 1), 4 * every * (n + 1));
    });
    const coarse = { ...failure, checkpoints: { every, digests: Buffer.concat(words).toString('base64') } };
    const by = every * Math.ceil(exact / every);
    expect(replay(coarse, changed).divergence).toEqual({ after: by - every, by });
    expect(replay(bare, changed)).toMatchObject({ answer: 'occurs', divergence: undefined });
  });

  it('needs no digest', () => {
    const chosen = chooseProtocol('test/support/fixtures/protocols/loops-in-handler.ts');
    const text = 'topology: { clients: 2 }\nworkload: { broadcasts: 3 }\nlimits: { handler: 50ms }\n';
    const looping = prepare({ file: 'endless.yaml', text }, chosen);
    if ('errors' in looping) throw new Error(looping.errors[0]?.message);
    const endless = failureOfSeed(looping, '1') as Failure;
    expect([endless.finding.check, endless.digest]).toEqual(['limit-exceeded', undefined]);
    expect(replay(endless, looping).answer).toBe('occurs');
  });
});

describe('a regression file', () => {
  const mutant = failing(powerLoss, '1', ackBeforeSync);
  const regression: Failure = { ...mutant.failure, expect: 'passed' };

  it('passes once the bug is fixed', () => {
    expect(replay(regression, { ...mutant.prepared, mutant: undefined }).verdict).toBe('passed');
  });

  it('fails if the bug is back or another property is violated', () => {
    expect(replay(regression, mutant.prepared).verdict).toBe('failed');
    const other = { ...regression, finding: { ...regression.finding, key: { name: 'no-stale-reads/stale' } } };
    expect(replay(other, mutant.prepared).verdict).toBe('failed');
  });
});
