import { describe, expect, it } from 'vitest';
import { ConfigurationHistory } from '../../../../../src/protocols/raft-chat/state/configuration.ts';

function changing(): ConfigurationHistory {
  const configurations = new ConfigurationHistory([1, 2, 3]);
  configurations.append(1, undefined);
  configurations.append(2, { sets: [[1, 2, 3]], targetVoters: [1, 2, 4], changeCount: 1 });
  configurations.append(3, {
    sets: [
      [1, 2, 3],
      [1, 2, 4],
    ],
    targetVoters: [1, 2, 4],
    changeCount: 1,
  });
  configurations.append(5, { sets: [[1, 2, 4]], targetVoters: [], changeCount: 1 });
  return configurations;
}

describe('configurations', () => {
  it('apply from their entry on', () => {
    const configurations = changing();
    expect([0, 1, 2, 3, 4, 5, 6].map((index) => configurations.at(index).index)).toEqual([0, 0, 2, 3, 3, 5, 5]);
    expect(configurations.current.sets).toEqual([[1, 2, 4]]);
  });

  it('are truncated with their entry, and the one before applies again', () => {
    const configurations = changing();
    configurations.truncateFrom(6);
    expect(configurations.current.index).toBe(5);
    configurations.truncateFrom(4);
    expect(configurations.current.sets).toHaveLength(2);
    configurations.truncateFrom(1);
    expect(configurations.current).toEqual({ index: 0, sets: [[1, 2, 3]], targetVoters: [], changeCount: 0 });
  });

  it('name the replicas that receive the log, from the committed one on', () => {
    const configurations = changing();
    expect([...configurations.recipientsFrom(4)]).toEqual([1, 2, 3, 4]);
    expect([...configurations.recipientsFrom(5)]).toEqual([1, 2, 4]);
  });
});
