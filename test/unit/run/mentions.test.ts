import { expect, it } from 'vitest';
import { makeMessage } from '../../../src/contract/index.ts';
import { idFinder, mentions } from '../../../src/run/mentions.ts';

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

const idsIn = (text: string) => idFinder(['c1-1', 'c1-12', 'probe-a/b-c1'])(Buffer.from(text));

it.each([
  ['a form', 'text=c1-12+largo', 'c1-12'],
  ['a URL', 'q=%22probe-a%2Fb-c1%20largo', 'probe-a/b-c1'],
  ['JSON', String.raw`"c1\u002d12\u0020largo"`, 'c1-12'],
  ['JSON within JSON', JSON.stringify(String.raw`"probe-a\/b-c1 largo"`), 'probe-a/b-c1'],
])('finds an id in %s', (_, text, id) => {
  expect(idsIn(text)).toEqual([id]);
});

it.each(['base64', 'base64url'] as const)('finds ids in %s at each alignment, in order', (encoding) => {
  for (const prefix of ['', '?', '>?', '{"text":"']) {
    const encoded = Buffer.from(`${prefix}c1-12 ??>> c1-13 c1-1`).toString(encoding);
    expect(idsIn(`data=${encodeURIComponent(encoded)}`)).toEqual(['c1-12', 'c1-1']);
    expect(idsIn(`x${encoded}"`)).toEqual(['c1-12', 'c1-1']);
  }
});

it('does not take the end of a word for an id, but finds one after a binary length or a topic', () => {
  expect(idsIn('on host dc1-1 svc=abc1-1 {"zone":"dc1-1"}')).toEqual([]);
  expect(idsIn('\ndc1-1 hi "dc1-1 rooms/generalc1-1 say \\nc1-1')).toHaveLength(4);
});
