/** Finds the command of `replay --exec NODE COMMAND` in a command line. Its words may look like options of tutti. */

/** The options that go with `--exec`, `--copy`, `--screens` and `--playwright`. */
export const optionsOfVisit = ['until', 'found', 'set', 'protocol'];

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

/** After `--`, the command takes all words. A line in quotes is complete. Other words run up to an option of ours. */
function endOfCommand(words: readonly string[]): number {
  const [first = ''] = words;
  if (first === '--') return words.length;
  if (first.startsWith('-')) return 0;
  if (/\s/.test(first)) return 1;
  const end = words.findIndex((word) => optionsOfVisit.some((name) => word.split('=')[0] === `--${name}`));
  return end < 0 ? words.length : end;
}
