import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { ChatDiskReader } from '../../../../src/protocols/chat-server/disk-reader.ts';
import { encodeBatch, logFile } from '../../../../src/protocols/chat-server/log.ts';
import type { ChatChange } from '../../../../src/protocols/chat-server/packets.ts';

function batch(...messageIds: readonly string[]): Uint8Array {
  const changes = messageIds.map((messageId): ChatChange => {
    if (messageId === 'join') return { kind: 'join', room: 'general', request: 'c1-join-1' };
    return { kind: 'message', room: 'general', bytes: makeMessage(messageId, '').bytes };
  });
  return encodeBatch([{ client: 2, request: { kind: 'changes', id: 'x', changes } }]);
}

const messageIds = (reader: ChatDiskReader, above?: number) =>
  [...reader.contents(above === undefined ? undefined : { log: 'server', epoch: 0, index: above })].map(
    ({ messageId, slot }) => `${slot.index} ${messageId}`,
  );

describe('the disk reader', () => {
  it('knows the messages of whole batches, as they become durable', () => {
    const reader = new ChatDiskReader(1);
    expect([reader.head(), messageIds(reader)]).toEqual([undefined, []]);
    const [first, second] = [batch('a', 'join', 'b'), batch('c')];
    reader.changed(logFile, 0, 0, first);
    const at = first.length;
    reader.changed(logFile, at, at, second.subarray(0, 5));
    expect([reader.head()?.index, messageIds(reader)]).toEqual([3, ['1 a', '3 b']]);
    reader.changed(logFile, at + 5, at + 5, second.subarray(5));
    expect([reader.head()?.index, messageIds(reader, 1)]).toEqual([4, ['3 b', '4 c']]);
    expect([reader.slotOf('general', 'c')?.index, reader.slotOf('general', 'd')]).toEqual([4, undefined]);
    expect(reader.votersAt()).toEqual([[1]]);
  });

  it('forgets what is cut off or overwritten', () => {
    const reader = new ChatDiskReader(1);
    const first = batch('a');
    reader.changed(logFile, 0, 0, new Uint8Array([...first, ...batch('b')]));
    reader.changed(logFile, first.length, first.length + 1, batch('c'));
    expect([messageIds(reader), reader.slotOf('general', 'b')]).toEqual([['1 a', '2 c'], undefined]);
    reader.changed(logFile, first.length, first.length * 2, new Uint8Array(0));
    expect(messageIds(reader)).toEqual(['1 a']);
    reader.removed();
    expect([reader.head(), reader.slotOf('general', 'a')]).toEqual([undefined, undefined]);
  });
});
