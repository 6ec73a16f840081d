import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import type { Protocol } from '../../../src/contract/index.ts';
import { replay } from '../../../src/failures/replay.ts';
import { failureOfSeed } from '../../support/failures.ts';
import { forgetfulServer, inlineScenario } from '../../support/inline-scenario.ts';

function replayed(keys: string, seed = '1') {
  const prepared = inlineScenario(keys);
  const failure = failureOfSeed(prepared, seed);
  if (failure === undefined) throw new Error(`${keys} holds`);
  return { ...replay(failure, prepared), failure };
}

const few = 'topology: { clients: 3 }, workload: { broadcasts: 20 }';

describe('the copies before a loss', () => {
  it('is null without a disk reader', () => {
    expect(replayed(forgetfulServer).result.copiesBeforeLoss).toBeNull();
  });

  it('asks the disk readers of every replica of the shard', () => {
    const faults = 'faults: [{ after: { observed: applied }, nth: 4, power-loss: replicas, restart: 20ms }]';
    const { copiesBeforeLoss } = replayed(`protocol: rooms, mutant: ack-before-sync, ${few}, ${faults}`).result;
    expect(copiesBeforeLoss).toMatchObject({ messageId: 'c1-1', affectedNodes: ['s1r1', 's1r2', 's1r3'] });
    const told = copiesBeforeLoss?.replicas.map(({ node, onDisk, inMemory }) => [node, onDisk, inMemory]);
    expect(told).toEqual([
      ['s1r1', false, true],
      ['s1r2', false, true],
      ['s1r3', false, false],
    ]);
  });

  it('is none if the protocol reports deliveries without a message', () => {
    const nothing = undefined as never;
    const protocol: Protocol = {
      name: 'empty-reports',
      summary: 'Reports deliveries of nothing.',
      layout: () => [
        {
          name: 'c1',
          role: 'client',
          boot: ({ observe }) => ({
            receive: () => undefined,
            perform: () => observe.delivered(nothing, nothing, nothing),
          }),
        },
      ],
    };
    const scenario = { summary: 'x', protocol: 'empty-reports', topology: { clients: 1 }, workload: { broadcasts: 1 } };
    expect(simulate(scenario, { protocol })).toMatchObject({ verdict: 'violated', copiesBeforeLoss: null });
  });

  it('includes synced copies', () => {
    const faults = `{ after: { observed: delivered }, nth: 9, rot: replica, exempt: nothing },
      { after: { observed: delivered }, nth: 9, wait: 5ms, power-loss: replica, restart: 9ms }`;
    const { copiesBeforeLoss } = replayed(`protocol: chat-server, ${few}, faults: [${faults}]`).result;
    expect(copiesBeforeLoss?.replicas).toMatchObject([{ node: 'chat1', onDisk: true }]);
  });

  it('is the violating event if there was no fault', () => {
    const { failure, result } = replayed(`protocol: rooms, mutant: ack-before-sync, ${few}, disk: { latency: hdd }`);
    const { event, atUs } = failure.violation;
    expect(result.copiesBeforeLoss).toMatchObject({ event, atUs, faults: [], replicas: [{ onDisk: false }, {}, {}] });
  });

  it('is null if no replica has a disk', () => {
    expect(replayed(`protocol: newsfeed, ${few}, network: { loss: 5% }`).result.copiesBeforeLoss).toBeNull();
  });
});
