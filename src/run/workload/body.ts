/** The text of generated messages. It has no line breaks and no final space: many services split at those, or trim. */

import type { WorkloadPlan } from '../../scenario/types.ts';
import { mix32 } from '../../simulator/random/index.ts';

const encoder = new TextEncoder();

function wordsOf(text: string): readonly { readonly text: string; readonly sizeBytes: number }[] {
  return text.split(' ').map((word) => ({ text: `${word} `, sizeBytes: encoder.encode(word).length + 1 }));
}

/** Most bytes of `unicode` belong to multi-byte characters, so a partial read is likely to split a character. */
const vocabularies = {
  ascii: wordsOf('dolce forte largo mezzo piano presto rubato tacet tenuto vivace'),
  unicode: wordsOf('più größer музыка موسيقى संगीत 音楽会 음악 🎻🎺🎹 👩‍🎤 𝄞𝅘𝅥𝅮'),
};

/** Words of exactly `sizeBytes` bytes in UTF-8. The text depends only on the arguments, not on the seed. */
export function messageBody(number: number, sizeBytes: number, alphabet: WorkloadPlan['alphabet'] = 'ascii'): string {
  const words = vocabularies[alphabet];
  let body = '';
  let leftBytes = sizeBytes;
  for (let hash = mix32(number); ; hash = mix32(hash + 1)) {
    const word = words[(hash >>> 0) % words.length]!;
    if (word.sizeBytes > leftBytes) {
      const whole = body + (alphabet === 'ascii' ? word.text.slice(0, leftBytes) : '.'.repeat(leftBytes));
      return whole.endsWith(' ') ? `${whole.slice(0, -1)}.` : whole;
    }
    body += word.text;
    leftBytes -= word.sizeBytes;
  }
}
