/**
 * Names failure files. The name depends on the scenario and the finding's key, and gets a number if another run
 * has that name. So a search never replaces a different run, and a repeated search adds no file.
 */

import { join, resolve } from 'node:path';
import { unlessFileError } from '../../base/files/file-error.ts';
import { readFolder, readText } from '../../base/files/read.ts';
import { idOfKey, isSameKey } from '../../contract/finding-key.ts';
import { hashText } from '../../simulator/random/index.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { type Failure, isSameOriginalRun, relativeToFolder } from './failure.ts';
import { isFailureText, tryReadFailure } from './file-text.ts';

export interface FileNameParts {
  /** The name of the protocol. */
  readonly protocol: string;
  readonly inputHash: string;
  /** A suffix that names the run, such as a variation. It keeps this file from overwriting the original failure's. */
  readonly run?: string;
}

/** Returns a name such as `power-loss-rooms-lost-0c9a1f.json`. The hash covers the finding's key and `inputHash`. */
export function failureFileName(
  { scenario, violation, mutant }: Failure,
  { protocol, inputHash, run }: FileNameParts,
): string {
  const parts = [
    String(scenario.name),
    mutant === undefined ? protocol : `${protocol}+${mutant}`,
    violation.kind ?? violation.property,
    shortHash(`${inputHash} ${idOfKey(violation.key)}`),
    ...(run === undefined ? [] : [runInFileName(run)]),
  ];
  // The parts may come from a CI shard's untrusted result file, so they must not form a path outside the folder.
  return `${parts.join('-')}.json`.replace(/[/\\\p{Cc}\p{Bidi_Control}]/gu, '_');
}

/** Hashes the scenario as the user wrote it, without the faults and messages that `chaos` generates for each seed. */
export function fileNamePartsOf({ system, data, protocolSpecifier }: PreparedScenario): FileNameParts {
  return { protocol: system.name, inputHash: inputHashOf(data, protocolSpecifier) };
}

/** Distinguishes scenarios that have the same name but different `--set` values or protocol files. */
export function inputHashOf(data: Failure['scenario'], protocolSpecifier: string | undefined): string {
  // Updating `start-date` or `known` must not add a second file for the same bug.
  const { known: _known, 'start-date': _date, ...scenario } = data;
  const protocol = protocolSpecifier === undefined ? null : relativeToFolder(protocolSpecifier);
  return shortHash(JSON.stringify([scenario, protocol]));
}

/** Returns the run's name if it is safe in a file name, or else a hash of the name. */
function runInFileName(run: string): string {
  const name = run.replaceAll('/', '-');
  return /^[a-z0-9-]{1,64}$/.test(name) ? name : shortHash(run);
}

/** Six hex digits. */
function shortHash(text: string): string {
  return (hashText(text) >>> 8).toString(16).padStart(6, '0');
}

/**
 * Chooses one of `NAME.json`, `NAME-2.json` and so on: the file that already has this finding of this run, or else the
 * first that is free. `provisional` names the caller's own files, which are free for the same scenario file.
 */
export function availableFileName(
  folder: string,
  name: string,
  failure: Failure,
  provisional: ReadonlySet<string> = new Set(),
): string {
  // The numbers may have gaps, because the user deletes files.
  const same = namesIn(folder)
    .filter((each) => each === name || each.replace(/-\d+(\.json)?$/, '$1') === name)
    .find((each) => hasSameFinding(join(folder, each), failure));
  if (same !== undefined) return same;
  for (let nth = 1; ; nth++) {
    const numbered = nth === 1 ? name : name.replace(/(\.json)?$/, `-${nth}$1`);
    const file = join(folder, numbered);
    if (!isFailureFile(file)) return numbered;
    if (provisional.has(numbered) && hasSameScenarioFile(tryReadFailure(file), failure)) return numbered;
  }
}

function hasSameFinding(file: string, failure: Failure): boolean {
  const existing = tryReadFailure(file);
  if (existing === undefined || existing.expect !== failure.expect) return false;
  if (!hasSameScenarioFile(existing, failure)) return false;
  return isSameKey(existing.violation.key, failure.violation.key) && isSameOriginalRun(existing, failure);
}

function hasSameScenarioFile(existing: Failure | undefined, failure: Failure): boolean {
  return resolve(existing?.scenarioFile ?? '') === resolve(failure.scenarioFile ?? '');
}

function namesIn(folder: string): readonly string[] {
  return unlessFileError(() => readFolder(folder).map(({ name }) => name)) ?? [];
}

/** A file in another format counts too, because another version of tutti may be able to read it. */
function isFailureFile(file: string): boolean {
  return isFailureText(unlessFileError(() => readText(file)) ?? '');
}
