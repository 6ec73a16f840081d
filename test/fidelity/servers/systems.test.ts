/** Real servers under crashes and power losses. For many seeds, run `tutti explore test/fidelity/servers`. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { isThorough } from '../../support/thorough.ts';
import { describeLinux } from '../linux/compare.ts';

const systems = [
  { name: 'redis', binary: 'redis-server', hasUnsyncedTwin: true },
  { name: 'postgres', binary: 'postgres', hasUnsyncedTwin: true },
];
const nightlySystems = [
  { name: 'sqlite', binary: 'python3', hasUnsyncedTwin: true },
  { name: 'python', binary: 'python3', hasUnsyncedTwin: true },
  { name: 'java', binary: 'javac', hasUnsyncedTwin: true },
  { name: 'nats', binary: 'nats-server' },
  { name: 'etcd', binary: 'etcd' },
  { name: 'node-cluster', binary: 'node' },
];

for (const { name, binary, hasUnsyncedTwin } of isThorough ? [...systems, ...nightlySystems] : systems) {
  const run = (suffix = '') => simulate(join(import.meta.dirname, name, `${name}${suffix}.yaml`));

  describeLinux(name, [binary], () => {
    it('passes, and repeats its digest', () => {
      const { verdict, digest } = run();
      expect({ verdict, digest }).toEqual({ verdict: 'passed', digest: run().digest });
    });

    if (hasUnsyncedTwin) {
      it('loses a message without syncs', () => {
        expect(run('-unsynced').findings.map(({ kind }) => kind)).toContain('lost');
      });
    }
  });
}

describeLinux('Redis on ext4', ['redis-server'], () => {
  it('starts after each power loss, although it never syncs', () => {
    const { crashes, faults } = simulate(join(import.meta.dirname, 'redis/redis-unsynced.yaml'));
    expect(faults.get('lost-sector')).toBeGreaterThan(0);
    expect(crashes).toEqual([]);
  });
});
