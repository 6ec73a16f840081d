/**
 * Finds the credentials that their shape reveals: JWTs, private keys, and the tokens of well-known services. The
 * prefixes and lengths are those of gitleaks (github.com/gitleaks/gitleaks, `config/gitleaks.toml`, MIT license), with
 * some more of services that chats use.
 * Shapes without a clear prefix are left out, because ids and hashes have them too.
 *
 * Each pattern either fails within a bounded length, or consumes all that it has read. So a search takes linear time.
 */

import { nextMessage } from './named-credentials.ts';
import { groupsIn, type OffsetRange } from './value-search.ts';

const alphanumeric = '[A-Za-z\\d]';
const base64 = '[A-Za-z\\d+/]';
const base64Url = '[\\w-]';
const hex = '[A-Fa-f\\d]';

/** The prefix of a token, the characters after it, and their least number. */
const shapes: readonly (readonly [prefix: string, character: string, minLength: number])[] = [
  ['AGE-SECRET-KEY-1', '[A-Z\\d]', 58], // age
  ['sk-ant-(?:api|admin|oat|ort)\\d\\d-', base64Url, 80], // Anthropic
  ['ATATT3', '[\\w=-]', 180], // Atlassian
  ['A[KS]IA', '[A-Z2-7]', 16], // AWS
  ['ABSK', base64, 109], // AWS Bedrock
  ['xkeysib-', base64Url, 81], // Brevo
  ['dapi', hex, 32], // Databricks
  ['do[opr]_v1_', hex, 64], // DigitalOcean
  ['discord(?:app)?\\.com/api/webhooks/\\d{17,20}/', base64Url, 60], // Discord
  ['dp\\.pt\\.', alphanumeric, 43], // Doppler
  ['fo1_', base64Url, 43], // Fly.io
  ['fm(?:1[ar]|2)_', base64, 100], // Fly.io
  ['gh[oprsu]_', alphanumeric, 36], // GitHub
  ['github_pat_', '\\w', 82], // GitHub
  ['gl(?:agent|cbt|dt|ffct|ft|imt|oas|pat|ptt|rt|soat)-', base64Url, 20], // GitLab
  ['AIza', base64Url, 35], // Google
  ['GOCSPX-', base64Url, 28], // Google
  ['ya29\\.', base64Url, 50], // Google
  ['glc_', base64, 32], // Grafana
  ['glsa_', '\\w', 41], // Grafana
  ['HRKU-', base64Url, 60], // Heroku
  ['hf_', '[A-Za-z]', 34], // Hugging Face
  ['lin_api_', alphanumeric, 40], // Linear
  ['EAA[CM]', alphanumeric, 100], // Meta
  ['ntn_', alphanumeric, 46], // Notion
  ['npm_', alphanumeric, 36], // npm
  ['ops_eyJ', base64, 250], // 1Password
  ['sk-(?:proj|svcacct|admin)-', base64Url, 124], // OpenAI
  [`sk-(?=${alphanumeric}{20}T3BlbkFJ)`, alphanumeric, 48], // OpenAI
  ['sha256~', base64Url, 43], // OpenShift
  ['pplx-', alphanumeric, 48], // Perplexity
  ['pscale_(?:tkn|oauth|pw)_', '[\\w=.-]', 32], // PlanetScale
  ['PMAK-', '[A-Fa-f\\d-]', 59], // Postman
  ['pul-', hex, 40], // Pulumi
  ['pypi-AgEIcHlwaS5vcmc', base64Url, 50], // PyPI
  ['rubygems_', hex, 48], // RubyGems
  [`SG\\.(?=${base64Url}{22}\\.)`, '[\\w.-]', 66], // SendGrid
  ['sntry[su]_', '[\\w+/=]', 64], // Sentry
  ['shp(?:at|ca|pa|ss)_', hex, 32], // Shopify
  ['(?:xox[abeoprs]|xapp)-(?=\\d)', '[A-Za-z\\d-]', 20], // Slack
  ['hooks\\.slack\\.com/(?:services|workflows|triggers)/', base64, 43], // Slack
  ['sq0atp-', base64Url, 22], // Square
  ['[rs]k_(?:live|test|prod)_', alphanumeric, 20], // Stripe
  ['whsec_', base64, 24], // Stripe, and Standard Webhooks
  ['sb_secret_', base64Url, 22], // Supabase
  ['\\d{5}:AA', base64Url, 33], // Telegram
  ['hv[bs]\\.', base64Url, 90], // Vault
];

/** In a stream, the next message of HTTP or Postgres follows a token without a delimiter, and begins with a letter. */
function restOf(character: string): string {
  return `${character}*?(?=${nextMessage}|[A-Z]\\0\\0|(?!${character}))`;
}

/** Each alternative has the part after the prefix as its only group. The prefix stays, and shows the kind of token. */
const serviceToken = new RegExp(
  shapes.map(([prefix, character, minLength]) => `${prefix}(${character}{${minLength}}${restOf(character)})`).join('|'),
  'dg',
);

/** `task_test_…` is no key of Stripe. A single letter may be the end of `\n` or of a colour code, or a binary length. */
const insideWord = /(?<=[a-z]{2})/iy;

/** Some issuers pad the parts of a JWT. */
const padding = '(?:=|%3D){0,2}';
/** The base64 of `{` and a quote, a space or a line break. */
const jwtHeader = new RegExp(`e(?:y[JA]|w[o0])${base64Url}*${padding}`, 'g');
/** A signed token has two more parts. An encrypted one has four, and the first of them may be empty. */
const jwtRest = new RegExp(String.raw`(?:\.\.?${base64Url}${restOf(base64Url)}${padding}){1,4}`, 'y');

/** Its lines may be escaped, or printed as a sum of literals. */
const privateKey = /PRIVATE KEY(?: BLOCK)?-----(?:\s|\\{1,4}[nr]|' \+|'){0,80}([a-z\d+/]{16}[a-z\d+/=\s\\']*)/dgi;

/** The ranges have no order. */
export function tokensIn(text: string): readonly OffsetRange[] {
  const keys = groupsIn(text, privateKey).flatMap((range) => partsOf(text, range, /(?<!\\)([a-z\d+/=][a-z\d+/=]+)/dgi));
  return [...jwtsIn(text), ...serviceTokensIn(text), ...keys];
}

function serviceTokensIn(text: string): readonly OffsetRange[] {
  const ranges: OffsetRange[] = [];
  for (let match = serviceToken.exec(text); match !== null; match = serviceToken.exec(text)) {
    insideWord.lastIndex = match.index;
    const end = serviceToken.lastIndex;
    if (!insideWord.test(text)) ranges.push({ start: end - match.slice(1).join('').length, end });
  }
  return ranges;
}

/** The dots stay. A cursor in base64 has no dot, and `SurveyJob.run` has neither a JWT's header nor its claims. */
function jwtsIn(text: string): readonly OffsetRange[] {
  const ranges: OffsetRange[] = [];
  for (let header = jwtHeader.exec(text); header !== null; header = jwtHeader.exec(text)) {
    jwtRest.lastIndex = jwtHeader.lastIndex;
    const rest = jwtRest.exec(text)?.[0];
    if (rest === undefined) continue;
    if (!rest.startsWith('.eyJ') && !Buffer.from(header[0], 'base64').includes('"alg"')) continue;
    ranges.push(...partsOf(text, { start: header.index, end: jwtRest.lastIndex }, /([^.]+)/dg));
  }
  return ranges;
}

function partsOf(text: string, { start, end }: OffsetRange, part: RegExp): readonly OffsetRange[] {
  return groupsIn(text.slice(start, end), part).map((each) => ({ start: start + each.start, end: start + each.end }));
}
