/** How the checker reads a durable log. `test/e2e/protocols/durability.test.ts` has the whole runs. */
import { expect, it } from 'vitest';
import { LogImage } from '../../../src/checker/log-image.ts';
import { StableCopies } from '../../../src/checker/stable-copies.ts';
import { makeMessage, openLog } from '../../../src/contract/index.ts';
import { FakeDiskContext } from '../simulator/fake-disk-context.ts';

const file = 'general.main.durable-log';
const message = makeMessage('c1-1', 'a body of more than sixteen bytes');

/** The bytes of the first, empty batch, and of one batch for each entry. */
async function batchesWith(...entries: unknown[]): Promise<Uint8Array[]> {
  const node = new FakeDiskContext();
  const batches: Uint8Array[] = [];
  node.changed = (_file, _from, _to, bytes) => void batches.push(bytes);
  const opened = openLog({ disk: node.port, setTimer() {}, random: () => 0.3 });
  node.run();
  const { append } = await opened;
  for (const entry of entries) {
    void append(entry);
    await Promise.resolve();
    node.run();
  }
  return batches;
}

/** `write` returns the messages that appear. Without an offset, it appends. */
function newCopies() {
  const copies = new StableCopies(['general']);
  let end = 0;
  const write = (bytes: Uint8Array, from = end) => {
    end = Math.max(end, from + bytes.length);
    return copies.fileChanged(1, file, from, from + bytes.length, bytes);
  };
  return { copies, write };
}

it('finds a message only when its whole batch is durable, and forgets the holder when the batch is cut off', async () => {
  const [header, batch] = (await batchesWith([message, 'end'])) as [Uint8Array, Uint8Array];
  const { copies, write } = newCopies();
  copies.add(message);
  write(header);
  expect(write(batch.with(-1, 0))).toEqual([]);
  expect([copies.holdersAmong(() => true).size, copies.mayBeHidden('c1-1')]).toEqual([0, false]);
  const end = header.length + batch.length;
  expect(write(batch.slice(-1), end - 1)).toEqual(['c1-1']);
  expect(copies.holdersAmong(() => true)).toEqual(new Map([['c1-1', 1]]));
  expect(copies.holdersAmong(() => false).size).toBe(0);
  copies.fileChanged(1, file, header.length, end, new Uint8Array(0));
  expect(copies.holdersAmong(() => true).size).toBe(0);
});

it('adds up the unknown bytes of the batches since the send, and of no earlier ones', async () => {
  const [header, before, ...later] = await batchesWith(Uint8Array.of(1), { id: 'c1-1' }, 'ten bytes.', 'ten bytes.');
  const { copies, write } = newCopies();
  for (const batch of [header!, before!]) write(batch);
  copies.add(message);
  const answers = later.map((batch) => {
    write(batch);
    return copies.mayBeHidden('c1-1');
  });
  expect(answers).toEqual([false, false, true]);
});

it('takes a file of that name in another format as unreadable', () => {
  const { copies, write } = newCopies();
  copies.add(message);
  expect([write(message.bytes), copies.mayBeHidden('c1-1')]).toEqual([[], true]);
});

it('reads and measures each batch once', async () => {
  const batches = await batchesWith(...Array.from({ length: 50 }, () => 'entry'));
  const image = new LogImage();
  let end = 0;
  let measuredCount = 0;
  for (const [index, batch] of batches.entries()) {
    expect(image.change(end, end + batch.length, batch, index + 1)).toHaveLength(1);
    end += batch.length;
    image.hasUnknownBytes(0, 16, () => ++measuredCount);
  }
  expect(measuredCount).toBe(batches.length);
});
