import { describe, expect, it } from 'vitest';
import type { AnyPacket, Protocol } from '../../../../src/contract/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { type Failure, failureOf } from '../../../../src/search/failures/failure.ts';
import { replay, replayOptionsOf } from '../../../../src/search/failures/replay.ts';
import { shrink } from '../../../../src/search/failures/shrink/index.ts';
import { loadProtocol } from '../../../../src/search/load/load-protocol.ts';
import { prepare, prepareWith } from '../../../../src/search/load/prepare.ts';
import { faultOf, overrideOf } from '../../../support/decisions.ts';
import { ackBeforeSync, failing, mutantAsProtocol, powerLoss, preparedOf } from '../../../support/failures.ts';
import { materialize, recordedDecisions } from '../../../support/schedules.ts';

const found = failing(powerLoss, '1', ackBeforeSync);
const { failure } = found;
const buggy = mutantAsProtocol(found.prepared);
const prepared = { ...found.prepared, system: protocolSystem(buggy), mutant: undefined };

/** The protocol, whose clients say one thing more to the server at `atUs`, who does not listen to it. */
function chatty(protocol: Protocol, atUs: number): Protocol {
  return {
    ...protocol,
    layout: (topology) =>
      protocol.layout(topology).map((node) => ({
        ...node,
        boot(host) {
          if (node.name === 'c1') host.setTimer('chat', atUs, () => host.send(1, { kind: 'chat' }));
          const process = node.boot(host);
          const receive = (from: number, packet: AnyPacket) => {
            if (packet.kind !== 'chat') process.receive(from, packet);
          };
          return { receive, perform: (operation) => process.perform?.(operation) };
        },
      })),
  };
}

describe('a replay', () => {
  it('reproduces the violation, the run and the events that led to it', () => {
    const replayed = replay(failure, prepared);
    expect(replayed).toMatchObject({ isReproduced: true, divergence: undefined, isChanged: false });
    expect(replayed.result).toMatchObject({ digest: failure.digest, events: failure.events });
    expect(replayed.violation).toMatchObject(failure.violation);
    expect(replayed.report?.timeline.some(({ mark }) => mark === 'violation')).toBe(true);
  });

  it('reports a run that differs although the violation is the same, and the first different event', () => {
    const changed = { ...prepared, system: protocolSystem(chatty(buggy, 15_000)), fingerprint: '0' };
    const replayed = replay(failure, changed);
    expect(replayed).toMatchObject({
      hasRecordedFinding: true,
      isReproduced: false,
      isChanged: true,
      violation: { check: 'overwritten' },
    });
    const { divergence } = replayed;
    expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
    expect(divergence?.steps.map(({ text }) => text)).toEqual(['c1: timer chat fires', 'c1 sends chat to chat1']);
    expect(replayed.violation?.event).toBeGreaterThan(failure.violation.event);
  });

  it('compares the whole run if it went on after the violating event', () => {
    const skipping = failing('test/fixtures/scenarios/pages.yaml', '1', {
      mutant: 'short-page-is-end',
    });
    const { violation, events = 0 } = skipping.failure;
    expect(violation).toMatchObject({ kind: 'not-delivered', related: expect.any(String) });
    expect(events).toBeGreaterThan(violation.event);
    expect(replay(skipping.failure, skipping.prepared).isReproduced).toBe(true);
    // The last checkpoint may be at the last event, and would leave no room for a difference.
    const { every, digests } = skipping.failure.checkpoints!;
    const checkpoints = { every, digests: digests.slice(0, -4) };
    const { divergence } = replay({ ...skipping.failure, checkpoints, digest: 'another' }, skipping.prepared);
    expect(divergence?.after).toBeGreaterThan(violation.event);
  });

  it('is not reproduced once the bug is fixed, and names the first event that differs', () => {
    const { failure, prepared } = failing(powerLoss, '1', ackBeforeSync);
    const replayed = replay(failure, { ...prepared, mutant: undefined });
    expect(replayed).toMatchObject({ hasRecordedFinding: false, violation: undefined, result: { verdict: 'passed' } });
    const { divergence } = replayed;
    expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
    // The mutant acknowledges then. The correct server waits for the sync.
    expect(divergence?.steps[0]?.text).toBe('chat1: the disk completes a write of changes');
  });

  it('is not reproduced by a finding of the same kind with another key', () => {
    const other = { ...failure, violation: { ...failure.violation, key: { name: 'another loss' } } };
    expect(replay(other, prepared)).toMatchObject({ hasRecordedFinding: false, divergence: undefined });
  });

  it('reproduces each intermediate result of shrinking, whose run ends at the finding', () => {
    const saved: Failure[] = [];
    shrink(found.prepared, failure, { runs: 20, progress: (smaller) => saved.push(smaller.failure()) });
    expect(saved.length).toBeGreaterThan(1);
    for (const each of saved) {
      const replayed = replay(each, prepareWith(found.prepared, each.scenario)!);
      expect(replayed).toMatchObject({ isReproduced: true, result: { digest: each.digest, endedEarly: true } });
    }
  });

  it('says where the run continues if the recorded one had ended', () => {
    // The shrinker has ended the recorded run. Here the same run goes on.
    const { stoppedAt: _, ...stopped } = shrink(prepared, failure, { runs: 1 })!;
    const replayed = replay(stopped, prepared);
    const { event } = stopped.violation;
    expect(replayed.divergence).toMatchObject({ after: event, by: event + 1, hadEnded: true });
    expect(new Set(replayed.divergence?.steps.map((step) => step.event))).toEqual(new Set([event + 1]));
  });

  it('says where the run ends if a limit ends it before the recorded one', () => {
    const limited = preparedOf(powerLoss, { ...ackBeforeSync, set: ['limits.events=20'] });
    expect(replay(failure, { ...limited, sets: [] })).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ kind: 'limit' }],
      hasRecordedFinding: false,
      divergence: { after: 20, by: 21, hadEnded: false, steps: [] },
    });
  });

  it('lists unused decisions of the file, which change nothing', () => {
    expect(replay(failure, prepared).unusedDecisions).toEqual([]);
    const decision = 'send c9>chat1 send nothing #1 loss';
    const { schedule } = failure;
    const vain = { ...failure, schedule: { ...schedule, overrides: [overrideOf(decision, 1)] } };
    expect(replay(vain, prepared)).toMatchObject({ isReproduced: true, unusedDecisions: [decision] });
    const small = materialize(replayOptionsOf(failure, prepared));
    const told = { ...failure, schedule: small };
    expect(replay(told, prepared)).toMatchObject({ isReproduced: true, unusedDecisions: [] });
    const late = { fault: faultOf('power-loss-it #9'), when: { after: 'nothing', delayUs: 1 } };
    const more = {
      ...small,
      overrides: [...small.overrides, overrideOf(decision, 1)],
      faults: [...(small.faults ?? []), late],
    };
    expect(replay({ ...told, schedule: more }, prepared)).toMatchObject({
      isReproduced: true,
      unusedDecisions: [decision, 'power-loss-it #9'],
    });
  });

  it('counts a decision as used if it prevents a random fault', () => {
    const lossy = failing(powerLoss, '1', { ...ackBeforeSync, set: ['network.loss=10%'] });
    const options = { ...replayOptionsOf(lossy.failure, lossy.prepared) };
    const lost = recordedDecisions(options).find(({ decisionId }) => decisionId.endsWith(' loss'))!.decision;
    const schedule = { ...lossy.failure.schedule, overrides: [{ decision: lost, value: 0 }] };
    expect(replay({ ...lossy.failure, schedule }, lossy.prepared).unusedDecisions).toEqual([]);
  });

  it('finds the difference only to within the checkpoints of the file', () => {
    const changed = { ...prepared, system: protocolSystem(chatty(buggy, 15_000)) };
    const exact = replay(failure, changed).divergence?.by ?? 0;
    const { checkpoints } = failure;
    const bytes = Buffer.from(checkpoints?.digests ?? '', 'base64');
    const every = 8;
    const words = Array.from({ length: Math.floor(bytes.length / 4 / every) }, (_, n) => {
      return bytes.subarray(4 * (every * (n + 1) - 1), 4 * every * (n + 1));
    });
    const coarse = { ...failure, checkpoints: { every, digests: Buffer.concat(words).toString('base64') } };
    const { divergence } = replay(coarse, changed);
    expect((divergence?.by ?? 0) - (divergence?.after ?? 0)).toBe(every);
    expect(divergence).toMatchObject({ steps: [] });
    expect([divergence?.after, exact, divergence?.by]).toEqual(
      [divergence?.after, exact, divergence?.by].sort((a, b) => Number(a) - Number(b)),
    );
    expect(replay({ ...failure, checkpoints: { every, digests: '' } }, changed).divergence).toMatchObject({
      after: 0,
      by: failure.events,
    });
  });

  it('reports no difference without checkpoints, or if they contradict the digest', () => {
    const { checkpoints: _, ...bare } = failure;
    const changed = { ...prepared, system: protocolSystem(chatty(buggy, 15_000)) };
    expect(replay(bare, changed)).toMatchObject({
      hasRecordedFinding: true,
      isReproduced: false,
      divergence: undefined,
    });
    expect(replay(bare, prepared).isReproduced).toBe(true);
    expect(replay({ ...failure, digest: '0'.repeat(16) }, prepared)).toMatchObject({
      hasRecordedFinding: true,
      isReproduced: false,
      divergence: undefined,
    });
  });

  it('reports a violation at another event as a difference', () => {
    const moved = { ...failure, violation: { ...failure.violation, event: 41 } };
    expect(replay(moved, prepared)).toMatchObject({ hasRecordedFinding: true, isReproduced: false });
  });

  it('compares the node and the packet if there is no digest', () => {
    const { protocol, reloadProtocol } = loadProtocol('test/fixtures/protocols/loops-in-handler.ts');
    if (protocol === undefined) throw new Error('it can be loaded');
    const file = 'endless.yaml';
    const text =
      'summary: It does not end.\nprotocol: relay\ntopology: { clients: 2 }\nworkload: { broadcasts: 3 }\nlimits: { handler: 50ms }\n';
    const chosen = {
      protocolSpecifier: './loops.ts',
      protocol,
      reloadProtocol,
      contractViolations: [],
      fingerprint: '0',
    };
    const looping = prepare({ file, text: text.replace('relay', protocol.name) }, chosen);
    if ('errors' in looping) throw new Error(looping.errors[0]?.message);
    const endless = failureOf(looping, { base: { seed: '1' }, overrides: [] }, 'tutti 0') as Failure;
    expect(endless).toMatchObject({ violation: { check: 'limit-exceeded' } });
    expect(endless.digest).toBeUndefined();
    expect(replay(endless, looping).isReproduced).toBe(true);
    const elsewhere = { ...endless, violation: { ...endless.violation, description: 'c9 does not return' } };
    expect(replay(elsewhere, looping)).toMatchObject({
      hasRecordedFinding: true,
      isReproduced: false,
      divergence: undefined,
    });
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
    const other = { ...regression, violation: { ...regression.violation, key: { name: 'no-stale-reads/stale' } } };
    expect(replay(other, mutant.prepared).verdict).toBe('failed');
  });
});
