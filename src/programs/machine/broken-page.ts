/**
 * Decides that a page is defined wrongly: one of its callbacks fails without a fault, and has never worked. Each
 * further attempt would cost seconds, so the run ends at once. A page that shows its own messages works, whatever
 * others show.
 */
import type { Diagnostics } from './diagnostics.ts';
import { quotable } from './last-words.ts';

/** A server that listens may still be starting. Two attempts that time out take longer than this. */
const loginPatienceUs = 15_000_000;

/** Playwright lists each thing that it has waited for. */
const maxQuotedLines = 6;

const problems = new Map([
  ['connect', 'cannot open its page'],
  ['send', 'cannot send a message'],
  ['edit', 'cannot edit a message'],
  ['delete', 'cannot delete a message'],
  ['older', 'cannot load older messages'],
]);

interface CallbackFailure {
  readonly callback: string;
  readonly error: string;
  readonly bootUs: number;
  readonly nowUs: number;
}

/** Undefined if the callback may still work, or the exit of a program explains its failure. `all` includes `page`. */
export function describeBrokenPage(
  { callback, error, bootUs, nowUs }: CallbackFailure,
  page: Diagnostics,
  all: readonly Diagnostics[],
): string | undefined {
  const problem = problems.get(callback);
  const instances = all.filter(({ name }) => name === page.name);
  const cannotLogIn = page.loginCount === 0 && nowUs - bootUs >= loginPatienceUs;
  // A wrong `older` works as long as it has nothing to load, so its first failure counts.
  const isBroken = callback === 'connect' ? cannotLogIn : callback === 'older' || neverWorks(callback, instances);
  if (problem === undefined || !isBroken || all.some((program) => hasFailedSince(bootUs, program))) return undefined;
  const lines = error.split('\n').filter((line) => line.trim() !== '' && line !== 'Call log:');
  const quoted = lines.slice(0, maxQuotedLines).map((line) => quotable(line));
  const advice =
    callback === 'connect'
      ? ['If the service was still starting, give it a `ready` check, and name it in `after`']
      : [];
  return `${problem}, even without a fault: ${[...quoted, ...advice].join('\n')}`;
}

/** A single failure proves nothing: the product may have lost that message. */
function neverWorks(callback: string, instances: readonly Diagnostics[]): boolean {
  const failureCount = instances.reduce(
    (sum, { callbackFailures }) => sum + (callbackFailures.get(callback)?.count ?? 0),
    0,
  );
  return failureCount >= 2 && !instances.some((instance) => instance.hasEverSucceededIn(callback));
}

function hasFailedSince(sinceUs: number, { crashes, finalExit, hasSucceeded }: Diagnostics): boolean {
  return crashes.some(({ atUs }) => atUs >= sinceUs) || (finalExit !== undefined && !hasSucceeded);
}
