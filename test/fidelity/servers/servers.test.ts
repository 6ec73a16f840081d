/** The two servers that each commit runs. */
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../linux/compare.ts';
import { describeServer, scenarioOf } from './suite.ts';

const unsyncedRedis = ['programs.redis.env.FSYNC="no"', 'heal.within=5s'];

describeServer({ name: 'redis', needs: ['redis-server'], unsafe: unsyncedRedis });
describeServer({ name: 'postgres', needs: ['postgres'], unsafe: ['programs.db.env.SYNC="off"', 'heal.within=8s'] });

describeLinux('Redis on ext4', ['redis-server'], () => {
  it('starts after each power loss, although it never syncs', () => {
    const exec = 'redis-server --protected-mode no --requirepass secret --appendonly yes --appendfsync no';
    const { crashes, faults } = simulate(scenarioOf('redis'), {
      set: [`programs.redis.exec=${exec}`, 'heal.within=5s'],
    });
    expect(faults.get('lost-sector')).toBeGreaterThan(0);
    expect(crashes).toEqual([]);
  });
});
