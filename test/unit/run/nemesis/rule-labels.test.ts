import { describe, expect, it } from 'vitest';
import { withIds } from '../../../../src/scenario/index.ts';
import type { FaultAction, FaultRule } from '../../../../src/scenario/types.ts';
import { ruleName } from '../../../../src/simulator/random/index.ts';

const some = { min: 1, max: 1 };
const rule = (act: FaultAction): FaultRule => ({ timing: { kind: 'at', atUs: 1 }, atLeast: undefined, ...act });

const ruleLabels = (rules: readonly FaultRule[]) => withIds(rules).map(({ id }) => ruleName(id));

describe('rule labels', () => {
  it('consist of verb and target', () => {
    const labels = ruleLabels([
      rule({ verb: 'crash', target: { kind: 'leader', shard: undefined }, restart: some }),
      rule({ verb: 'crash', target: { kind: 'leader', shard: 2 }, restart: some }),
      rule({
        verb: 'power-loss',
        'file-system': 'ext4',
        loses: undefined,
        target: { kind: 'all', role: 'replica' },
        restart: some,
      }),
      rule({ verb: 'pause', target: { kind: 'named', names: ['s1', 'g2'] }, for: some }),
      rule({
        verb: 'partition',
        packets: undefined,
        cut: { kind: 'isolate', target: { kind: 'minority' } },
        for: some,
      }),
      rule({
        verb: 'partition',
        packets: undefined,
        cut: { kind: 'between', a: { kind: 'one', role: 'replica' }, b: { kind: 'all', role: 'gateway' } },
        for: some,
      }),
      rule({
        verb: 'partition',
        packets: undefined,
        cut: { kind: 'one-way', from: { kind: 'one', role: 'replica' }, to: { kind: 'all', role: 'gateway' } },
        for: some,
      }),
      rule({ verb: 'crash', target: { kind: 'gateway-of', client: { kind: 'named', names: ['c3'] } }, restart: some }),
      rule({ verb: 'crash', target: { kind: 'gateway-of', client: { kind: 'one', role: 'client' } }, restart: some }),
      rule({ verb: 'crash', target: { kind: 'gateway-of', client: { kind: 'it' } }, restart: some }),
    ]);
    expect(labels).toEqual([
      'crash-leader',
      'crash-leader-of-2',
      'power-loss-replicas',
      'pause-s1+g2',
      'partition-minority',
      'partition-replica-and-gateways',
      'partition-replica-to-gateways',
      'crash-gateway-of-c3',
      'crash-gateway-of-client',
      'crash-gateway-of-it',
    ]);
  });

  it('are numbered if repeated, and do not depend on other rules', () => {
    const crash = rule({ verb: 'crash', target: { kind: 'one', role: 'replica' }, restart: some });
    const pause = rule({ verb: 'pause', target: { kind: 'one', role: 'replica' }, for: some });
    expect(ruleLabels([crash, crash, crash])).toEqual(['crash-replica', 'crash-replica/2', 'crash-replica/3']);
    expect(ruleLabels([pause, crash, crash]).slice(1)).toEqual(['crash-replica', 'crash-replica/2']);
  });
});
