/** Smaller worlds say less than the scenario that they are made of, and nothing else. */
import { describe, expect, it } from 'vitest';
import {
  fewerClients,
  fewerMessages,
  noNetworkFaults,
  smallerWindows,
} from '../../../../src/failures/shrink/smaller-scenario.ts';
import { preparedOf } from '../../../support/failures.ts';

const crowd = preparedOf('room-100k', { set: ['settings.window=64'] });

describe('a smaller scenario', () => {
  it('has fewer broadcasts over the same time, and fewer reads in proportion', () => {
    const { workload } = preparedOf('test/fixtures/scenarios/pages.yaml').scenario;
    const quiet = fewerMessages(preparedOf('test/fixtures/scenarios/pages.yaml'), 30)?.scenario.workload;
    expect(workload).toMatchObject({ broadcasts: 300, reads: 30, everyUs: { min: 2_000, max: 15_000 } });
    expect(quiet).toMatchObject({ broadcasts: 30, reads: 3, everyUs: { min: 20_000, max: 150_000 } });
  });

  it('has smaller windows and pages, and the same times', () => {
    const { settings } = crowd.scenario;
    const narrow = smallerWindows(crowd, 0.05)?.scenario.settings;
    expect(settings).toMatchObject({ window: 64, retryUs: 600_000 });
    expect(narrow).toMatchObject({ ...settings, window: 4, page: 2 });
  });

  it('keeps every setting at its minimum at least', () => {
    expect(smallerWindows(crowd, 0.000_001)?.scenario.settings).toMatchObject({ window: 1, storeBytes: 64 });
  });

  it('is undefined if no setting can be reduced', () => {
    expect(smallerWindows(crowd, 1)).toBeUndefined();
  });

  it('keeps the first clients and a second gateway', () => {
    const one = fewerClients(crowd, 1)?.scenario.topology;
    expect(one).toMatchObject({ clients: 1, gateways: 2, rooms: [{ name: 'general', members: [1] }] });
    expect(fewerClients(crowd, 60)?.scenario.topology).toMatchObject({ clients: 60, gateways: 50 });
  });

  it('has no packet loss', () => {
    expect(crowd.scenario.network).toMatchObject({ 'client-server': { lossPpm: 1_000 } });
    expect(noNetworkFaults(crowd)?.scenario.network).toMatchObject({
      'client-server': { lossPpm: 0, duplicatePpm: 0 },
    });
  });

  it('is undefined if the scenario names a node that would be removed', () => {
    expect(fewerClients(preparedOf('voters'), 2)).toBeDefined();
    const named = preparedOf('room-100k', { set: ['faults=[{ at: 1s, crash: c7, restart: 1s }]'] });
    expect(fewerClients(named, 5)).toBeUndefined();
  });
});
