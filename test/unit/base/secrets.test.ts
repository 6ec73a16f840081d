import { expect, it } from 'vitest';
import { lazySecrets, masked } from '../../../src/base/secrets.ts';

const secrets = lazySecrets(() => [
  'p@ss wörd/1',
  'hunter22',
  '#a/long+er',
  'postgres',
  '3000',
  'undelivered',
  'LINE-one\nLINE-two',
]);

it.each([
  'a «p@ss wörd/1» b «p%40ss+w%c3%B6rd%2F1» c «p@ss w\\u00f6rd\\/1»',
  'a«#a/long+er» «%23a%2Flong%2Ber» #b/long+er',
  '«aHVudGVyMj»I= YW«h1bnRlcjIy» YWJ«odW50ZXIyM»g==',
  '«LINE-one»\\n«LINE-two»',
  'postgres://postgres:«postgres»@postgres:3000/a?b=c@d redis://:«a@b»@c http://host:3000/@ann',
  'GET /?since=c1-2&access_token=«abc»&room=a',
  'GET /?refresh_token=«a»&accessToken=«b»&api-key=«c»',
  "[ 'Authorization',\n  'Bearer «a»' ] { cookie: \x1b[32m'«a=b»' }",
  'Proxy-Authorization: Basic «YTpi»\r\nSet-Cookie: «a=b; Path=/»\r\nHost: a',
  `{ authorization: 'Bearer «a»', 'set-cookie': [ '«a=b»' ] } {\\"Cookie\\":\\"«a=b»\\"}`,
  'map[Authorization:[Bearer «a.b»]] with cookie: «a=b; c=d» after a failed authorization: unknown user',
])('masks the marked parts of %j', (marked) => {
  const text = marked.replace(/[«»]/g, '');
  const expected = (lengthOf: (part: string) => number) =>
    marked.replace(/«(.*?)»/g, (_, part) => '*'.repeat(lengthOf(part)));
  expect(masked(secrets, text)).toBe(expected((part) => part.length));
  expect(Buffer.from(masked(secrets, Buffer.from(text))).toString()).toBe(expected(Buffer.byteLength));
});

it('masks a value that an excerpt has cut, but no key', () => {
  const key = { check: 'undelivered' };
  expect(masked(secrets, { key, notes: ['hunter, hunter… a://b:cd…'] })).toEqual({
    key,
    notes: ['hunter, ******… a://b:**…'],
  });
});
