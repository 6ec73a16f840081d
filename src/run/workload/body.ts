/**
 * Generates the text of messages. It never ends with white space and no line begins with a space, because many services
 * trim text. It has no CR, because server-sent events and forms rewrite it. It has no NUL or similar control character,
 * because many databases and XML cannot hold them.
 */

import { itemAt } from '../../base/lists.ts';
import type { Alphabet } from '../../scenario/index.ts';
import { mix32 } from '../../simulator/random/index.ts';

const encoder = new TextEncoder();

interface Word {
  readonly text: string;
  readonly sizeBytes: number;
}

function wordsOf(text: string): readonly Word[] {
  return text.split(' ').map((word) => ({ text: `${word} `, sizeBytes: encoder.encode(word).length + 1 }));
}

interface CharacterClass {
  readonly name: string;
  readonly pattern: RegExp;
  /** The smallest alphabet that has the samples. */
  readonly alphabet: Alphabet;
  /** Words with these characters. Beyond `unicode`, each is short enough to be the second word of 16 bytes. */
  readonly samples: string;
}

/** The characters that a service may mishandle. No character is in two classes. */
export const unusualCharacters: readonly CharacterClass[] = [
  { name: 'line breaks', pattern: /\n/g, alphabet: 'multiline', samples: 'al\n\nfin' },
  {
    name: 'Unicode line separators',
    pattern: /[\u0085\u2028\u2029]/g,
    alphabet: 'multiline',
    samples: 'do\u2028re mi\u2029fa la\u0085si',
  },
  { name: 'quotes', pattern: /["'`]/g, alphabet: 'punctuation', samples: "l'`arco`" },
  { name: 'backslashes', pattern: /\\/g, alphabet: 'punctuation', samples: '\\"C:\\n\\' },
  {
    // These have a meaning in SQL, CSV, HTML, URLs, shells, format strings and patterns.
    name: 'special characters such as % and &',
    pattern: /[!#$%&()*+,/:;<=>?@[\]^_{|}~]/g,
    alphabet: 'punctuation',
    samples: '<b>&amp; %s+b=c,d $&{0}|~! /?#@_^ ([*])',
  },
  { name: 'tabs or no-break spaces', pattern: /[\t\u00a0]/g, alphabet: 'punctuation', samples: 'a\tb\u00a0c' },
  { name: 'invisible characters', pattern: /\p{Cf}/gu, alphabet: 'punctuation', samples: 'a\u200f\ufeffb' },
  { name: 'combining marks', pattern: /\p{M}/gu, alphabet: 'punctuation', samples: 'piu\u0300' },
  {
    name: 'characters of two or three bytes',
    pattern: /(?![\u2028\u2029\p{Cf}\p{M}])[\u{a1}-\u{ffff}]/gu,
    alphabet: 'unicode',
    samples: 'più größer музыка موسيقى संगीत 音楽会 음악',
  },
  {
    name: 'four-byte characters',
    pattern: /(?![\p{Cf}\p{M}])[\u{10000}-\u{10ffff}]/gu,
    alphabet: 'unicode',
    samples: '🎻🎺🎹 👩‍🎤 𝄞𝅘𝅥𝅮',
  },
];

function samplesOf(...alphabets: readonly Alphabet[]): readonly Word[] {
  return unusualCharacters.flatMap(({ alphabet, samples }) => (alphabets.includes(alphabet) ? wordsOf(samples) : []));
}

const vocabularies = {
  ascii: wordsOf('dolce forte largo mezzo piano presto rubato tacet tenuto vivace'),
  // Most bytes belong to multi-byte characters, so a partial read is likely to split a character.
  unicode: samplesOf('unicode'),
  punctuation: samplesOf('punctuation', 'unicode'),
  multiline: samplesOf('multiline', 'punctuation', 'unicode'),
};

/**
 * The first words of consecutive bodies. A quote or a line break comes first, so that even short bodies test escaping.
 * The samples of the alphabet take turns as the second word, so that no class is left to luck.
 */
const openings: Readonly<Record<Alphabet, readonly (readonly Word[])[]>> = {
  ascii: [],
  unicode: [],
  punctuation: samplesOf('punctuation').map((sample) => [...wordsOf(`"it's"`), sample]),
  multiline: samplesOf('multiline').map((sample) => [...wordsOf('da\ncapo'), sample]),
};

/** So many consecutive bodies have all samples of the alphabet, and then they repeat. 0 if all words are random. */
export function bodyCycleOf(alphabet: Alphabet): number {
  return openings[alphabet].length;
}

const allWords = new Set(
  [...vocabularies.ascii, ...vocabularies.multiline, ...openings.punctuation.flat(), ...openings.multiline.flat()].map(
    ({ text }) => text.slice(0, -1),
  ),
);
const maxWordBytes = Math.max(...Array.from(allWords, (word) => encoder.encode(word).length));

/** Whether the text is a generated body of several words, or the start of one. Its last word may be incomplete. */
export function isGeneratedBody(text: string): boolean {
  const words = text.split(' ');
  const last = words.pop() ?? '';
  return words.length > 1 && last.length <= maxWordBytes && words.every((word) => allWords.has(word));
}

/** The size of most message bodies in the test plan. */
export const usualBodyBytes = 40;

/** Words of exactly `sizeBytes` bytes in UTF-8. The text depends only on the arguments, not on the seed. */
export function messageBody(number: number, sizeBytes: number, alphabet: Alphabet = 'ascii'): string {
  const words = vocabularies[alphabet];
  const cycle = bodyCycleOf(alphabet);
  const place = cycle === 0 ? number : number % cycle;
  const opening = [...(openings[alphabet][place] ?? [])];
  let hash = mix32(place);
  const nextWord = () => opening.shift() ?? itemAt(words, (hash >>> 0) % words.length);
  let word = nextWord();
  let body = '';
  let leftBytes = sizeBytes;
  while (word.sizeBytes <= leftBytes) {
    body += word.text;
    leftBytes -= word.sizeBytes;
    hash = mix32(hash + 1);
    word = nextWord();
  }
  const whole = body + (alphabet === 'ascii' ? word.text.slice(0, leftBytes) : '.'.repeat(leftBytes));
  return whole.endsWith(' ') ? `${whole.slice(0, -1)}.` : whole;
}
