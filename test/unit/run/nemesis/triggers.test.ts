import { describe, expect, it } from 'vitest';
import { Nemesis } from '../../../../src/run/nemesis/nemesis.ts';
import { needsEvents } from '../../../../src/run/nemesis/triggers.ts';
import type { EventPattern, FaultRule, Target, Timing } from '../../../../src/scenario/index.ts';
import { withIds } from '../../../../src/scenario/index.ts';
import type { TraceEntry } from '../../../../src/simulator/index.ts';
import { entryWith, type PartialEntry } from '../../../support/trace.ts';
import { FakeSimulator } from '../../scenario/faults/fake-simulator.ts';

const leader: Target = { kind: 'leader', shard: undefined };
const replica: Target = { kind: 'one', role: 'replica' };

function crashing(timing: Timing, target: Target = { kind: 'it' }): Extract<FaultRule, { verb: 'crash' }> {
  return { timing, atLeast: undefined, verb: 'crash', target, restart: { min: 50, max: 50 } };
}

function awaiting(event: EventPattern, more: Partial<Extract<Timing, { kind: 'after' }>> = {}): Timing {
  return { kind: 'after', event, nth: 1, times: 1, delayUs: { min: 0, max: 0 }, ...more };
}

/** `s1` leads, and `c1` is connected to `g1`. */
function watching(...rules: readonly FaultRule[]) {
  const simulator = new FakeSimulator('s1 s2 g1 c1');
  const gatewayOf = (id: number) => (id === 4 ? 3 : undefined);
  const nemesis = new Nemesis({
    simulator,
    actions: { faults: withIds(rules), tests: [] },
    leaderOf: () => 1,
    gatewayOf,
    chaosEndUs: 100_000,
  });
  nemesis.start();
  const happens = (what: TraceEntry['what'], node: number, more: PartialEntry = {}) =>
    nemesis.onEvent(entryWith({ atUs: simulator.nowUs, node, what, ...more }));
  return { world: simulator, nemesis, happens };
}

const packet = (kind: string) => ({ detail: { kind } });

describe('a fault that waits for an event', () => {
  it('happens at the node of the event, at once between two handlers, and is undone', () => {
    const { world, happens } = watching(crashing(awaiting({ kind: 'synced', of: leader })));
    world.runUntil(10);
    happens('disk', 2, { name: 'sync' });
    happens('disk', 1, { name: 'write' });
    happens('disk', 1, { name: 'sync', detail: 'io' });
    expect(world.log).toEqual([]);
    happens('disk', 1, { name: 'sync' });
    expect(world.log).toEqual(['10 crash s1']);
    expect(world.runUntil(100)).toEqual(['10 crash s1', '60 restart s1']);
  });

  it.each([
    ['write', 'wrote'],
    ['rename', 'renamed'],
    ['create', 'created'],
    ['truncate', 'truncated'],
    ['remove', 'removed'],
    ['syncDirectory', 'synced-directory'],
  ] as const)('happens after a successful %s, before its sync', (name, kind) => {
    const { world, happens } = watching(crashing(awaiting({ kind, of: leader })));
    happens('disk', 2, { name });
    happens('disk', 1, { name: 'sync' });
    happens('disk', 1, { name, detail: 'full' });
    expect(world.log).toEqual([]);
    happens('disk', 1, { name });
    expect(world.log).toEqual(['0 crash s1']);
  });

  it('happens after the handler if the event comes during one', () => {
    const { world, happens } = watching(crashing(awaiting({ kind: 'observed', name: 'applied', of: replica })));
    world.runningHost = 'a handler';
    happens('observe', 4, { name: 'delivered' });
    happens('observe', 2, { name: 'applied' });
    expect(world.log).toEqual([]);
    world.runningHost = undefined;
    expect(world.runUntil(0)).toEqual(['0 crash s2']);
  });

  it('counts matching events, and happens as often as configured', () => {
    const event: EventPattern = { kind: 'sent', packet: 'append', from: leader, to: undefined };
    const { world, happens } = watching(
      crashing(awaiting(event, { nth: 2, times: 2, delayUs: { min: 5, max: 5 } }), replica),
    );
    for (const [what, node, kind] of [
      ['send', 1, 'append'],
      ['send', 1, 'ack'],
      ['send', 2, 'append'],
      ['receive', 1, 'append'],
    ] as const) {
      happens(what, node, packet(kind));
    }
    expect(world.runUntil(10)).toEqual([]);
    for (let nth = 0; nth < 4; nth++) happens('send', 1, packet('append'));
    expect(
      world
        .runUntil(30)
        .filter((line) => line.includes('crash'))
        .map((line) => line.split(' ')[0]),
    ).toEqual(['15', '15']);
  });

  it("knows the gateway of the event's client, and waits for gateways of clients", () => {
    const c1 = { kind: 'named', names: ['c1'] } as const;
    const rules = [
      crashing(awaiting({ kind: 'observed', name: 'connected', of: undefined }), {
        kind: 'gateway-of',
        client: { kind: 'it' },
      }),
      crashing(awaiting({ kind: 'synced', of: { kind: 'gateway-of', client: c1 } })),
    ];
    const { world, happens } = watching(...rules);
    happens('disk', 1, { name: 'sync' });
    expect(world.log).toEqual([]);
    happens('observe', 4, { name: 'connected' });
    expect(world.log).toEqual(['0 crash g1']);
    world.runUntil(70);
    happens('disk', 3, { name: 'sync' });
    expect(world.log.slice(2)).toEqual(['70 crash g1']);
  });

  it('happens only for an event within its window', () => {
    const window = { fromUs: 10, untilUs: 20, times: 9 };
    const { world, happens } = watching(crashing(awaiting({ kind: 'synced', of: replica }, window)));
    for (const [atUs, node] of [
      [9, 1],
      [20, 2],
      [21, 1],
    ] as const) {
      world.runUntil(atUs);
      happens('disk', node, { name: 'sync' });
    }
    expect(world.log).toEqual(['20 crash s2']);
  });

  it('matches any possible node if leaders or connections are not reported', () => {
    const client = { kind: 'named', names: ['c1'] } as const;
    const injectedInto = (of: Target, names: string) => {
      const simulator = new FakeSimulator(names);
      const rules = [crashing(awaiting({ kind: 'synced', of }, { times: 9 }))];
      const nemesis = new Nemesis({
        simulator,
        actions: { faults: withIds(rules), tests: [] },
        leaderOf: undefined,
        chaosEndUs: 100,
      });
      nemesis.start();
      for (const node of simulator.nodes) {
        nemesis.onEvent(entryWith({ node: node?.id ?? 0, what: 'disk', name: 'sync' }));
      }
      return simulator.log;
    };
    expect(injectedInto(leader, 's1 t1 g1 c1')).toEqual(['0 crash s1', '0 crash t1']);
    expect(injectedInto({ kind: 'leader', shard: 2 }, 's1 t1 g1 c1')).toEqual(['0 crash t1']);
    expect(injectedInto({ kind: 'gateway-of', client }, 's1 g1 c1')).toEqual(['0 crash g1']);
    expect(injectedInto({ kind: 'gateway-of', client }, 's1 c1')).toEqual(['0 crash s1']);
    expect(injectedInto({ kind: 'gateway-of', client }, 's1 g1 c2')).toEqual([]);
  });

  it('matches both ends of a packet', () => {
    const to: Target = { kind: 'named', names: ['s2'] };
    const sent = crashing(awaiting({ kind: 'sent', packet: 'append', from: leader, to }));
    const received = crashing(awaiting({ kind: 'received', packet: 'ack', from: to, to: leader }));
    const { world, happens } = watching(sent, received);
    happens('send', 1, { other: 3, ...packet('append') });
    happens('receive', 1, { other: 3, ...packet('ack') });
    expect(world.log).toEqual([]);
    happens('receive', 1, { other: 2, ...packet('ack') });
    happens('send', 1, { other: 2, ...packet('append') });
    expect(world.log).toEqual(['0 crash s1']);
  });

  it('matches `sometimes` events by name', () => {
    const { world, happens } = watching(crashing(awaiting({ kind: 'sometimes', name: 'elected', of: undefined })));
    happens('observe', 1, { name: 'sometimes', detail: ['deposed'] });
    happens('observe', 1, { name: 'sometimes', detail: ['elected'] });
    expect(world.log).toEqual(['0 crash s1']);
  });

  it('never happens once faults are frozen', () => {
    const { world, nemesis, happens } = watching(crashing(awaiting({ kind: 'synced', of: leader })));
    nemesis.freeze();
    happens('disk', 1, { name: 'sync' });
    expect(world.log).toEqual([]);
  });
});

describe('a window', () => {
  it('allows a rule to act only between two events', () => {
    const every = { min: 10, max: 10 };
    const between = [
      { kind: 'observed', name: 'becameLeader', of: undefined },
      { kind: 'observed', name: 'applied', of: undefined },
    ] as const;
    const timing: Timing = { kind: 'every', everyUs: every, fromUs: 0, untilUs: 100, between };
    const { world, happens } = watching({ ...crashing(timing, replica), restart: { min: 1, max: 1 } });
    world.runUntil(25);
    happens('observe', 1, { name: 'becameLeader' });
    world.runUntil(45);
    happens('observe', 1, { name: 'applied' });
    world.runUntil(100);
    expect(world.log.filter((line) => line.includes('crash')).map((line) => line.split(' ')[0])).toEqual(['30', '40']);
  });
});

it('rules that wait for nothing need no events', () => {
  expect(needsEvents([crashing({ kind: 'at', atUs: 1 })])).toBe(false);
  expect(needsEvents([crashing(awaiting({ kind: 'synced', of: leader }))])).toBe(true);
});
