/**
 * Decides which names belong to credentials, in settings, headers, query strings, JSON and printed objects. The spelling
 * does not matter: `ACCESS_TOKEN`, `x-access-token` and `accessToken` get the same answer.
 */

function anyOf(words: string): string {
  return `(?:${words.split(/\s+/).join('|')})`;
}

/** A pattern for the words that make a name a credential. Letters may come before them, as in `PGPASSWORD`. */
export const credentialWord = anyOf(`password passwd passphrase passcode pass pwd pw secret token jwt key
  authorization authentication auth credential salt cookie`);

/** `TOKEN_TTL` only describes a credential. */
const attribute = anyOf('file path dir url uri host user username name method type mode prefix ttl ms timeout');
/** `ROUTING_KEY` is known to everybody. */
const publicKey = `${anyOf('routing stream partition cache public')}_?key`;

/** The last word of `keyId`, `auth.serverOffset` or `token_expires_at`, but not of `cookies.session_id`. */
const metadata = anyOf(`(?<!secret_|session_)id offset cursor since seq index version count length size at in time
  expires expiry status state result error failed reason message event chain room channel topic scope required enabled`);
/** The word before `key` or `token` in a name that identifies a request or a position, such as `nextPageToken`. */
const position = anyOf(`idempotency idempotence idempotent dedup dedupe deduplication correlation fencing lock ack
  page paging pagination cursor continuation next prev previous start end from to since before after last evaluated
  sync batch offset sequence change time`);
/** The word before `key` in a name that identifies data. A `roomKey` names a room, but a `roomToken` opens one. */
const subject = anyOf(`unique transaction txn message msg event record item entity object document row state room
  channel conversation thread topic queue group job primary foreign sort range shard sharding partition routing
  ordering aggregation collapse cache stream redis lease delivery web_?socket public pub`);

const credential = new RegExp(`${credentialWord}s?(?![a-z])`);
const harmless = new RegExp(`(?:_${attribute}|${publicKey})$`);
const endsInMetadata = new RegExp(`_${metadata}s?$`);
const identifier = new RegExp(
  `^_*keys?(?![a-z])|(?<![a-z])(?:${position}_?(?:key|token)|${subject}_?key)|allow_credentials|bypass`,
  'g',
);

/**
 * A plain `key` or a `syncToken` is an identifier in the data of a running program, and people need it for debugging.
 * Nobody configures a message id or a cursor, so in a setting the same name is a credential.
 */
export function isCredentialName(name: string, source: 'setting' | 'data'): boolean {
  const words = name
    .replace(/[a-z](?=[A-Z])/g, '$&_')
    .replace(/[.-]/g, '_')
    .toLowerCase();
  if (harmless.test(words)) return false;
  if (source === 'setting') return credential.test(words);
  return credential.test(words.replace(identifier, '')) && !endsInMetadata.test(words);
}
