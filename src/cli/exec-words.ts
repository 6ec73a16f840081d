/** Extracts COMMAND from `replay --exec NODE COMMAND`, whose arguments may look like tutti's own options. */

/** The options that can be combined with `--exec`, `--copy`, `--screens` and `--playwright`. */
export const optionsOfVisit = ['until', 'found', 'set', 'protocol', 'test'];

/** `--exec db ls -l` becomes `--exec=db --exec=ls --exec=-l`, which commander reads as a list. */
export function withExecWordsAsValues(words: readonly string[]): readonly string[] {
  const start = words.findIndex((word) => /^--exec(=|$)/.test(word));
  if (words[0] !== 'replay' || start < 0) return words;
  const [, attached] = /=(.*)/s.exec(words[start] ?? '') ?? [];
  const [node, ...rest] = [...(attached === undefined ? [] : [attached]), ...words.slice(start + 1)];
  if (node === undefined || node.startsWith('-')) return words;
  const end = endOfCommand(rest);
  const values = [node, ...rest.slice(rest[0] === '--' ? 1 : 0, end)];
  return [...words.slice(0, start), ...values.map((value) => `--exec=${value}`), ...rest.slice(end)];
}

/**
 * Returns the index at which the COMMAND of `--exec NODE COMMAND` ends:
 * - After `--`, all remaining arguments belong to the command.
 * - If the first argument contains spaces, it is the entire command.
 * - Otherwise the command ends before the first option that is listed in `optionsOfVisit`.
 */
function endOfCommand(words: readonly string[]): number {
  const [first = ''] = words;
  if (first === '--') return words.length;
  if (first.startsWith('-')) return 0;
  if (/\s/.test(first)) return 1;
  const end = words.findIndex((word) => optionsOfVisit.some((name) => word.split('=')[0] === `--${name}`));
  return end < 0 ? words.length : end;
}
