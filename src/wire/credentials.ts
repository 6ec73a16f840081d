/** Extracts the credentials that a connection sends, so that they can be masked wherever else they occur. */
import { passwordsIn } from '../base/logins.ts';
import { namedCredentialsIn } from '../base/named-credentials.ts';
import { looksRandom } from '../base/secrets.ts';
import { headersIn, headOf } from './http-head.ts';

/** The tokens and session ids in the head of an HTTP message. They also occur elsewhere, such as in a login's answer. */
export function tokensInHead(bytes: Buffer): readonly string[] {
  if (!bytes.includes('HTTP/1.')) return [];
  const text = bytes.toString('latin1');
  // A write may have only a part of a head.
  const head = text.slice(0, headOf(text)?.length);
  return namedCredentialsIn(head).flatMap(({ start, end }) =>
    head
      .slice(start, end)
      .split(/[ ;,="]/)
      .filter(looksRandom),
  );
}

/** The complete passwords in the logins of a connection. They also occur elsewhere, such as in an error message. */
export function passwordsOfConnection(bytes: Buffer): readonly string[] {
  const text = bytes.toString('latin1');
  const ofHeaders = headersIn(text).flatMap(([name, value]) =>
    /^(proxy-)?authorization$/i.test(name) ? passwordOfAuthorization(value) : [],
  );
  const ranges = passwordsIn(bytes, text).filter(({ end }) => end <= bytes.length);
  const passwords = [...new Set(ofHeaders), ...ranges.map(({ start, end }) => bytes.toString('utf8', start, end))];
  return passwords.filter((password) => /^[^\p{Cc}\ufffd]+$/u.test(password));
}

/** RFC 7617 and RFC 6750. Empty for any other scheme. */
function passwordOfAuthorization(value: string): string {
  const [, scheme, token = ''] = /^(basic|bearer) +(\S+)$/i.exec(value) ?? [];
  return scheme?.toLowerCase() === 'basic' ? Buffer.from(token, 'base64').toString().replace(/^.*?:/, '') : token;
}
