/** Parses the keys that order the starts of programs: `ready` and `after`. */

import { type Command, command, withHostName } from './command.ts';
import { count, isMapping, keyword, list, mapOf, oneOf, scalar, sortedEntries, text } from './values/fields.ts';
import { quoteValue } from './values/wording.ts';

export type ReadyCheck =
  | { readonly kind: 'port'; readonly port: number }
  | { readonly kind: 'url'; readonly url: string }
  | { readonly kind: 'command'; readonly command: Command };

const conditions = ['started', 'ready', 'completed'] as const;

export interface Dependency {
  readonly name: string;
  readonly condition: (typeof conditions)[number];
}

const maxPort = 65_535;

/**
 * The schema of a program's `ready` key. `ready: false` gives null, which also disables the image's own health check.
 */
export function readyCheck() {
  const port = count(1, maxPort).transform((port): ReadyCheck => ({ kind: 'port', port }));
  const url = text().transform((url): ReadyCheck => ({ kind: 'url', url }));
  const words = command().transform((command): ReadyCheck => ({ kind: 'command', command }));
  const none = scalar<null>(() => ({ value: null }), { const: false });
  return oneOf<ReadyCheck | null>([port, url, words, none], (value) => {
    if (value === false) return none;
    if (typeof value === 'number') return port;
    if (Array.isArray(value)) return words;
    if (typeof value !== 'string')
      return { problem: `expected a port, a URL or a command, found ${quoteValue(value)}` };
    if (/^\d+$/.test(value)) return { problem: `expected a port without quotes, found ${quoteValue(value)}` };
    if (!/^\w+:\/\//.test(value)) return words;
    if (value.startsWith('http://') && URL.canParse(withHostName(value, 'host'))) return url;
    return {
      problem: `expected a URL such as http://localhost:8080/health, found ${quoteValue(value)}`,
      remedy: 'if the service does not speak plain HTTP, give its port or a command instead',
    };
  });
}

export function checkOnHost(check: ReadyCheck, hostName: string): ReadyCheck {
  if (check.kind === 'port') return check;
  if (check.kind === 'url') return { ...check, url: withHostName(check.url, hostName) };
  const [name, ...args] = check.command;
  return { ...check, command: [name, ...args.map((word) => withHostName(word, hostName))] };
}

export function dependencies() {
  const names = list('names of programs', text()).transform((names) =>
    names.map((name): Dependency => ({ name, condition: 'ready' })),
  );
  const withConditions = mapOf('conditions', keyword(conditions)).transform((given) =>
    sortedEntries(given).map(([name, condition]): Dependency => ({ name, condition })),
  );
  return oneOf<readonly Dependency[]>([names, withConditions], (value) => (isMapping(value) ? withConditions : names));
}
