import type { z } from 'zod';
import { errorAt, maxErrors, type ScenarioError } from './errors.ts';
import { suggestSettingPath } from './overrides.ts';
import type { Path, SourceDocument } from './source.ts';
import type { Source } from './stated.ts';
import { issueDetails } from './values/fields.ts';
import { didYouMean, nearest } from './values/wording.ts';

/** Turns the issues of zod into errors with file, line and column. */
export function describeIssues(error: z.ZodError, source: Source | SourceDocument): readonly ScenarioError[] {
  const errors: ScenarioError[] = [];
  const missing: Path[] = [];
  const misspelled: Path[] = [];
  for (const issue of error.issues) {
    const path = issue.path.map((segment) => (typeof segment === 'number' ? segment : String(segment)));
    const { remedy, aboutKey, unknownKeys } = issueDetails(issue);
    for (const key of unknownKeys ?? []) {
      // Computing a "did you mean" hint is slow, so skip it for errors beyond `maxErrors`, which are not printed.
      const allowed = errors.length < maxErrors ? issue.message.split(', ') : [];
      errors.push(unknownKey([...path, key], allowed, source));
      misspelled.push([...path, nearest(key, allowed) ?? key]);
    }
    if (unknownKeys !== undefined) continue;
    if (!source.has(path)) missing.push(path);
    else errors.push(errorAt(aboutKey ? source.locationOfKey(path) : source.locationOf(path), issue.message, remedy));
  }
  for (const path of missing) {
    // Do not report a key as missing if its misspelling was already reported as an unknown key.
    if (misspelled.some((suggestion) => samePath(suggestion, path))) continue;
    errors.push(errorAt(source.locationOf(path), `"${path.at(-1)}" is missing`));
  }
  return errors;
}

function unknownKey(path: Path, allowed: readonly string[], source: Source | SourceDocument): ScenarioError {
  const location = source.locationOfKey(path);
  const key = String(path.at(-1));
  if (key === '<<') {
    return errorAt(
      location,
      'merge keys ("<<") are not read',
      'repeat the keys, or reuse a whole value with an anchor: &name and *name',
    );
  }
  const remedy = `keys here are ${allowed.join(', ')}`;
  const isFromCommandLine = location.line === 0;
  if (isFromCommandLine) {
    const suggestion = suggestSettingPath(path);
    const hint = suggestion === undefined ? '' : `; did you mean "${suggestion}"?`;
    return errorAt(location, `unknown path "${path.join('.')}"${hint}`, remedy);
  }
  // A fault that ends a process gives its duration with the key `restart`; other faults use `for`.
  const meant = key === 'for' && allowed.includes('restart') ? 'restart' : key;
  return errorAt(location, `unknown key "${key}"${didYouMean(meant, allowed)}`, remedy);
}

function samePath(one: Path, other: Path): boolean {
  return one.length === other.length && one.every((segment, index) => segment === other[index]);
}
