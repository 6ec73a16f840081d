import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../src/contract/index.ts';
import { mentions } from '../../../src/run/timeline/mentions.ts';
import { timelineOf } from '../../../src/run/timeline/timeline.ts';
import type { TimelineFinding } from '../../../src/run/timeline/types.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';

type Entry = Partial<TraceEntry>;

/** Unless stated, each entry is an event of q1 that the previous one caused. The finding is in the last event. */
function linesOf(trace: readonly Entry[], finding: Partial<TimelineFinding>, needsAllFaults = false) {
  const entries = trace.map(
    (entry, at): TraceEntry => ({ event: at + 1, cause: at, atUs: 0, node: 1, other: 0, what: 'disk', ...entry }),
  );
  const steps = timelineOf({
    finding: { nodes: [], event: trace.length, atUs: 0, ...finding },
    entries,
    damage: new Map(),
    needsAllFaults,
    nameOf: (node) => ['the environment', 'q1', 'c1', 'c2'][node] ?? '?',
    isClient: (node) => node > 1,
  });
  return steps.map(({ text, mark }) => `${{ fault: '! ', violation: '✗ ', none: '' }[mark ?? 'none']}${text}`);
}

const message = makeMessage('c1-1', 'hi');
const sent: Entry = { node: 2, what: 'perform', detail: { kind: 'broadcast', room: 'general', message } };
const written: Entry = { name: 'write', inputs: ['data/log', 0, message.bytes] };
const report = (node: number, name: string, ...detail: unknown[]): Entry => ({ node, what: 'observe', name, detail });
const lost = { kind: 'lost', messageId: 'c1-1', room: 'general', nodes: [3] } as const;

describe('the timeline', () => {
  it('follows a lost message from its sender to the final read', () => {
    const trace: Entry[] = [
      sent,
      { what: 'receive', other: 2, detail: { kind: 'data', bytes: message.bytes } },
      { what: 'fire', name: 'heartbeat' },
      written,
      report(2, 'outcome', 'general', 'c1-1', 'accepted'),
      { what: 'power-loss' },
      { name: 'sync', inputs: ['data/log'] },
      { what: 'heal', node: 0 },
      { what: 'perform', node: 3, detail: { kind: 'read', room: 'general', read: 1 } },
      report(3, 'readReturned', 1, 1, [makeMessage('c1-12', 'hi')]),
    ];
    expect(linesOf(trace, lost)).toEqual([
      'c1 sends c1-1',
      'q1 receives c1-1 from c1',
      'q1 writes c1-1 to data/log, without a sync',
      'c1 gets the confirmation of c1-1',
      '! q1 loses power',
      '✗ the final read returns 1 message, and not c1-1',
    ]);
  });

  it('does not say that a server receives a message on a connection that it no longer has', () => {
    const segment: Entry = {
      what: 'receive',
      other: 2,
      detail: { kind: 'data', connection: '2.1', bytes: message.bytes },
    };
    const reset: Entry = { event: 3, what: 'send', other: 2, detail: { kind: 'rst', connection: '2.1' } };
    expect(linesOf([sent, { what: 'crash' }, segment, reset], lost)).toContain(
      'q1 drops a packet with c1-1 from c1, because the connection is gone',
    );
  });

  it('counts only a sync that was issued after the write, and succeeded', () => {
    const sync = { name: 'sync', inputs: ['data/log'] };
    expect(linesOf([written, sync], { ...lost, atUs: 1 })).toContain('q1 syncs data/log');
    for (const useless of [{ cause: 0 }, { detail: 'io' }]) {
      expect(linesOf([written, { ...sync, ...useless }], lost)[0]).toMatch(/without a sync$/);
    }
  });

  it('shows faults before the sending, and both deliveries of a duplicate', () => {
    const got = report(3, 'delivered', 'general', 1, message);
    const offline: Entry = { node: 3, what: 'perform', detail: { kind: 'disconnect' } };
    expect(linesOf([offline, sent, got, got], { ...lost, kind: 'duplicated' })).toEqual([
      '! c2 goes offline',
      'c1 sends c1-1',
      'c2 gets c1-1',
      '✗ c2 gets c1-1 (second time)',
    ]);
  });

  it('shows the causes of a finding without a message', () => {
    const trace: Entry[] = [
      { node: 2, what: 'perform', detail: { kind: 'connect' } },
      { node: 3, what: 'perform', detail: { kind: 'connect' } },
      { node: 2, what: 'fire', name: 'retry', cause: 1 },
      { other: 2, what: 'receive', detail: { kind: 'hello' } },
    ];
    expect(linesOf(trace, { nodes: [1] })).toEqual(['c1 is asked to connect', '✗ q1 receives hello from c1']);
  });

  it('follows the first message that a stuck client missed', () => {
    const got = report(3, 'delivered', 'general', 1, makeMessage('c2-1', 'hi'));
    expect(linesOf([got, { what: 'crash' }, sent], { kind: 'stuck', nodes: [3] })).toEqual([
      '! q1 crashes',
      'c1 sends c1-1',
      '✗ c2 still has not got c1-1',
    ]);
  });

  it('has every fault of a shrunk failure, and counts those of a long series otherwise', () => {
    const crashes = Array.from({ length: 100 }, (): Entry => ({ what: 'crash' }));
    expect(linesOf(crashes, { kind: 'stuck' }, true)).toHaveLength(101);
    expect(linesOf(crashes, { kind: 'stuck' })[4]).toMatch(/^! 92 more faults \(crash 92\)/);
    const exits = crashes.map((crash) => ({ ...crash, name: 'exit' }));
    expect(linesOf(exits, { kind: 'stuck' })[4]).toMatch(/^! 92 more faults \(exit 92\)/);
  });
});

it('finds a message in the second of two masked WebSocket frames', () => {
  const mask = [7, 99, 200, 31];
  const frame = (text: string) => [
    0x81,
    0x80 | text.length,
    ...mask,
    ...Buffer.from(text).map((byte, at) => byte ^ mask[at & 3]!),
  ];
  const bytes = Uint8Array.from([...frame('ping'), ...frame('42["say","c1-12 hi"]')]);
  expect(['c1-12', 'c1-1'].map((messageId) => mentions({ bytes }, messageId))).toEqual([true, false]);
});

it('does not take the retry of a probe for the probe', () => {
  expect(mentions(makeMessage('probe-general-c1.2', 'hi'), 'probe-general-c1')).toBe(false);
});
