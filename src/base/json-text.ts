/** Looks at JSON text before it is parsed. The text may be invalid or incomplete. */

import { inputLimits } from './limits.ts';

/** Thrown in place of parsing. It is a `SyntaxError`, so callers that expect invalid JSON also handle it. */
export class JsonDepthError extends SyntaxError {
  override readonly name = 'JsonDepthError';
  /** The position of the bracket that exceeds the limit. */
  readonly offset: number;

  constructor(offset: number) {
    super(`more than ${inputLimits.jsonDepth} lists or objects are nested`);
    this.offset = offset;
  }
}

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown;

/** `JSON.parse` for users' files. @throws SyntaxError or JsonDepthError */
export function parseJson(text: string, reviver?: Reviver): unknown {
  if (text.length > inputLimits.jsonDepth)
    walkBrackets(text, (depth, offset) => {
      if (depth > inputLimits.jsonDepth) throw new JsonDepthError(offset);
    });
  return JSON.parse(text, reviver);
}

/** Calls `onOpen` for each `{` and `[` outside of strings. Returns how many of them are still open at the end. */
export function walkBrackets(text: string, onOpen?: (depth: number, offset: number) => void): number {
  let depth = 0;
  let isInString = false;
  for (let offset = 0; offset < text.length; offset++) {
    const character = text[offset];
    if (character === '"') isInString = !isInString;
    else if (isInString) offset += character === '\\' ? 1 : 0;
    else if (character === '}' || character === ']') depth--;
    else if (character === '{' || character === '[') {
      depth++;
      onOpen?.(depth, offset);
    }
  }
  return depth;
}
