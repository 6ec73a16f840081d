import { expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { mentions } from '../../../../src/run/trace/mentions.ts';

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
