import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { realDisk } from '../../../src/cluster/disk.ts';
import { realHost } from '../../../src/cluster/host.ts';
import { defineProtocol, type Message, openLog } from '../../../src/contract/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { FakeDiskContext } from '../simulator/fake-disk-context.ts';

const file = 'main.durable-log';
const hostOf = (node: FakeDiskContext) => ({ disk: node.port, setTimer() {}, random: () => 0.3 });
const nodeWith = (bytes: Uint8Array) => new FakeDiskContext(new Map([[file, bytes]]));

/** Runs the disk after the jobs that may have used it. */
async function completed<Value>(node: FakeDiskContext, promise: Promise<Value>): Promise<Value> {
  await Promise.resolve();
  node.run();
  return promise;
}

const open = (node: FakeDiskContext, name?: string) => completed(node, openLog<unknown>(hostOf(node), name));

/** A file with one batch for each entry, and the size of the file before each batch. */
async function fileOf(...entries: unknown[]) {
  const node = new FakeDiskContext();
  const { append } = await open(node);
  const begins: number[] = [];
  for (const entry of entries) {
    begins.push(node.disk.sizeBytes);
    await completed(node, append(entry));
  }
  return { bytes: node.content(file), begins };
}

it('copies an entry at the call, and refuses one that is not plain', async () => {
  const node = new FakeDiskContext();
  const log = await open(node);
  const entry = { list: [[1]], bytes: Uint8Array.of(1) };
  const appended = log.append(entry);
  entry.list.push([2]);
  entry.bytes.fill(2);
  expect(() => log.append({ at: new Date() })).toThrow('`value.at`, which is an instance of Date');
  await completed(node, Promise.all([appended, log.append([3]), log.append(undefined)]));
  expect(log.entries).toEqual([]);
  expect((await open(node)).entries).toEqual([{ list: [[1]], bytes: Uint8Array.of(1) }, [3], undefined]);
});

it('shares one write among the appends of a handler, and one among those during a commit', async () => {
  const node = new FakeDiskContext();
  const { append } = await open(node);
  node.asked.clear();
  const first = Promise.all([append(1), append(2)]);
  await Promise.resolve();
  const second = Promise.all([append(3), append(4)]);
  node.run();
  expect((await open(nodeWith(node.durable.get(file)!))).entries).toEqual([1, 2]);
  await first;
  await completed(node, second);
  expect([...node.asked].filter((id) => id.startsWith('write'))).toHaveLength(2);
});

it('makes only the new bytes durable, however long the log is', async () => {
  const node = new FakeDiskContext();
  const { append } = await open(node);
  for (let count = 0; count < 100; count++) await completed(node, append(count));
  const sizeBytes = node.disk.sizeBytes;
  node.told.length = 0;
  await completed(node, append(100));
  expect(node.told).toEqual([expect.stringContaining(`${file} ${sizeBytes}..${sizeBytes + 26} `), 'synced']);
});

it('keeps logs of different names apart, and refuses a second opening or a bad name', async () => {
  const node = new FakeDiskContext();
  const host = hostOf(node);
  const [votes] = await completed(node, Promise.all([openLog(host, 'votes'), openLog(host)]));
  await completed(node, votes.append(1));
  expect(() => openLog({ ...host }, 'votes')).toThrow('"votes" is opened twice');
  for (const name of ['', 'a.b', 'Votes', '../a']) expect(() => openLog(host, name)).toThrow('the name of a log');
  expect([(await open(node, 'votes')).entries, (await open(node)).entries]).toEqual([[1], []]);
});

describe('a damaged file', () => {
  it('fails, and stays as it is, if any byte before the last batch is corrupt', async () => {
    const { bytes, begins } = await fileOf('a', 'b', 'c');
    for (const [offset, byte] of bytes.subarray(0, begins[2]).entries()) {
      const damaged = bytes.with(offset, byte ^ 1);
      const node = nodeWith(damaged);
      await expect(open(node)).rejects.toThrow(`${file} is corrupt`);
      expect(node.content(file)).toEqual(damaged);
    }
  });

  it('fails even if the batch after the corrupt one is torn', async () => {
    const { bytes, begins } = await fileOf('a', 'b');
    await expect(open(nodeWith(bytes.with(begins[0]!, 0).slice(0, -1)))).rejects.toThrow('is corrupt');
  });

  it('loses only the last batch if any byte of that is wrong or missing', async () => {
    const { bytes, begins } = await fileOf('a', 'b');
    for (let offset = begins[1]!; offset < bytes.length; offset++)
      for (const damaged of [bytes.with(offset, bytes[offset]! ^ 1), bytes.slice(0, offset)]) {
        const node = nodeWith(damaged);
        expect((await open(node)).entries).toEqual(['a']);
        expect(node.durable.get(file)).toEqual(bytes.slice(0, begins[1]));
      }
  });

  it('is not called corrupt because a torn entry holds the batches of this log', async () => {
    const { bytes, begins } = await fileOf('a', (await fileOf('a', 'b', 'c')).bytes);
    expect((await open(nodeWith(bytes.with(begins[1]!, 0)))).entries).toEqual(['a']);
  });
});

it('runs on the disk of a real cluster', async () => {
  const folder = temporaryFolder();
  const boot = async () => {
    const disk = realDisk(folder, (_result, complete) => complete());
    const { entries, append } = await openLog<number>(realHost({ id: 1, send() {}, disk, observers: [] }));
    await Promise.all([append(entries.length), append(entries.length + 1)]);
    return entries;
  };
  expect([await boot(), await boot(), await boot()]).toEqual([[], [0, 1], [0, 1, 2, 3]]);
});

describe('in a simulation', () => {
  /** A server that sends its messages only after a restart. A protocol that is a value cannot use `await`. */
  const archive = defineProtocol<{ kind: 'data'; message: Message }>({
    name: 'archive',
    model: { links: 'fifo' },
    peer: (host) => ({
      broadcast: (message) => host.send(host.tiers.archive![0]!, { kind: 'data', message }),
      receive: (_from, { message }) => host.deliver(message),
    }),
    tiers: {
      archive: {
        count: 1,
        boot: (host) =>
          openLog<Message>(host).then(({ entries, append }) => {
            const publish = (message: Message) => {
              for (const to of host.peers) host.send(to, { kind: 'data', message });
            };
            entries.forEach(publish);
            return {
              receive: (_from, { message }) =>
                append(message).then(() => {
                  if (entries.length > 0) publish(message);
                }),
            };
          }),
      },
    },
  });

  it.each([{}, { 'fail-sync': '30%', 'fail-write': '30%' } as const])(
    'gives each room its own log, on a disk with %o',
    (disk) => {
      const run = simulate({
        protocol: archive,
        disk,
        topology: { clients: 2, rooms: 2 },
        workload: { broadcasts: 10, every: '1ms' },
        faults: [{ at: '5s', 'power-loss': 'archive-1' }],
      });
      expect(run).toMatchObject({ verdict: 'passed', persistence: 'tested' });
    },
  );
});
