/** Reads the parts of a summary, and the text that prints them. */
import type { Fact } from '../../src/report/summary.ts';

/** The lines of all facts with this label. */
export function linesOf({ facts }: { readonly facts: readonly Fact[] }, label: string): readonly string[] {
  return facts.flatMap((fact) => (fact.label === label ? fact.lines : []));
}

/** Joins the lines of a printed text, so that a test does not depend on where they wrap. */
export function unwrapped(text: string): string {
  return text.replace(/\s+/g, ' ');
}

export function lastLineOf(text: string): string {
  return text.trimEnd().split('\n').at(-1) ?? '';
}
