/**
 * Laws of what rooms keep: a state that comes out of its image goes on as the one that went in, and a
 * client's store has after any crashes and power losses whatever was said to be durable there.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { makeMessage } from '../../src/contract/index.ts';
import {
  ClientStore,
  ClientStoreReader,
  type StoredRecord,
  type StoredState,
} from '../../src/protocols/raft-chat/client/store.ts';
import { type EntryBody, makeEntry } from '../../src/protocols/raft-chat/state/entry.ts';
import { correctRules } from '../../src/protocols/raft-chat/state/rules.ts';
import { initialState, readState, type State, writeState } from '../../src/protocols/raft-chat/state/state.ts';
import type { RaftChatPacket } from '../../src/protocols/raft-chat/wire/packets.ts';
import { hashText } from '../../src/simulator/random/index.ts';
import { FakeHost } from '../unit/protocols/fake-host.ts';
import { FakeDiskContext } from '../unit/simulator/fake-disk-context.ts';
import { runs } from './runs.ts';

const room = fc.constantFrom('general', 'random');
const client = fc.integer({ min: 8, max: 10 });
const small = fc.integer({ min: 1, max: 4 });
const epoch = fc.integer({ min: 1, max: 2 });

const body: fc.Arbitrary<EntryBody> = fc.oneof(
  fc.record({ kind: fc.constant('openSession' as const), room, client, nonce: small, previousSession: fc.nat(2) }),
  fc
    .record({ room, client, nonce: small, session: small, number: small, kind: fc.constantFrom('message', 'join') })
    .map(({ room, kind, ...asker }): EntryBody => {
      const sender = { ...asker, digest: 100 * asker.session + asker.number };
      const messageId = `t${sender.number}`;
      const said = { kind: 'message', room, bytes: makeMessage(messageId, '').bytes } as const;
      return {
        kind: 'request',
        sender,
        request: kind === 'message' ? said : { kind: 'join', room, request: messageId },
      };
    }),
  fc.record({ kind: fc.constant('startMigration' as const), room, epoch, targetShard: small }),
  fc.record({ kind: fc.constant('finishMigration' as const), room, epoch }),
);

it('a state goes on from its image as if nothing had happened', async () => {
  const options = { rules: correctRules, retention: 2, sessionExpiryRequests: 3 };
  const host = new FakeHost<RaftChatPacket>(1);
  const apply = (state: State, bodies: readonly EntryBody[]) =>
    bodies.map((each) => state.apply(makeEntry(state.applied + 1, 1, each), host.observe));
  const bodies = fc.array(body, { maxLength: 30 });
  const law = fc.property(bodies, bodies, (before, after) => {
    const state = initialState(
      options,
      new Map([
        ['general', [8, 9]],
        ['random', []],
      ]),
    );
    apply(state, before);
    const again = readState(options, writeState(state));
    expect(again?.keptMessageIndexes()).toEqual(state.keptMessageIndexes());
    expect(apply(again!, after)).toEqual(apply(state, after));
    expect(writeState(again!)).toEqual(writeState(state));
  });
  await fc.assert(law, { numRuns: runs(300) });
});

it('a client’s store knows what was skipped, whether or not the process came to say so', () => {
  const world = new FakeDiskContext(new Map(), 16);
  const lefts: StoredState[] = [];
  const boot = (then: (store: ClientStore) => void) => {
    ClientStore.open({ disk: world.port, storeBytes: 1_000, onFailure() {} }, (store, left) => {
      lefts.push(left);
      then(store);
    });
    world.run();
  };
  const at = (position: number) => ({ room: 'general', joinNumber: 0, position });
  boot((store) => store.append([{ ...at(3), bytes: makeMessage('t3', '').bytes }, at(3), at(7)], () => {}));
  boot(() => {});
  expect(lefts).toEqual([
    { cursors: [], skipped: [] },
    { cursors: [at(7)], skipped: [{ room: 'general', from: 4, to: 7 }] },
  ]);
});

it('a client’s store has what it said was durable, and a reader of its disk finds it there', async () => {
  const step = fc.constantFrom('keep', 'keep', 'keep', 'wait', 'losePower', 'crash');
  const law = fc.property(fc.array(step, { maxLength: 30 }), fc.nat(), (steps, salt) => {
    const world = new FakeDiskContext(new Map(), 16);
    world.draws = (decisionId) => hashText(`${salt} ${decisionId}`) >>> 0;
    const boot = () => {
      let opened: { store: ClientStore; cursor: number } | undefined;
      ClientStore.open({ disk: world.port, storeBytes: 100, onFailure() {} }, (store, { cursors: [found] }) => {
        opened = { store, cursor: found?.position ?? 0 };
      });
      world.run();
      return opened!;
    };
    let { store } = boot();
    let taken = 0;
    let durable = 0;
    for (const each of steps) {
      if (each === 'keep') {
        const cursor = ++taken;
        const kept: StoredRecord = {
          room: 'general',
          joinNumber: 0,
          position: cursor,
          bytes: makeMessage(`t${cursor}`, '').bytes,
        };
        store.append([kept], () => {
          durable = cursor;
        });
      } else if (each === 'wait') world.run(world.nowUs + 700);
      else {
        world[each]();
        const delivered = durable;
        const again = boot();
        ({ store } = again);
        expect(again.cursor).toBeGreaterThanOrEqual(delivered);
        const reader = new ClientStoreReader();
        for (const [file, bytes] of world.durable) reader.changed(file, 0, bytes.length, bytes);
        for (let position = delivered + 1; position <= again.cursor; position++) {
          expect(reader.slotOf('general', `t${position}`)).toBeDefined();
        }
        taken = again.cursor;
        durable = taken;
      }
    }
  });
  await fc.assert(law, { numRuns: runs(300) });
});
