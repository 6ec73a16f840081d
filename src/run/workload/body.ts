/**
 * Generates the text of messages. It never ends with white space and no line begins with a space, because many services
 * trim text. Its only line break is LF, because server-sent events and forms rewrite CR.
 */

import { itemAt } from '../../base/lists.ts';
import type { WorkloadPlan } from '../../scenario/types.ts';
import { mix32 } from '../../simulator/random/index.ts';

const encoder = new TextEncoder();

function wordsOf(text: string): readonly { readonly text: string; readonly sizeBytes: number }[] {
  return text.split(' ').map((word) => ({ text: `${word} `, sizeBytes: encoder.encode(word).length + 1 }));
}

/** Most bytes belong to multi-byte characters, so a partial read is likely to split a character. */
const unicode = 'più größer музыка موسيقى संगीत 音楽会 음악 🎻🎺🎹 👩‍🎤 𝄞𝅘𝅥𝅮';

/** Characters with a meaning in JSON, SQL, CSV, HTML, URLs, format strings and replacement patterns. */
const punctuation = String.raw`"it's" l'arco "forte" C:\new\ \"solo\" <b>&amp; 100%s a+b=c;d,e $&{0}`;

const vocabularies = {
  ascii: wordsOf('dolce forte largo mezzo piano presto rubato tacet tenuto vivace'),
  unicode: wordsOf(unicode),
  punctuation: wordsOf(`${punctuation} ${unicode}`),
  multiline: wordsOf(`da\ncapo al\n\nfine ${punctuation} ${unicode}`),
};

/** The characters that a service may mishandle. No character is in two classes. */
export const unusualCharacters: readonly { readonly name: string; readonly pattern: RegExp }[] = [
  { name: 'line breaks', pattern: /\n/g },
  { name: 'quotes', pattern: /["']/g },
  { name: 'backslashes', pattern: /\\/g },
  { name: 'special characters such as % and &', pattern: /[<>&;%+=,:${}]/g },
  { name: 'characters of two or three bytes', pattern: /[\u{80}-\u{ffff}]/gu },
  { name: 'four-byte characters', pattern: /[\u{10000}-\u{10ffff}]/gu },
];

/** The size of most message bodies in the test plan. */
export const usualBodyBytes = 40;

/** Words of exactly `sizeBytes` bytes in UTF-8. The text depends only on the arguments, not on the seed. */
export function messageBody(number: number, sizeBytes: number, alphabet: WorkloadPlan['alphabet'] = 'ascii'): string {
  const words = vocabularies[alphabet];
  const isHarsh = alphabet === 'punctuation' || alphabet === 'multiline';
  // With the alphabets `punctuation` and `multiline`, the first word has a quote or a line break, so that even short
  // bodies test escaping. A third of the bodies of each size also have the same text.
  let hash = mix32(isHarsh && number % 3 === 0 ? 0 : number);
  let word = itemAt(words, isHarsh ? 0 : (hash >>> 0) % words.length);
  let body = '';
  let leftBytes = sizeBytes;
  while (word.sizeBytes <= leftBytes) {
    body += word.text;
    leftBytes -= word.sizeBytes;
    hash = mix32(hash + 1);
    word = itemAt(words, (hash >>> 0) % words.length);
  }
  const whole = body + (alphabet === 'ascii' ? word.text.slice(0, leftBytes) : '.'.repeat(leftBytes));
  return whole.endsWith(' ') ? `${whole.slice(0, -1)}.` : whole;
}
