/**
 * Failures outlive the process that found them: each is written to a file, and a fresh process makes
 * it happen again, alike to the last event.
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { Failure } from '../../../src/search/failures/failure.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { failing, forgets, type PrepareOptions, resends, twoPeople } from '../../support/failures.ts';
import { aims } from '../../support/mutants.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { runProgram } from '../../support/user-project.ts';

/** A mutant in the scenario that is aimed at it. */
function aimed(mutant: string): readonly [string, string, PrepareOptions] {
  const aim = aims[`raft-chat ${mutant}`]!;
  return [aim.in, '1', { mutant, ...(aim.set && { set: aim.set }) }];
}

const cases: readonly (readonly [scenario: string, seed: string, tried?: PrepareOptions])[] = [
  [forgets, '1'],
  [resends, '1'],
  ['newsfeed', '1'],
  [twoPeople, '1', { set: ['faults=[{ at: 5ms, crash: chat1, restart: never }]'] }],
  aimed('ack-before-sync'),
  aimed('read-without-no-op'),
  aimed('vote-before-sync'),
];

const program = `
import { readdirSync } from 'node:fs';
import { loadFailure, replay } from '${resolve('dist/api/index.js')}';
const replayed = readdirSync('.').filter((name) => name.endsWith('.json')).sort().map((file) => replay(file, { set: loadFailure(file).set }));
console.log(JSON.stringify(replayed.map(({ answer, result, finding }) => [answer, result.digest, finding])));
`;

it('failures are reproduced exactly in another process', async () => {
  const failures: readonly Failure[] = cases.map((one) => failing(...one).failure);
  const properties = new Set(failures.map(({ finding }) => finding.property));
  expect(properties.size).toBeGreaterThanOrEqual(5);
  const folder = temporaryFolder({ 'replays.mjs': program });
  for (const [nth, failure] of failures.entries()) {
    const file = join(folder, `${nth}.json`);
    writeFileSync(file, failureText(failure, file));
  }
  const replayed = JSON.parse(await runProgram(folder, 'replays.mjs'));
  expect(replayed).toMatchObject(failures.map(({ digest, finding }) => ['occurs', digest, finding]));
});
