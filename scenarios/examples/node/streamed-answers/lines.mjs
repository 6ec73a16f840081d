import { request } from 'node:http';

/** Resolves with the response, once its head has arrived. */
export function call(url, options, body) {
  return new Promise((resolve, reject) => request(url, options, resolve).on('error', reject).end(body));
}

/** Yields the JSON value of each complete line. Throws if the stream breaks. */
export async function* jsonLines(stream) {
  let rest = '';
  for await (const chunk of stream.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    for (const line of lines) yield JSON.parse(line);
  }
}
