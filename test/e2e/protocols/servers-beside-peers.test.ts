/** A store beside peers must keep the messages through the crashes and losses that the model allows. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import {
  defineProtocol,
  type Message,
  type Peer,
  type PeerHost,
  type TierHost,
  type TierServer,
  withStableStorage,
} from '../../../src/contract/index.ts';

/** A peer polls with its pending messages, and a store answers with its log. */
type Packet = { kind: 'poll' | 'log'; messages: readonly Message[] };

function startStore(host: TierHost<Packet>, forgets: boolean): TierServer<Packet> {
  return withStableStorage(host, [] as Message[], ({ retrieved, store }) => {
    const log = forgets ? [] : retrieved;
    let storedCount = log.length;
    return {
      receive(from, { messages }) {
        const added = messages.filter((message) => !log.some(({ id }) => id === message.id));
        log.push(...added);
        const answer: Packet = { kind: 'log', messages: [...log] };
        if (log.length === storedCount) return host.send(from, answer);
        store(log, () => {
          storedCount = answer.messages.length;
          host.send(from, answer);
        });
      },
    };
  });
}

/** A peer gives each message to all stores, and delivers whatever any of them has. */
function startPeer(host: PeerHost<Packet>, delivered = new Set<string>(), onDelivery = () => {}): Peer<Packet> {
  const pending = new Map<string, Message>();
  function poll(): void {
    for (const store of host.tiers.store ?? []) host.send(store, { kind: 'poll', messages: [...pending.values()] });
    host.setTimer('poll', 100_000, poll);
  }
  poll();
  return {
    broadcast: (message) => void pending.set(message.id, message),
    receive(_from, { messages }) {
      for (const message of messages.filter(({ id }) => !delivered.has(id))) {
        pending.delete(message.id);
        delivered.add(message.id);
        host.deliver(message);
        onDelivery();
      }
    },
  };
}

/** This peer stores what it has delivered, so it delivers nothing again after a restart. */
function startPeerWithCursor(host: PeerHost<Packet>): Peer<Packet> {
  return withStableStorage(host, new Set<string>(), ({ retrieved, store }) =>
    startPeer(host, retrieved, () => store(retrieved)),
  );
}

function runWith(keys: object, { forgets = false, peer = (host: PeerHost<Packet>) => startPeer(host) } = {}) {
  const protocol = defineProtocol<Packet>({
    name: 'stored',
    guarantees: { order: 'none' },
    tiers: { store: { count: 1, boot: (host) => startStore(host, forgets) } },
    peer,
  });
  const workload = { broadcasts: 6, every: '50ms' } as const;
  return simulate({ protocol, topology: { clients: 3, rooms: 1 }, workload, ...keys });
}

describe('after a store has restarted, and all peers have the messages', () => {
  const faults = [{ at: '2s', crash: 'store' }];
  /** Under this model, tutti does not check durability at each step, so only a restart can test it. */
  const model = { faulty: 2 };

  it('a restarted peer shows that the store has kept them', () => {
    const run = runWith({ faults, model });
    expect(run).toMatchObject({ verdict: 'passed', persistence: 'tested' });
    expect(run.faults.get('crash')).toBe(1);
  });

  it('a restarted peer shows that the store has forgotten them', () => {
    const { findings } = runWith({ faults: [{ at: '2s', 'power-loss': 'store' }] }, { forgets: true });
    expect(findings).toMatchObject([{ kind: 'lost', check: 'acknowledged-lost', faults: ['power-loss'] }]);
    expect(findings[0]?.affectedMessageIds).toHaveLength(6);
  });

  it('each room is checked, even if no peer is in all rooms', () => {
    const topology = { clients: 4, rooms: { one: { members: ['c1', 'c2'] }, two: { members: ['c3', 'c4'] } } };
    const operations = [{ at: '1ms', client: 'c3', broadcast: 'two' }];
    const keys = { topology, operations, workload: { broadcasts: 0 }, faults };
    expect(runWith(keys).verdict).toBe('passed');
    expect(runWith(keys, { forgets: true }).findings).toMatchObject([{ kind: 'lost', room: 'two' }]);
  });

  it('a peer that stores its cursor need not deliver them again', () => {
    const run = runWith({ faults, model }, { peer: startPeerWithCursor });
    expect(run).toMatchObject({ verdict: 'passed', persistence: 'not-exercised' });
  });

  it('a store that claims no history may forget them', () => {
    expect(runWith({ faults, guarantees: { history: 'none' } }, { forgets: true }).verdict).toBe('passed');
  });
});

describe('no peer restarts outside the model', () => {
  const topology = { clients: 3, rooms: 1, tiers: { store: 2 } };
  const faults = [{ at: '2s', crash: 'store-1', restart: 'never' }];

  it.each([
    [{ failures: 'crash-stop' }, []],
    [{ faulty: 1 }, []],
    [{ faulty: 2 }, ['peer']],
  ])('with %j, these groups restart: %j', (model, restarted) => {
    expect(runWith({ topology, faults, model })).toMatchObject({ verdict: 'passed', failedGroups: { restarted } });
  });
});

describe('a wiped store', () => {
  const wipe = (...stores: string[]) => stores.map((store) => ({ at: '100ms', wipe: store }));

  it('fails a protocol that claims to survive its loss, and does not', () => {
    expect(runWith({ faults: wipe('store-1'), model: { lost: 1 } })).toMatchObject({
      verdict: 'failed',
      outsideModel: [],
    });
  });

  it.each([
    { count: 1, lost: 0, wiped: ['store-1'], outsideModel: ['wipe'] },
    { count: 2, lost: 1, wiped: ['store-1'], outsideModel: [] },
    { count: 2, lost: 1, wiped: ['store-1', 'store-2'], outsideModel: ['wipe'] },
    { count: 3, lost: 'minority', wiped: ['store-1'], outsideModel: [] },
    { count: 3, lost: 'minority', wiped: ['store-1', 'store-2'], outsideModel: ['wipe'] },
  ])('counts for `lost: $lost` in a tier of $count: $wiped', ({ count, lost, wiped, outsideModel }) => {
    const topology = { clients: 3, rooms: 1, tiers: { store: count } };
    expect(runWith({ topology, faults: wipe(...wiped), model: { lost } })).toMatchObject({
      findings: [],
      outsideModel,
    });
  });
});
