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
  '«68756e7465723232» 0x«68756E7465723232» <Buffer 61 «68 75 6e 74 65 72 32 32»>',
  '«LINE-one»\\n«LINE-two»',
  'postgres://postgres:«postgres»@postgres:3000/a?b=c@d redis://:«a@b»@c http://host:3000/@ann',
  'GET /?since=c1-2&access_token=«abc»&room=a',
  'GET /?refresh_token=«a»&accessToken=«b»&api-key=«c»',
  "[ 'Authorization',\n  'Bearer «a»' ] { cookie: \x1b[32m'«a=b»' }",
  'Proxy-Authorization: Basic «YTpi»\r\nSet-Cookie: «a=b; Path=/»\r\nHost: a',
  `{ authorization: 'Bearer «a»', 'set-cookie': [ '«a=b»' ] } {\\"Cookie\\":\\"«a=b»\\"}`,
  'map[Authorization:[Bearer «a.b»]] with cookie: «a=b; c=d» after a failed authorization: unknown user',
  'x-access-token: «a»\r\nPrivate-Token: «a b»\r\nX-Signing-Key: «a»\r\n\r\npass=«a»&user%5Bpassword%5D=«b»POST / HTTP/1.1',
  "{ auth: { url: '/?token=«a»' }, cookies: { session_id: '«a»' } }",
  '/?channel_token=«a»&room_key=a&password=«a(b»)&token=«a,b» password = «a-1»\nx-api-key: «a b»\n',
  '[x] auth: «Authorization:» Bearer «a» ["Vary","Cookie","«Set-Cookie»","«a=b»"] ["set-cookie",["«a=b»"]]',
  "{ privateKey: '«a\\n»' +\n  '«b»', text: 'a' } map[Cookie:[«a»=«s»:«c»]]",
  'CONNECT\nlogin:ann\npasscode:«a»\n',
  String.raw`{"password":"«ä'\"b\\»","text":"a","refresh_token" : "«b»","pwd":«12345678»}`,
  JSON.stringify(JSON.stringify({ clientSecret: '«a"b\\»', apiKeys: ['«a»', '«b»'], text: 'a' }, null, 1)),
  "{ sessionKeys: [\n  '«a]»',\n  \x1b[32m'«b»'\x1b[39m\n], text: 'a', tokens: Map(1) { 'ann' => '«a»' } }",
  '{"auth":{"user":"ann","pass":"«a»","serverOffset":"17-0"},"key":{"secret":"«a»"}}',
  `{User:ann Password:«a-1»} {'password': b'«a»'} {"token"=>"«a»"} token=«a» with password: «a-1» map[Cookie:[«a»=«c»]]`,
  '{"password":"«cut»\ntokens: [ "«a»",\nthe next "line"',
  '{"key":"a","keys":["a"],"idempotencyKey":"a","state_key":"a","nextPageToken":"a","cursor":"a","author":"a"}',
  'GET /?key=a&sync_token=a HTTP/1.1\r\nIdempotency-Key: a\r\nSec-WebSocket-Key: a\r\n',
  '{"type":"auth","room":"a","token":null,"max_tokens":100,"token_type":"a","url":"/?token=","auth_events":["a"]}',
  `SELECT "User"."password" AS "User_password", "User"."token", "User"."avatar" ("password", "«a»"). 'token', '«a»'.`,
  '{"password":"«a»"."b"}',
  'auth: ann has joined\nbad token: expired at auth.js:12:3 http://auth:3000/a chat:auth:c1 token=$1 \\nkey=a',
])('masks the marked parts of %j', (marked) => {
  const text = marked.replace(/[«»]/g, '');
  const expected = (lengthOf: (part: string) => number) =>
    marked.replace(/«(.*?)»/g, (_, part) => '*'.repeat(lengthOf(part)));
  expect(masked(secrets, text)).toBe(expected((part) => part.length));
  expect(Buffer.from(masked(secrets, Buffer.from(text))).toString()).toBe(expected(Buffer.byteLength));
});

const header = Buffer.from('{"alg":"HS256"}').toString('base64url');
const claims = Buffer.from('{"sub":"ann"}').toString('base64url');
const jwt = `«${header}».«${claims}».«c2ln-bmF0_dXJl»`;
/** The tokens are built here, so that no scanner takes this file for a leak. */
const random = (length: number) => `«${'aB3'.repeat(length).slice(0, length)}»`;
const keyLine = (word: string) => `-----${word} PRIVATE KEY-----`;

it.each([
  `resume with ${jwt}. /ws/${jwt}?a=b a%20${jwt} text\\n${jwt} x${jwt}`,
  `unsigned «${header}».«${claims}». cut «${header}».«eyJz»… encrypted «${header}»..«aXY».«dGV4dA».«dGFn»`,
  `${jwt}POST / HTTP/1.1\r\n\r\n${jwt}HTTP/1.1 200 ${jwt}C\0\0\0\r`,
  ...['{"alg":"ES256"} ', '{ "alg": "ES256" }', '{\n  "alg": "ES256"\n}'].map(
    (json) => `«${btoa(json)}».«${btoa('{ "a": 1 }')}».«c2lnbg==»`,
  ),
  `/bot1234567890:AA${random(33)}/send discord.com/api/webhooks/${'12'.repeat(9)}/${random(68)} whsec_${random(32)}`,
  `ghp_${random(36)} a\\nsk_live_${random(24)} \x1b[32mAIza${random(35)} AKIA«${'A2'.repeat(8)}»`,
  `xoxb-«1234567890-»${random(24)} https://hooks.slack.com/services/${random(44)} sk-proj-${random(156)}`,
  `${keyLine('BEGIN')}\n${random(64)}\n«ab==»\n${keyLine('END')} text`,
  JSON.stringify(`${keyLine('BEGIN RSA')}\n${random(64)}\n${random(64)}\n${keyLine('END RSA')}`),
  `cursor ${claims}. at SurveyJobProcessor.processEverything.run (a.js) c1-2 014df517-39d1-4453-b7b3-9930c563627c`,
  `task_test_${'a1'.repeat(16)} npm_config_user_agent ghp_short expected ${keyLine('BEGIN')} in the file`,
])('masks the marked parts of a token by its shape (%#)', (marked) => {
  const text = marked.replace(/[«»]/g, '');
  const expected = marked.replace(/«(.*?)»/g, (_, part) => '*'.repeat(part.length));
  expect(masked(secrets, text)).toBe(expected);
  expect(Buffer.from(masked(secrets, Buffer.from(text))).toString()).toBe(expected);
});

it.each(['eyJ', 'eyJ.', 'eyJa.a', 'ghp_', 'AIza', 'xoxb-1', `${keyLine('BEGIN')} `])(
  'searches a megabyte of %j for tokens',
  (part) => {
    const text = part.repeat(2 ** 20 / part.length);
    expect(masked(secrets, text).length).toBe(text.length);
  },
);

it('keeps a message id under the name of a credential', () => {
  const withIds = lazySecrets(
    () => [],
    () => ['c1-2'],
  );
  expect(masked(withIds, '{"clientToken":"c1-2","token":"c1-23"}')).toBe('{"clientToken":"c1-2","token":"*****"}');
});

it('masks the long first word of a secret, which is the id of a foreign message', () => {
  const phrases = lazySecrets(() => ['correcthorsebattery 42', 'correct horse battery']);
  expect(masked(phrases, 'correct correcthorsebattery')).toBe(`correct ${'*'.repeat(19)}`);
});

// In quadratic time, none of these would end.
it.each(['key', 'token=', 'token:[', 'token:"a",', '"auth",', ' pw:a', 'cookie:', '\\', ' '])(
  'reads a megabyte of %j',
  (part) => {
    const text = `token: a ${part.repeat(2 ** 20 / part.length)}`;
    expect(masked(secrets, text).length).toBe(text.length);
  },
);

it('masks a value that an excerpt has cut, but no key', () => {
  const key = { name: 'not-delivered' };
  expect(masked(secrets, { key, notes: ['hunter, hunter… a://b:cd… …nter22, …nter2'] })).toEqual({
    key,
    notes: ['hunter, ******… a://b:**… …******, …nter2'],
  });
});
