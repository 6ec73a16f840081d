import { assert, describe, expect, it } from 'vitest';
import { knownNamesOf } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { weakerClaims } from '../../../src/scenario/weaker-claims.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';

const programs =
  'programs: { web: { run: ./web.mjs, count: 3 }, client: { run: ./client.mjs, role: client, count: 2 } }';

function claiming(claims: string, system = programs) {
  const parsed = parseScenario(`${system}\n${claims}`, 'x.yaml', knownNamesOf(registry.values()));
  if ('errors' in parsed) assert.fail(JSON.stringify(parsed.errors));
  return parsed.scenario;
}

describe('weaker claims', () => {
  it.each([
    ['', 'guarantees: { delivery: at-least-once }', 'the guarantees: exactly-once to at-least-once'],
    [
      'guarantees: { order: causal }',
      'guarantees: { order: per-sender }',
      'the guarantees: order causal to per-sender',
    ],
    ['guarantees: { history: 2d }', 'guarantees: { history: 1d }', 'the guarantees: history 2d to 1d'],
    [
      '',
      'guarantees: { to: connected }',
      'the guarantees: receivers members to connected, no longer persisted, history all to none',
    ],
    ['model: { faulty: 1 }', 'model: { failures: none }', 'the fault model: failures crash-recovery to none'],
    ['', 'model: { faulty: minority }', 'the fault model: faulty all to minority'],
    ['model: { lost: { of: [web] } }', '', 'the fault model: fewer servers may be lost'],
    ['chaos: [network, power-loss]', 'chaos: [network]', 'chaos: no power-loss'],
    [
      'topology: { rooms: [general, random] }',
      'topology: { rooms: { general: { members: [c1] } } }',
      'the rooms: general without 1 of its members, no random',
    ],
    ['', 'expect: lost', 'the verdict: it now expects lost'],
    ['expect: lost', 'expect: { violated: [lost, duplicated] }', 'the verdict: it now expects duplicated'],
    [
      'faults: [{ at: 1s, crash: web1 }, { at: 2s, power-loss: web2 }]',
      'faults: [{ at: 3s, crash: web1 }]',
      'the faults: no power-loss-web2',
    ],
    ['network: { loss: 1% }\nclocks: { skew: 1s }', '', 'the faults: no random drop, no wrong clocks'],
  ])('are found from "%s" to "%s", but not in reverse', (strong, weak, text) => {
    expect(weakerClaims(claiming(strong), claiming(weak))).toEqual([text]);
    expect(weakerClaims(claiming(weak), claiming(strong))).toEqual([]);
  });

  it('include a failure detector', () => {
    const having = (detector: string) => claiming(`model: { detector: ${detector} }`, 'protocol: causal');
    expect(weakerClaims(having('none'), having('perfect'))).toEqual(['the fault model: detector none to perfect']);
    expect(weakerClaims(having('perfect'), having('none'))).toEqual([]);
  });
});
