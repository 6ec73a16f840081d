/** Durability at each step, for protocols that use `withStableStorage` or `openLog`, and have no disk reader. */
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import {
  defineProtocol,
  type Host,
  type Message,
  type NodeSpec,
  openLog,
  withStableStorage,
} from '../../../src/contract/index.ts';
import { gapLines } from '../../../src/report/checked-lines.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { searchOf } from '../../support/exploration-results.ts';

type Packet = { kind: 'post' | 'data'; message: Message };

/** Keeps a message, and calls `done` when the server may acknowledge it. `value` is the list that `store` stores. */
type Keep = (message: Message, done: () => void, storage: Storage) => void;

interface Storage {
  readonly host: Host<Packet>;
  readonly value: unknown[];
  store(done?: () => void): void;
}

const workload = { broadcasts: 12, every: '100us..2ms' } as const;

function startServer(host: Host<Packet>, keep: Keep, clients: readonly number[]) {
  return withStableStorage(host, [] as unknown[], ({ retrieved: value, store }) => ({
    receive(_from: number, { message }: Packet) {
      const done = () => {
        for (const client of clients) host.send(client, { kind: 'data', message });
      };
      keep(message, done, { host, value, store: (stored) => store(value, stored) });
    },
  }));
}

/** The client has an outbox, and takes the delivery of its own message as the acknowledgement. */
const bootClient: NodeSpec<Packet>['boot'] = (host) =>
  withStableStorage(host, [] as Message[], ({ retrieved: outbox, store }) => ({
    perform(operation) {
      if (operation.kind !== 'broadcast') return;
      const { room, message } = operation;
      host.observe.broadcast(room, message.id);
      outbox.push(message);
      store(outbox, () => host.send(1, { kind: 'post', message }));
    },
    receive(_from, { message }) {
      host.observe.delivered('general', 0, message);
      if (outbox.some(({ id }) => id === message.id)) host.observe.outcome('general', message.id, 'acknowledged');
    },
  }));

function runServer(keep: Keep, keys: object = {}, server: Partial<NodeSpec<Packet>> = {}) {
  const protocol = defineProtocol<Packet>({
    name: 'one-server',
    model: { links: 'reliable' },
    guarantees: { order: 'none' },
    positions: 'sparse',
    hasFixedMembers: true,
    layout: () => [
      { name: 'db', role: 'replica', boot: (host) => startServer(host, keep, [2, 3]), ...server },
      ...['c1', 'c2'].map((name) => ({ name, role: 'client' as const, boot: bootClient })),
    ],
  });
  return simulate({ protocol, topology: { clients: 2, rooms: 1 }, workload, ...keys });
}

const textOf = ({ bytes }: Message) => new TextDecoder().decode(bytes);
const scrambled = ({ bytes }: Message) => bytes.map((byte) => byte ^ 0x55);

const waiting =
  (encode: (message: Message) => unknown): Keep =>
  (message, done, { value, store }) => {
    value.push(encode(message));
    store(done);
  };

/** Acknowledges after `first`, and stores the message as `encode` returns it 50ms later. */
const storingLater =
  (first: Keep, encode = (message: Message): unknown => message): Keep =>
  (message, done, storage) => {
    first(message, done, storage);
    storage.host.setTimer(message.id, 50_000, () => waiting(encode)(message, () => {}, storage));
  };

const atOnce: Keep = (_message, done) => done();

function durabilityGapsOf({ persistence, uncheckedDurability = 0 }: RunResult) {
  return gapLines(searchOf([{ persistence, uncheckedDurability }]).counters);
}

function expectChecked(run: RunResult): void {
  expect(run).toMatchObject({ verdict: 'passed', persistence: 'tested' });
  expect(durabilityGapsOf(run)).toEqual([]);
  expect(run.skippedChecks.join()).not.toContain('durable');
}

function expectGap(run: RunResult): void {
  expect(run).toMatchObject({ verdict: 'passed', persistence: 'not-exercised' });
  expect(run.uncheckedDurability).toBe(run.counts.acknowledged);
  expect(durabilityGapsOf(run)).toContainEqual(expect.stringMatching(/^only restarts can test the durability of \d+/));
}

const lateCopy = { kind: 'not-durable', property: 'persisted', faults: [] };

describe('channel-servers', () => {
  const scenario = { protocol: 'channel-servers', topology: { clients: 4, rooms: 2 }, workload };

  it('passes without a gap', () => expectChecked(simulate(scenario)));

  it.each(['broadcast-then-store', 'asynchronous-commit'])('fails with %s, without a fault', (mutant) => {
    const { findings } = simulate({ ...scenario, mutant, disk: { latency: 'hdd' } });
    expect(findings).toMatchObject([{ ...lateCopy, check: 'acknowledged-before-stored' }]);
  });
});

describe('a server', () => {
  const otherValues = [undefined, null, true, 6, 0.5, 8n, '\ud800', new Set([6]), new Map([[8, { key: false }]])];
  const copies: Record<string, (message: Message) => unknown> = {
    message: (message) => message,
    bytes: ({ bytes }) => bytes,
    text: textOf,
    'message after values of all other types': (message) => [...otherValues, message],
  };

  it.each(Object.entries(copies))('is checked if it stores the %s', (_name, encode) => {
    expectChecked(runServer(waiting(encode)));
    expect(runServer(storingLater(atOnce, encode)).findings).toMatchObject([lateCopy]);
  });

  it('fails if it has stored only the id, although other stores complete in the meantime', () => {
    const { findings } = runServer(storingLater(waiting(({ id }) => ({ id, aPropertyWithALongName: 'follower' }))));
    expect(findings).toMatchObject([lateCopy]);
    expect(findings[0]?.affectedMessageIds).toEqual(expect.arrayContaining(['c1-1']));
  });

  it('does not get credit for c1-1 by storing c1-10', () => {
    const keep: Keep = (message, done, storage) => {
      if (message.id !== 'c1-1') return waiting(textOf)(message, done, storage);
      storage.host.setTimer('late', 100_000, () => storingLater(atOnce)(message, done, storage));
    };
    const { findings } = runServer(keep, { workload: { ...workload, senders: ['c1'], size: '0B' } });
    expect(findings).toMatchObject([{ ...lateCopy, affectedMessageIds: ['c1-1'] }]);
  });

  it('has not tested persistence if it removes a message that its history must have', () => {
    const keep: Keep = (message, done, { value, store }) => {
      value.push(message);
      store(() => {
        value.splice(value.indexOf(message), 1);
        store(done);
      });
    };
    expect(runServer(keep)).toMatchObject({ verdict: 'passed', persistence: 'not-exercised' });
    expectChecked(runServer(keep, { guarantees: { history: 'none' } }));
  });

  it('may remove the messages that exceed its retention', () => {
    const keepTwo: Keep = (message, done, { value, store }) => {
      value.push(message);
      store(() => {
        value.splice(0, Math.min(value.indexOf(message), value.length - 2));
        done();
      });
    };
    expectChecked(runServer(keepTwo, { guarantees: { history: 2 } }));
  });

  it('has not lost a message that it has stored and never sent', () => {
    const kindsIfWithheld = (keep: Keep) => {
      const { findings } = runServer((message, done, storage) =>
        message.id === 'c1-1' ? keep(message, () => {}, storage) : waiting(textOf)(message, done, storage),
      );
      return findings.filter(({ causedBy }) => causedBy === undefined).map(({ kind }) => kind);
    };
    expect(kindsIfWithheld(waiting(textOf))).toEqual(['not-delivered']);
    expect(kindsIfWithheld(atOnce)).toEqual(['lost']);
  });

  const encodings: Record<string, (message: Message) => unknown> = {
    'compressed bytes': scrambled,
    'hexadecimal text': ({ bytes }) => Array.from(bytes, (byte) => byte.toString(16)).join(''),
    'a truncated text': (message) => textOf(message).slice(0, -1),
    'short chunks': (message) => textOf(message).match(/.{1,4}/gs),
    'a key': (message) => ({ [`log:${textOf(message)}`]: true }),
    'a list of numbers': ({ bytes }) => [...bytes],
    'an id and a body': (message) => new Map([[message.id, textOf(message).slice(message.id.length + 1)]]),
  };

  it.each(Object.entries(encodings))('passes with a gap if it stores %s, even before a plain copy', (_name, encode) => {
    expectGap(runServer(waiting(encode)));
    expectGap(runServer(storingLater(waiting(encode))));
  });

  it('passes with a gap if it syncs a file of its own before a plain copy', () => {
    const toFile: Keep = (message, done, { host: { disk } }) =>
      disk.write(message.id, 0, scrambled(message), () => disk.sync(message.id, () => disk.syncDirectory(done)));
    expectGap(runServer(storingLater(toFile)));
  });

  it('passes with a gap if it stores nothing', () => expectGap(runServer(atOnce)));

  it.each(['lie', 'fail-sync', 'fail-write'])('is not blamed for a disk with `%s`', (fault) => {
    for (const seed of ['1', '2', '3']) {
      const run = runServer(waiting(textOf), {
        seed,
        disk: { [fault]: '30%' },
        workload: { ...workload, every: '20ms' },
      });
      expect(run.faults.size).toBeGreaterThan(0);
      expect(run.findings).toEqual([]);
    }
  });

  it.each<[string, object, Partial<NodeSpec<Packet>>?]>([
    ['it does not claim `persisted`', { guarantees: { persisted: false } }],
    ['no node restarts', { model: { failures: 'crash-stop' } }],
    ['only a minority may fail', { model: { faulty: 'minority' } }],
    ['it is reliable', {}, { isReliable: true }],
  ])('may store a message later if %s', (_name, keys, server) => {
    const run = runServer(storingLater(atOnce), keys, server);
    expect(run.findings).toEqual([]);
    expect(run.persistence).not.toBe('tested');
  });
});

describe('a server with a log', () => {
  type Log = (message: Message, append: (entry: unknown) => Promise<void>, host: Host<Packet>) => Promise<unknown>;

  /** The server publishes a message when the promise of `log` resolves. */
  function runWithLog(log: Log, keys: object = {}) {
    const boot = (host: Host<Packet>) =>
      openLog(host).then(({ append }) => ({
        receive: (_from: number, { message }: Packet) =>
          log(message, append, host).then(() => {
            for (const client of [2, 3]) host.send(client, { kind: 'data', message });
          }),
      }));
    return runServer(atOnce, keys, { boot });
  }

  /** Waits for the entry `first`, and appends the message 50ms later. */
  const loggingLater =
    (first: (message: Message) => unknown): Log =>
    (message, append, { setTimer }) =>
      append(first(message)).then(() => setTimer(message.id, 50_000, () => void append(message)));

  it('is checked if it waits for its append', () => expectChecked(runWithLog((message, append) => append(message))));

  it('fails if it has logged only the id', () => {
    expect(runWithLog(loggingLater(({ id }) => ({ id }))).findings).toMatchObject([lateCopy]);
  });

  it('passes with a gap if it logs another encoding, even before a plain copy', () => {
    expectGap(runWithLog((message, append) => append(scrambled(message))));
    expectGap(runWithLog(loggingLater(scrambled)));
  });

  it('has not lost a message that it has logged and never sent', () => {
    const { findings } = runWithLog((message, append) =>
      append(message).then(() => message.id === 'c1-1' && new Promise(() => {})),
    );
    expect(findings.filter(({ causedBy }) => causedBy === undefined)).toMatchObject([{ kind: 'not-delivered' }]);
  });

  it.each(['lie', 'fail-sync', 'fail-write'])('is not blamed for a disk with `%s`', (fault) => {
    for (const seed of ['1', '2', '3']) {
      const keys = { seed, disk: { [fault]: '30%' }, workload: { ...workload, every: '20ms' } };
      const run = runWithLog((message, append) => append(message), keys);
      expect(run.faults.size).toBeGreaterThan(0);
      expect(run.findings).toEqual([]);
    }
  });
});

describe('a peer', () => {
  /** Only the sender stores a message. */
  function runPeers(waits: boolean, keys: object = {}) {
    const protocol = defineProtocol<Packet>({
      name: 'peers',
      model: { links: 'reliable' },
      guarantees: { order: 'none' },
      peer: (host) =>
        withStableStorage(host, [] as Message[], ({ retrieved: log, store }) => ({
          broadcast(message) {
            const send = () => {
              for (const peer of host.others) host.send(peer, { kind: 'data', message });
            };
            log.push(message);
            if (!waits) send();
            store(log, () => {
              if (waits) send();
              host.deliver(message);
            });
          },
          receive: (_from, { message }) => host.deliver(message),
        })),
    });
    return simulate({ protocol, topology: { clients: 4, rooms: 2 }, disk: { latency: 'hdd' }, workload, ...keys });
  }

  it('may deliver a message that another peer has stored', () => expectChecked(runPeers(true)));

  it('must not deliver a message that no peer has stored', () => {
    expect(runPeers(false).findings).toMatchObject([{ ...lateCopy, check: 'delivered-before-stored' }]);
  });

  it('may do so without uniform agreement', () => {
    const run = runPeers(false, { guarantees: { uniform: false } });
    expect(run).toMatchObject({ verdict: 'passed', persistence: 'not-exercised' });
  });
});
