import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import {
  defineProtocol,
  type Host,
  type Model,
  type Peer,
  type PeerHost,
  type TierHost,
  withStableStorage,
} from '../../../src/contract/index.ts';

type Packet = { kind: 'last' };
type Wrapper = (host: PeerHost<Packet>, peer: Peer<Packet>) => Peer<Packet>;

const perfect: Partial<Model> = { links: 'reliable', failures: 'crash-stop', detector: 'perfect' };
const plain: Wrapper = (_host, peer) => peer;
const stored: Wrapper = (host, peer) => withStableStorage(host, 0, () => peer);
const crash = '{ at: 10001us, crash: c1 }';
const seeds = Array.from({ length: 12 }, (_, index) => index + 1);

/** Three peers and a master, which is node 4. At 10ms, c1 sends its last packets. */
function watch(faults: string, { set = [] as string[], seed = 1, model = perfect, wrap = plain } = {}) {
  const reports: { pair: string; atUs: number }[] = [];
  let latePackets = 0;
  const listen = (host: TierHost<Packet>) => {
    const bootUs = host.monotonicUs();
    let hasHeard = false;
    // A run with a finding is repeated.
    reports.length = 0;
    return {
      receive() {
        if (hasHeard) latePackets++;
      },
      crashed(node: number) {
        hasHeard = true;
        reports.push({ pair: `${host.id} of ${node}`, atUs: host.monotonicUs() - bootUs });
      },
    };
  };
  const protocol = defineProtocol<Packet>({
    name: 'listeners',
    model,
    tiers: { master: { count: 1, boot: listen } },
    peer(host) {
      if (host.id === 1)
        for (const to of host.others) host.setTimer(`${to}`, 10_000, () => host.send(to, { kind: 'last' }));
      return wrap(host, { broadcast: host.deliver, ...listen(host) });
    },
  });
  const result = simulate(
    { protocol: 'listeners', topology: { clients: 3, rooms: 1 }, workload: { broadcasts: 2, every: '3s' } },
    { protocol, set: [`faults=[${faults}]`, ...set], seed },
  );
  const description = result.findings.map((finding) => finding.description).join('\n');
  return { reports, pairs: reports.map(({ pair }) => pair).sort(), latePackets, description };
}

describe('the perfect failure detector', () => {
  it('contradicts a process that asks for a restart', () => {
    const boot = (host: Host<Packet>) => {
      host.disk.write('file', 0, Uint8Array.of(1), () => undefined);
      return { receive() {}, failure: () => 'stopped' };
    };
    const protocol = defineProtocol<Packet>({
      name: 'stops',
      model: perfect,
      layout: () => [{ name: 'c1', role: 'client', boot }],
    });
    const { findings } = simulate({ protocol, topology: { clients: 1 }, disk: { 'fail-write': '100%' } });
    expect(findings[0]?.description).toContain('no node restarts under `detector: perfect`');
  });

  it.each([crash, '{ at: 1ms, power-loss: c1 }', '{ at: 1ms, wipe: c1 }', '{ at: 0s, crash: c1 }'])(
    'reports %s once to each other node',
    (fault) => {
      for (const wrap of [plain, stored]) expect(watch(fault, { wrap }).pairs).toEqual(['2 of 1', '3 of 1', '4 of 1']);
    },
  );

  it('never reports a node that is only paused or cut off', () => {
    expect(watch('{ at: 1ms, pause: c1, for: 5s }, { at: 1ms, partition: { isolate: c2 }, for: 5s }').pairs).toEqual(
      [],
    );
  });

  it("has a delay for each listener, from before the node's last packets until long after them", () => {
    const runs = seeds.map((seed) => watch(crash, { seed }));
    const timesUs = runs.map(({ reports }) => reports.map(({ atUs }) => atUs));
    expect(runs.some(({ latePackets }) => latePackets > 0)).toBe(true);
    expect(timesUs.some((each) => Math.max(...each) - Math.min(...each) > 300_000)).toBe(true);
  });

  it('ignores partitions, and waits for a paused node', () => {
    expect(watch(`${crash}, { at: 1ms, partition: { isolate: c2 }, for: 2s }`).reports).toEqual(watch(crash).reports);
    expect(watch(`${crash}, { at: 1ms, pause: c2, for: 2s }`).reports.at(-1)).toEqual({
      pair: '2 of 1',
      atUs: 2_001_000,
    });
  });

  it('reports a peer only in its rooms, and a server in all rooms', () => {
    const set = ['topology={ clients: 3, rooms: { a: { members: [c1, c2] }, b: { members: [c2, c3] } } }'];
    expect(watch(crash, { set }).pairs).toEqual(['2 of 1', '4 of 1']);
    expect(watch('{ at: 1ms, crash: master-1 }', { set }).pairs).toEqual(['1 of 4', '2 of 4', '2 of 4', '3 of 4']);
  });

  it.each([plain, stored])(
    'rejects a handler that nothing calls, unless a scenario has removed the detector',
    (wrap) => {
      expect(watch('', { wrap, model: {} }).description).toContain("detector: 'perfect'");
      const { pairs, description } = watch(crash, { wrap, set: ['model.detector=none'] });
      expect(pairs).toEqual([]);
      expect(description).not.toContain('detector');
    },
  );

  it('does not count its delay against the deadlines', () => {
    const set = ['heal.within=100ms', 'deadlines.delivery=100ms', 'faults=[{ at: 5ms, crash: c2 }]'];
    for (const seed of seeds) {
      const { findings } = simulate(
        {
          protocol: 'chain-replication',
          topology: { clients: 3, rooms: 1 },
          workload: { broadcasts: 5, every: '2ms' },
        },
        { set, seed },
      );
      expect(findings).toEqual([]);
    }
  });

  it('has a line in the timeline', () => {
    const { timeline } = simulate(
      { protocol: 'chain-replication', mutant: 'skips-sent-list', topology: { clients: 3, rooms: 1 } },
      {
        set: [
          'faults=[{ at: 0s, pause: c2, for: 1s }, { at: 5ms, crash: c2 }]',
          'workload={ broadcasts: 9, every: 1ms }',
        ],
      },
    );
    expect(timeline.map(({ actor, text }) => `${actor} ${text}`)).toContain('master-1 learns that c2 has crashed');
  });
});
