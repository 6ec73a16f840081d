import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { Outbox } from '../../../../../src/protocols/raft-chat/client/outbox.ts';
import type { ClientRequest } from '../../../../../src/protocols/raft-chat/state/entry.ts';
import { runningDigests } from '../../../../../src/protocols/raft-chat/state/room.ts';
import { correctDeliveryRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import type { PacketOf, RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';

const room = 'general';

function message(nth: number): ClientRequest {
  return { kind: 'message', room, bytes: makeMessage(`t${nth}`, '').bytes };
}

function tell(packet: RaftChatPacket): string {
  if (packet.kind === 'submit') return `submit ${packet.session}: ${packet.first}+${packet.requests.length}`;
  if (packet.kind === 'sessionStatus') return `inquire ${packet.session} behind ${packet.floor}`;
  return packet.kind === 'openSession' ? `open after ${packet.previousSession}` : packet.kind;
}

function scene() {
  const sent: string[] = [];
  /** The digest after each request number, as a leader computes it. */
  const digests = new Map<number, number>();
  const settled: string[] = [];
  const outbox = new Outbox({
    host: new FakeHost<RaftChatPacket>(9),
    rules: correctDeliveryRules,
    nonce: 5,
    room,
    maxPerPacket: 3,
    send: (packet) => {
      sent.push(tell(packet));
      if (packet.kind !== 'submit') return;
      for (const [nth, digest] of runningDigests(packet.digest, packet.requests).entries()) {
        digests.set(packet.first - 1 + nth, digest);
      }
    },
    onOutcome: (request, outcome, reason) => {
      const what = request.kind === 'message' ? new TextDecoder().decode(request.bytes).trim() : request.kind;
      settled.push([what, outcome, ...(reason === undefined ? [] : [`(${reason})`])].join(' '));
    },
  });
  const inquired = (standing: Partial<PacketOf<'sessionStatusResponse'>>) => {
    const { through = 0 } = standing;
    const progress = { through, digest: digests.get(through) ?? 0 };
    const asker = { kind: 'sessionStatusResponse', client: 9, nonce: 5, room, session: 4 } as const;
    outbox.onSessionStatus({
      ...asker,
      isOpen: false,
      isExact: true,
      isComplete: true,
      joinRequest: undefined,
      ...progress,
      ...standing,
    });
  };
  const done = (session: number, through: number, digest = digests.get(through) ?? 0) =>
    outbox.onProgress({ room, session, floor: 0, through, digest });
  return { outbox, done, inquired, sent: () => sent.splice(0), settled: () => settled.splice(0) };
}

describe('a room’s outbox', () => {
  it('opens a session for its first request, then sends all unanswered requests up to a limit', () => {
    const { outbox, done, sent, settled } = scene();
    for (const nth of [1, 2, 3, 4]) outbox.add(message(nth), 0);
    expect(sent()).toEqual(['open after 0']);
    done(4, 0);
    expect(sent()).toEqual(['submit 4: 1+3']);
    done(4, 2);
    expect(settled()).toEqual(['t1 acknowledged', 't2 acknowledged']);
    expect(sent()).toEqual(['submit 4: 3+2']);
  });

  it('sends nothing after a join until that is answered, since no message would show whether it was applied', () => {
    const { outbox, done, sent } = scene();
    outbox.add(message(1), 0);
    outbox.add({ kind: 'join', room, request: 'q1' }, 0);
    outbox.add(message(2), 0);
    sent();
    done(4, 0);
    expect(sent()).toEqual(['submit 4: 1+2']);
    done(4, 2);
    expect(sent()).toEqual(['submit 4: 3+1']);
  });

  it("opens a new session if no request is unanswered, and remembers the room's head", () => {
    const { outbox, done, sent } = scene();
    outbox.add(message(1), 0);
    done(4, 0);
    done(4, 1);
    expect(sent()).toEqual(['open after 0', 'submit 4: 1+1']);
    outbox.renewSession();
    outbox.add(message(2), 0);
    outbox.onProgress({ room, session: 5, floor: 30, through: 0, digest: 0 });
    outbox.renewSession();
    outbox.checkSession(5);
    expect(sent()).toEqual(['open after 4', 'submit 5: 1+1', 'inquire 5 behind 30']);
  });

  it('rejects its sent requests if others were applied under their numbers, and sends the rest in a new session', () => {
    const { outbox, done, sent, settled } = scene();
    for (const nth of [1, 2, 3, 4]) outbox.add(message(nth), 0);
    done(4, 0);
    sent();
    done(4, 2, 99);
    expect(settled()).toEqual([1, 2, 3].map((nth) => `t${nth} rejected (another request has its number)`));
    expect(sent()).toEqual(['open after 4']);
    done(5, 0);
    expect(sent()).toEqual(['submit 5: 1+1']);
  });

  it('does not adopt a session with requests of others', () => {
    const { outbox, done, sent, settled } = scene();
    outbox.add(message(1), 0);
    done(4, 7, 99);
    expect(sent()).toEqual(['open after 0', 'open after 4']);
    expect(settled()).toEqual([]);
  });

  it('rejects messages to a missing room, and keeps joins', () => {
    const { outbox, done, sent, settled } = scene();
    outbox.add(message(1), 0);
    outbox.add({ kind: 'join', room, request: 'q1' }, 0);
    outbox.onRoomNotFound();
    expect(settled()).toEqual(['t1 rejected (there is no such room)']);
    sent();
    done(4, 0);
    outbox.onRoomNotFound();
    expect(sent()).toEqual(['submit 4: 1+1']);
    expect(settled()).toEqual([]);
  });

  describe('whose session is unknown to the leader', () => {
    function forgotten() {
      const all = scene();
      const { outbox, done, sent } = all;
      for (const nth of [1, 2, 3]) outbox.add(message(nth), 10 + nth);
      done(4, 0);
      sent();
      outbox.checkSession(4);
      expect(sent()).toEqual(['inquire 4 behind 11']);
      return all;
    }

    it('keeps the session if the leader was out of date', () => {
      const { inquired, sent, settled } = forgotten();
      inquired({ isOpen: true });
      expect(sent()).toEqual(['submit 4: 1+3']);
      expect(settled()).toEqual([]);
    });

    it('acknowledges the requests that were applied, and sends the rest in a new session', () => {
      const { inquired, done, sent, settled } = forgotten();
      inquired({ through: 1 });
      expect(settled()).toEqual(['t1 acknowledged']);
      expect(sent()).toEqual(['open after 4']);
      done(4, 3);
      expect(settled()).toEqual([]);
      done(6, 0);
      expect(sent()).toEqual(['submit 6: 1+2']);
    });

    it('reports unknown outcomes if the room no longer keeps the messages', () => {
      const { inquired, settled, sent } = forgotten();
      inquired({ isExact: false, isComplete: false });
      expect(settled()).toEqual(['t1 unknown', 't2 unknown', 't3 unknown']);
      expect(sent()).toEqual([]);
    });

    it('still joins, whatever happened to the messages before', () => {
      const { outbox, done, inquired, sent, settled } = scene();
      outbox.add(message(1), 0);
      outbox.add({ kind: 'join', room, request: 'q1' }, 0);
      done(4, 0);
      outbox.checkSession(4);
      sent();
      inquired({ isExact: false, isComplete: false });
      expect(settled()).toEqual(['t1 unknown']);
      expect(sent()).toEqual(['open after 4']);
    });

    it.each([
      ['join', 'q1', 'join acknowledged'],
      ['join', undefined, 'asks again'],
      ['leave', undefined, 'leave acknowledged'],
      ['leave', 'q0', 'asks again'],
    ] as const)('learns of a %s from who is a member (by %s): %s', (kind, joinRequest, outcome) => {
      const { outbox, done, inquired, sent, settled } = scene();
      outbox.add({ kind, room, request: 'q1' }, 0);
      done(4, 0);
      outbox.checkSession(4);
      sent();
      inquired({ isExact: false, joinRequest });
      expect([...settled(), ...(sent().length > 0 ? ['asks again'] : [])]).toEqual([outcome]);
    });

    it('repeats a leave that was not applied', () => {
      const { outbox, done, inquired, sent, settled } = scene();
      outbox.add({ kind: 'leave', room, request: 'q1' }, 0);
      done(4, 0);
      outbox.checkSession(4);
      sent();
      inquired({ isExact: true, joinRequest: undefined });
      expect(settled()).toEqual([]);
      expect(sent()).toEqual(['open after 4']);
    });
  });

  it('ignores late reports about an ended session', () => {
    const { outbox, done, sent, settled } = scene();
    outbox.add(message(1), 0);
    done(4, 0);
    outbox.checkSession(4);
    done(4, 1);
    expect(settled()).toEqual(['t1 acknowledged']);
    sent();
    outbox.renewSession();
    outbox.add(message(2), 0);
    expect(sent()).toEqual(['open after 4']);
  });
});
