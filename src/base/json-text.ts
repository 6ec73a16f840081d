/** Looks at JSON text before it is parsed. The text may be invalid or incomplete. */

import { inputLimits } from './limits.ts';

/** Thrown in place of parsing. It is a `SyntaxError`, so callers that expect invalid JSON also handle it. */
export class JsonLimitError extends SyntaxError {
  override readonly name = 'JsonLimitError';
  /** The position of the character that exceeds the limit. */
  readonly offset: number;

  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown;

/** `JSON.parse` for users' files. @throws SyntaxError or JsonLimitError */
export function parseJson(text: string, reviver?: Reviver, jsonValues: number = inputLimits.jsonValues): unknown {
  const { jsonDepth } = inputLimits;
  let values = 1;
  if (text.length > jsonDepth)
    walkBrackets(text, (depth, offset) => {
      if (depth > jsonDepth) throw new JsonLimitError(`more than ${jsonDepth} lists or objects are nested`, offset);
      if (++values > jsonValues)
        throw new JsonLimitError(`the JSON has more than ${jsonValues} keys and values`, offset);
    });
  return JSON.parse(text, reviver);
}

/**
 * The options with which to check the data of `text`. A schema describes each mistake, in a kilobyte of memory, so for a
 * long text it must stop at the first one. For a short text, the other mistakes may explain the first. zod
 * calls this option internal, so `input-limits.test.ts` checks that it works.
 */
export function schemaOptionsFor(text: string): object {
  return { abortEarly: text.length > 100_000 };
}

/**
 * Returns how many brackets are still open at the end. Calls `onMember` where a key or a value may follow: at each
 * `{`, `[`, `,` and `:` outside of strings.
 */
export function walkBrackets(text: string, onMember?: (depth: number, offset: number) => void): number {
  let depth = 0;
  let isInString = false;
  for (let offset = 0; offset < text.length; offset++) {
    const character = text[offset];
    if (character === '"') isInString = !isInString;
    else if (isInString) offset += character === '\\' ? 1 : 0;
    else if (character === '}' || character === ']') depth--;
    else if (character === ',' || character === ':') onMember?.(depth, offset);
    else if (character === '{' || character === '[') {
      depth++;
      onMember?.(depth, offset);
    }
  }
  return depth;
}
