/**
 * Checks an explanation as a reader would: by its words. Each statement needs its line in the timeline. An absence also
 * needs a healthy message at that place, and is searched in the raw trace, without the graph.
 */
import { expect } from 'vitest';
import type { Violation } from '../../src/contract/index.ts';
import { explanationOf, timelineOf } from '../../src/explain/index.ts';
import type { Trace } from '../../src/run/index.ts';
import { deliveredId } from '../../src/simulator/index.ts';

interface Statement {
  readonly words: RegExp;
  /** Patterns of lines. `{name}` is the latest group of that name in the sentence. */
  readonly lines?: readonly string[];
  /** An act that the raw trace must lack. */
  readonly absent?: string;
}

const id = String.raw`\b{id}(?![\w.-])`;
const sends = `{node} sends .*${id}.* to {to}`;
const comparison = String.raw`.*\(.*for comparison`;

const statements: readonly Statement[] = [
  {
    words: /(?<node>\w+) read (?:the original text of |an edit of )?(?<id>\S+)(?: once)? from (?<from>\w+)/,
    lines: [`{node} receives .*${id}.* from {from}`],
  },
  {
    words: /(?<id>\S+) was last seen at (?<node>\w+), which read it from (?<from>\w+)/,
    lines: [`{node} receives .*${id}.* from {from}`],
  },
  {
    words: /(?<node>\w+) (?:read|was asked to send) (?<id>\S+) before (?<other>[^\s,]+)/,
    lines: [`{node} (receives|is asked) .*${id}[^]*{other}`],
  },
  {
    words: /(?<node>\w+) sent (?<id>\S+) before (?<other>\S+) on two connections/,
    lines: [`{node} sends ${id}.*connection 1[^]*{node} sends {other}.*connection 2`],
  },
  { words: /(?<node>\w+) read them in the other order/, lines: [`{node} receives {other}[^]*${id}`] },
  { words: /sent (?:\S+ before \S+ to \w+|them in the other order)/, lines: [`{node} sends .*{other}[^]*${id}`] },
  {
    words: /(?:(?<node>\w+) )?sent (?<id>\S+) (?:before|again after) (?<other>\S+) to (?<to>\w+)( on two connections)?/,
    lines: [sends, '{node} sends .*{other}'],
  },
  { words: /delivered \S+ before \S+/, lines: [`{node} delivers {other}[^]*{node} delivers ${id}`] },
  { words: /(?<node>\w+) was asked to send (?<id>[^\s,]+)/, lines: [`{node} is asked to send ${id}`] },
  {
    words: /(?<node>\w+) sent (?<id>\S+) to (?<to>\w+), which (?:never read that write|read only a part of that write)/,
    lines: [`${sends}.*{to} (never reads|reads only a part)`],
  },
  { words: /(?<node>\w+) sent (?<id>\S+) to (?<to>\w+)/, lines: [sends] },
  { words: /(?<node>\w+) sent (?<id>\S+) again/, lines: [`({node} sends .*${id}[^]*){2}`] },
  {
    words: /(?<node>\w+) read (both attempts|the first and the last attempt)/,
    lines: [`({node} receives .*${id}[^]*){2}`],
  },
  { words: /again on (?:the same|another) connection/, lines: [`(${sends}[^]*){2}`] },
  { words: /gave it to its user twice/, lines: [`({node} delivers ${id}[^]*){2}`] },
  { words: /did not send it to (?<to>\w+) until \S+/, lines: [sends, comparison] },
  { words: /did not send it to (?<to>\w+)/, lines: [`sends${comparison}`], absent: `{node} writes to {to} [^]*${id}` },
  { words: /sent (?<to>\w+) its id without its text/, lines: [sends, comparison] },
  {
    words: /\w+ (never reconnected|tried to reconnect without success|had not reconnected by \S+)/,
    lines: ['connection|crashes|loses power|exits'],
  },
  { words: /did not write it to its disk/, lines: [`{node} writes${comparison}`], absent: `{node} stores [^]*${id}` },
  { words: /did not read it again/, absent: `{node} delivers ${id}` },
  { words: /tutti cannot find it in what \w+ then sent to (?<to>\w+)/, lines: ['{node} sends to {to}'] },
  { words: /restarted| after its restart/, lines: ['{node} .*, and restarts at'] },
  { words: /did not deliver it/, absent: `{node} delivers ${id}` },
  { words: /(?:had )?printed `(?<text>[^`]+)`/, lines: ['{node} prints: .*{text}'] },
  {
    words: /(?<node>\w+) wrote (?<id>\S+) to (?:a file that became )?(?<file>[^\s,]+)/,
    lines: [`{node} writes .*${id}[^]* to {file}`],
  },
  { words: /its process ended before that store was complete/, lines: ['{node} (crashes|loses power)'] },
  { words: /the sync failed/, lines: ['{node} syncs .*, which fails'] },
  {
    words: /a power loss took \S+ before its directory was synced/,
    lines: [`{node} loses power.*directory was not synced.*${id}`],
  },
  { words: /a power loss took it before a sync/, lines: [`without a sync[^]*{node} loses power.*with ${id}`] },
  { words: /a power loss took it/, lines: [`{node} loses power.*with ${id}`] },
  {
    words: /(?:it )?later (?:truncated|deleted|replaced|overwrote that part of) \S+/,
    lines: [`{node} .*{file} had ${id}`],
  },
  { words: /\w+ \S+ after a power loss had damaged it/, lines: [`{node} loses power[^]*{file} had ${id}`] },
  { words: /never came back with that disk/, lines: ['the disk of {node} is wiped'] },
  { words: /sent the altered text to (?<to>\w+)/, lines: [sends] },
  { words: /delivered the altered text/, lines: [`{node} delivers ${id}`] },
  { words: /(?<node>\w+) ended with exit code \d+/, lines: ['{node} ends with'] },
  { words: /after an error at (?<frame>.+)/, lines: ['{node} ends with.*{frame}'] },
  { words: /tutti cannot (follow|read) .*/ },
];

/** Returns the sentence. Fails at a statement that has no evidence, or that is not in the table. */
export function checkedExplanation(trace: Trace, finding: Violation): string {
  const sentence = explanationOf(trace, finding)?.text ?? '';
  const timeline = timelineOf(trace, finding)
    .map(({ text }) => text)
    .join('\n');
  const names = new Map<string, string>();
  const escaped = (name: string) => (names.get(name) ?? '').replace(/\W/g, '\\$&');
  const patternOf = (template: string) => new RegExp(template.replace(/\{([a-z]+)\}/g, (_, name) => escaped(name)));
  for (let rest = sentence; rest !== ''; ) {
    const statement = statements.find(({ words }) => words.exec(rest)?.index === 0);
    if (statement === undefined) expect.fail(`an unknown statement: ${rest}`);
    const { words, lines = [], absent } = statement;
    for (const [name, value] of Object.entries(words.exec(rest)?.groups ?? {})) if (value) names.set(name, value);
    for (const line of lines) expect(timeline, sentence).toMatch(patternOf(line));
    if (absent)
      expect(
        rawActsOf(trace).filter((act) => patternOf(`^${absent}`).test(act)),
        sentence,
      ).toEqual([]);
    rest = rest.replace(words, '').replace(/^, (and )?/, '');
  }
  return sentence;
}

function rawActsOf({ entries, nodes }: Trace): readonly string[] {
  return entries.flatMap((entry) => {
    const name = nodes[entry.node]?.name;
    const stored = entry.what === 'disk' ? entry.diskArguments[2] : undefined;
    if (stored instanceof Uint8Array) return `${name} stores ${Buffer.from(stored)}`;
    if (entry.what === 'socket' && entry.name === 'write')
      return `${name} writes to ${nodes[entry.other]?.name} ${Buffer.from(entry.detail.bytes)}`;
    return deliveredId(entry) === undefined ? [] : `${name} delivers ${deliveredId(entry)}`;
  });
}
