import { expect, it } from 'vitest';
import { finalResponseIn } from '../../../src/wire/http-body.ts';

const chunked = 'HTTP/1.1 503 Busy\r\nTransfer-Encoding: chunked\r\n\r\n';

it.each([
  ['has a length', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nokrest', [200, 'ok']],
  ['ends with the connection, and has no reason or carriage returns', 'HTTP/1.0 200\nA: b\n\nok', [200, 'ok']],
  ['follows interim responses', 'HTTP/1.1 103 Hints\r\nLink: a\r\n\r\nHTTP/1.1 204 None\r\n\r\n', [204, '']],
  ['has chunks that look like sizes', `${chunked}3;a=b\r\nbad\r\n4\r\n 404\r\n0\r\n\r\n`, [503, 'bad 404']],
  ['has a stray carriage return in a header', 'HTTP/1.1 200 OK\r\nVersion: 1\r\r\n\r\nok', [200, 'ok']],
  ['has a body that begins like a response', 'HTTP/1.0 505 No\r\n\r\nHTTP/1.0 only', [505, 'HTTP/1.0 only']],
  ['breaks off in a chunk', `${chunked}ff\r\nstar`, [503, 'star']],
  ['breaks off in its head', 'HTTP/1.1 200 OK\r\nA: b\r\n', undefined],
  ['is only interim', 'HTTP/1.1 100 Continue\r\n\r\n', undefined],
  ['is an echo of the request', 'GET / HTTP/1.1\r\n\r\n', undefined],
])('reads a response that %s', (_, text, expected) => {
  const response = finalResponseIn(Buffer.from(text));
  expect(response && [response.status, response.body.toString()]).toEqual(expected);
});
