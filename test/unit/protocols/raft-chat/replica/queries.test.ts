/** Questions of clients cost a replica bounded memory. */
import { expect, it } from 'vitest';
import { RoomQueries } from '../../../../../src/protocols/raft-chat/replica/queries.ts';
import { type LogEntry, makeEntry } from '../../../../../src/protocols/raft-chat/state/entry.ts';
import { correctRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import { initialState } from '../../../../../src/protocols/raft-chat/state/state.ts';
import type { RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';
import { knobs } from '../settings.ts';

const room = 'general';
const status = { kind: 'sessionStatus', client: 9, nonce: 1, room, session: 1, floor: 0 } as const;

/** 3,000 messages, of which the first `own` belong to the forgotten session 1. */
function replica(own = 0) {
  const host = new FakeHost<RaftChatPacket>(1);
  const state = initialState(
    { rules: correctRules, retention: Infinity, sessionExpiryRequests: 1 },
    new Map([[room, []]]),
  );
  for (let index = 1; index <= 3_000; index++) state.rooms.get(room)?.add(index);
  const entryAt = (index: number) => {
    const sender = { client: 9, nonce: 1, session: index <= own ? 1 : 2, number: index, digest: index };
    return makeEntry(index, 1, {
      kind: 'request',
      sender,
      request: { kind: 'message', room, bytes: new Uint8Array(0) },
    });
  };
  const reads: ((hasFailed?: boolean) => void)[] = [];
  const read = (indexes: readonly number[], then: (entries: LogEntry[] | undefined) => void) => {
    expect(indexes.length).toBeLessThanOrEqual(1_024);
    reads.push((hasFailed) => then(hasFailed ? undefined : indexes.map(entryAt)));
  };
  const queries = new RoomQueries({ host, state, log: { read }, options: { settings: knobs() }, commitIndex: 3_000 });
  return { host, reads, queries };
}

it.each([0, 1, 1_976, 1_977, 3_000])('finds in steps that a forgotten session ended at %i', (through) => {
  const { host, reads, queries } = replica(through);
  queries.answer(8, status);
  for (const complete of reads) complete();
  expect(host.sent).toMatchObject([{ packet: { through, digest: through } }]);
});

it.each([
  [1, status],
  [256, { ...status, kind: 'read', readId: 1, from: 1, limit: Number.MAX_SAFE_INTEGER }],
] as const)('has at most %i reads under way, and goes on after a failed one', (limit, packet) => {
  const { host, reads, queries } = replica();
  for (let nth = 0; nth < 300; nth++) queries.answer(8, packet);
  expect(reads).toHaveLength(limit);
  reads.pop()?.(true);
  queries.answer(8, packet);
  expect([reads.length, host.sent]).toEqual([limit, []]);
});
