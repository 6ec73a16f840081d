import { describe, expect, it } from 'vitest';
import type { RoomSpec } from '../../../../src/contract/index.ts';
import { finalReads, isLivenessProbe, nextPage, probes } from '../../../../src/run/workload/index.ts';
import { Decisions, scheduleOfSeed, type TimedOperation } from '../../../../src/simulator/random/index.ts';

const clients = Array.from({ length: 60 }, (_, index) => 100 + index);
const crowd: RoomSpec = { name: 'crowd', members: clients.map((_, index) => index + 1) };
const general: RoomSpec = { name: 'general', members: [3, 1] };
const empty: RoomSpec = { name: 'empty', members: [] };

function options(rooms: readonly RoomSpec[], performed: readonly TimedOperation[] = [], seed = '1') {
  return {
    rooms,
    clients,
    performed,
    mustGetNextMessage: () => true,
    decisions: new Decisions(scheduleOfSeed(seed), { nameOf: String }),
  };
}

describe('probes', () => {
  it('come from each member of a small room, from one of a large room, and from none of an empty one', () => {
    const all = probes(options([crowd, general, empty]));
    expect(all.map(({ room }) => room)).toEqual(['crowd', 'general', 'general']);
    expect(all[1]).toMatchObject({ node: 100, operation: { message: { id: 'probe-general-c1' } } });
    expect(all[2]).toMatchObject({ node: 102, operation: { message: { id: 'probe-general-c3' } } });
    const fifty = { name: 'fifty', members: crowd.members.slice(0, 50) };
    expect(probes(options([fifty]))).toHaveLength(50);
  });

  it('come from another member of a large room with another seed', () => {
    const nodes = new Set(['1', '2', '3', '4', '5', '6'].map((seed) => probes(options([crowd], [], seed))[0]?.node));
    expect(nodes.size).toBeGreaterThan(3);
  });

  it('come from clients that requested to be members', () => {
    const asked: TimedOperation[] = [
      { atUs: 1, node: 100, operation: { kind: 'leave', room: 'general', request: 'c1-leave-1' } },
      { atUs: 2, node: 101, operation: { kind: 'join', room: 'general', request: 'c2-join-2' } },
    ];
    expect(probes(options([general], asked)).map(({ node }) => node)).toEqual([101, 102]);
  });

  it('come from members of new rooms too, after the others', () => {
    const asked: TimedOperation[] = [
      { atUs: 1, node: 101, operation: { kind: 'join', room: 'general~2', request: 'c2-join-1' } },
      { atUs: 2, node: 101, operation: { kind: 'join', room: 'general~3', request: 'c2-join-2' } },
      { atUs: 3, node: 101, operation: { kind: 'leave', room: 'general~3', request: 'c2-leave-3' } },
    ];
    const mustGetNextMessage = (room: string) => room !== 'general';
    const later = { ...options([general, crowd], asked), mustGetNextMessage };
    expect(probes(later).map(({ operation }) => operation.message.id)[1]).toBe('probe-general~2-c2');
    expect(finalReads({ ...later, firstRead: 1, limit: 1 }).map(({ room }) => room)).toEqual(['crowd', 'general~2']);
  });

  it('do not come from clients whose join has not taken effect', () => {
    const mustGetNextMessage = (room: string, client: number) => room === 'crowd' && client === 107;
    const all = probes({ ...options([crowd, general]), mustGetNextMessage });
    expect(all.map(({ room, node }) => [room, node])).toEqual([['crowd', 107]]);
  });

  it('can be recognized by their ids', () => {
    expect(isLivenessProbe('probe-general-c3')).toBe(true);
    expect(isLivenessProbe('c3-12')).toBe(false);
  });
});

describe('read-backs', () => {
  it('begin at position 1 of each room with members, and come from a member', () => {
    const all = finalReads({ ...options([empty, crowd, general]), firstRead: 7, limit: 100 });
    expect(all.map(({ room }) => room)).toEqual(['crowd', 'general']);
    expect(all[1]?.operation).toEqual({ kind: 'read', read: 8, room: 'general', from: 1, limit: 100 });
    expect([100, 102]).toContain(all[1]?.node);
  });

  it('come from a client to which the next message is due', () => {
    const mustGetNextMessage = (_room: string, client: number) => client === 102;
    const all = finalReads({ ...options([crowd, general]), mustGetNextMessage, firstRead: 7, limit: 100 });
    expect(all.map(({ node }) => node)).toEqual([102, 102]);
  });

  it('continue after each page until the end', () => {
    const page = { kind: 'read', read: 7, room: 'general', from: 1, limit: 100 } as const;
    expect(nextPage(page, { from: 31, count: 3, head: 40 }, 9)).toEqual({ ...page, read: 9, from: 34 });
    expect(nextPage(page, { from: 31, count: 9, head: 40 }, 9)?.from).toBe(40);
    expect(nextPage(page, { from: 31, count: 10, head: 40 }, 9)).toBeUndefined();
    expect(nextPage(page, { from: 1, count: 0, head: 40 }, 9)).toBeUndefined();
  });
});
