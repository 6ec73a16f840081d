/** A protocol may wrap its host, its disk and its observer, in each way that JavaScript offers. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { realDisk } from '../../../src/cluster/disk.ts';
import { realHost } from '../../../src/cluster/host.ts';
import {
  type AnyPacket,
  defineProtocol,
  type Host,
  type Message,
  type Protocol,
  withStableStorage,
} from '../../../src/contract/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { type Boot, testSimulator } from '../../support/test-simulator.ts';

type Packet = { kind: 'data'; message: Message };

/** Returns an object that has the members of `original`, and `parts` in the place of some. */
type Wrap = <Value extends object>(original: Value, parts: Partial<Value>) => Value;

const wraps: Record<string, Wrap> = {
  'a spread': (original, parts) => ({ ...original, ...parts }),
  'an heir': (original, parts) => Object.assign(Object.create(original), parts),
  'a proxy': (original, parts) =>
    new Proxy(original, { get: (target, key, proxy) => Reflect.get(key in parts ? parts : target, key, proxy) }),
  'an assignment': (original, parts) => Object.assign(original, parts),
};

/** Replaces one method of the host, of its disk and of its observer by one that notes its call. */
function noting<Wrapped extends Host<Packet>>(host: Wrapped, wrap: Wrap, calls: Set<string>): Wrapped {
  const noted = <Method extends (...values: never[]) => unknown>(name: string, method: Method) =>
    ((...values) => {
      calls.add(name);
      return method(...values);
    }) as Method;
  const parts: Partial<Host<Packet>> = {
    send: noted('send', host.send),
    disk: wrap(host.disk, { sync: noted('sync', host.disk.sync) }),
    observe: wrap(host.observe, { printed: noted('printed', host.observe.printed) }),
  };
  return wrap(host, parts as Partial<Wrapped>);
}

type Adapt = <Wrapped extends Host<Packet>>(host: Wrapped) => Wrapped;

/** `adapt` gets the host of each node, and then the host of each of its peers. */
function logged(adapt: Adapt, waits = true): Protocol<Packet> {
  const protocol = defineProtocol<Packet>({
    name: 'logged',
    model: { links: 'reliable' },
    guarantees: { order: 'none' },
    peer(peerHost) {
      const host = adapt(peerHost);
      return withStableStorage(host, [] as Message[], ({ retrieved: log, store }) => ({
        broadcast(message) {
          host.observe.printed(`${host.wallClockUs()} ${host.monotonicUs()} ${host.random('any')}`);
          for (const peer of host.peers) host.send(peer, { kind: 'data', message });
        },
        receive(_from, { message }) {
          log.push(message);
          store(log, waits ? () => host.deliver(message) : undefined);
          if (!waits) host.deliver(message);
        },
      }));
    },
  });
  const layout: Protocol<Packet>['layout'] = (topology) =>
    protocol.layout(topology).map((node) => ({ ...node, boot: (host) => node.boot(adapt(host)) }));
  return { ...protocol, layout };
}

const run = (protocol: Protocol<Packet>, rooms: number) =>
  simulate({ protocol, topology: { clients: 3, rooms }, workload: { broadcasts: 6 } });

describe.each(Object.entries(wraps))('%s', (_name, wrap) => {
  it.each([1, 2])('changes nothing in a run with %i rooms', (rooms) => {
    const calls = new Set<string>();
    const { digest } = run(
      logged((host) => host),
      rooms,
    );
    const wrapped = logged((host) => noting(host, wrap, calls));
    expect(run(wrapped, rooms)).toMatchObject({ verdict: 'passed', persistence: 'tested', digest });
    expect([...calls].sort()).toEqual(['printed', 'send', 'sync']);
  });

  it('does not hide a missing wait for the disk', () => {
    const hasty = logged((host) => noting(host, wrap, new Set()), false);
    expect(run(hasty, 1).findings[0]).toMatchObject({ kind: 'not-durable' });
  });
});

function violationsOf(...boots: Boot[]): string[] {
  const { simulator, notes } = testSimulator(boots);
  simulator.run();
  return notes.contractViolations.map(({ description }) => description);
}

const idle = { receive() {} };

it('a copy of the simulated host has the members of a real host, and no others', () => {
  const namesOf = ({ ...host }: Host<AnyPacket>) =>
    [host, { ...host.disk }, { ...host.observe }].map((part) => Reflect.ownKeys(part).sort());
  const disk = realDisk(temporaryFolder(), () => {});
  const { stop: _, ...real } = realHost({ id: 1, send() {}, disk, observers: [] });
  let simulated: unknown;
  violationsOf((host) => {
    simulated = namesOf(host);
    return idle;
  });
  expect(simulated).toEqual(namesOf({ ...real, assumesDetector: false }));
});

it('a copy of the host serves only its own process', () => {
  let copy: Host<AnyPacket> | undefined;
  const boot: Boot = (host) => {
    copy ??= { ...host };
    copy.send(1, { kind: 'ping' });
    return idle;
  };
  expect(violationsOf(boot, boot)).toEqual(['n2 calls host.send outside its own handlers']);
});

it('a copy of the host gets no second stable storage', () => {
  const boot: Boot = (host) => {
    withStableStorage(host, 0, () => idle);
    return withStableStorage({ ...host }, 0, () => idle);
  };
  expect(violationsOf(boot)).toEqual([expect.stringContaining('is called twice in one process')]);
});
