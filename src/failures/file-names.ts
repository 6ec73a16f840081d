/**
 * Names failure files. The name depends on the scenario and the finding's key, so a second search that finds the same
 * bug does not add a file.
 */

import { join } from 'node:path';
import { idOfKey, isSameKey } from '../contract/finding-key.ts';
import { FileError } from '../files/file-error.ts';
import { readText } from '../files/read.ts';
import type { PreparedScenario } from '../harness/prepare.ts';
import { hashText } from '../simulator/random/index.ts';
import { asFound, type Failure, relativeToFolder } from './failure.ts';
import { isFailureText, readFailure } from './file-text.ts';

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

/** Tries `NAME.json`, `NAME-2.json` and so on. Returns the first name that is free or that `failure` may overwrite. */
export function availableFileName(folder: string, name: string, failure: Failure): string {
  for (let nth = 1; ; nth++) {
    const numbered = nth === 1 ? name : name.replace(/(\.json)?$/, `-${nth}$1`);
    if (mayWrite(join(folder, numbered), failure)) return numbered;
  }
}

function mayWrite(file: string, failure: Failure): boolean {
  try {
    const text = readText(file);
    const existing = readFailure(text, file);
    // Keep a failure file that this version cannot read, because another version of tutti may be able to.
    return 'schedule' in existing ? mayReplace(existing, failure) : !isFailureText(text);
  } catch (error) {
    if (error instanceof FileError) return true;
    throw error;
  }
}

/**
 * Whether `failure` may overwrite the file of `existing`. Both must have the same finding key. If they are regression
 * tests, they must also come from the same original run.
 */
function mayReplace(existing: Failure, failure: Failure): boolean {
  if (existing.expect !== failure.expect) return false;
  if (!isSameKey(existing.violation.key, failure.violation.key)) return false;
  return existing.expect === undefined || isSameRunAsFound(existing, failure);
}

/**
 * Whether two failures come from the same original run. Shrinking does not change the answer, and neither does a code
 * change that has no effect on the run.
 */
export function isSameRunAsFound(one: Failure, other: Failure): boolean {
  const identityOf = ({ digest, violation }: Failure) => digest ?? violation.description;
  return identityOf(asFound(one)) === identityOf(asFound(other));
}
