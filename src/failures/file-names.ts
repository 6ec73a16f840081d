/** Names failure files. A scenario has one file for each key, so a second search adds none for the same bug. */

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
  /** Names a run that must not replace the file of a search, such as a variation. */
  readonly run?: string;
}

/** Such as `power-loss-rooms-lost-0c9a1f.json`. The hash is of the key and the input. */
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
  // The parts may come from the file of a shard, and must not lead out of the folder.
  return `${parts.join('-')}.json`.replace(/[/\\\p{Cc}\p{Bidi_Control}]/gu, '_');
}

/** For the scenario as written, without what `chaos` generates for each seed. */
export function fileNamePartsOf({ system, data, protocolSpecifier }: PreparedScenario): FileNameParts {
  return { protocol: system.name, inputHash: inputHashOf(data, protocolSpecifier) };
}

/** Distinguishes scenarios of the same name that `--set` has changed, and protocol files. */
export function inputHashOf(data: Failure['scenario'], protocolSpecifier: string | undefined): string {
  // A renewed start date must not add a second file for the same bug.
  const { known: _known, 'start-date': _date, ...scenario } = data;
  const protocol = protocolSpecifier === undefined ? null : relativeToFolder(protocolSpecifier);
  return shortHash(JSON.stringify([scenario, protocol]));
}

/** The name of the run if it can be part of a file name, else its hash. */
function runInFileName(run: string): string {
  const name = run.replaceAll('/', '-');
  return /^[a-z0-9-]{1,64}$/.test(name) ? name : shortHash(run);
}

/** Six hex digits. */
function shortHash(text: string): string {
  return (hashText(text) >>> 8).toString(16).padStart(6, '0');
}

/** Tries `NAME.json`, `NAME-2.json` and so on. Returns the first name that is free, or whose file this one may replace. */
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
    // Another version of tutti may be able to read the file.
    return 'schedule' in existing ? mayReplace(existing, failure) : !isFailureText(text);
  } catch (error) {
    if (error instanceof FileError) return true;
    throw error;
  }
}

/** A regression is a test, so only the same test replaces it. */
function mayReplace(existing: Failure, failure: Failure): boolean {
  if (existing.expect !== failure.expect) return false;
  if (!isSameKey(existing.violation.key, failure.violation.key)) return false;
  return existing.expect === undefined || isSameRunAsFound(existing, failure);
}

/** Stays true when a failure is shrunk, and when a change of the code has no effect on its run. */
export function isSameRunAsFound(one: Failure, other: Failure): boolean {
  const identityOf = ({ digest, violation }: Failure) => digest ?? violation.description;
  return identityOf(asFound(one)) === identityOf(asFound(other));
}
