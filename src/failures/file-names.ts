/** Chooses the name of a failure file. The same failure reuses its file, and another failure gets a numbered name. */
import { join } from 'node:path';
import { FileError } from '../files/file-error.ts';
import { readText } from '../files/read.ts';
import { asFound, type Failure } from './failure.ts';
import { isFailureText, readFailure } from './file.ts';

/** Tries `NAME.json`, `NAME-2.json` and so on. Returns the first name that is free, or that holds this failure. */
export function availableFileName(folder: string, name: string, failure: Failure): string {
  for (let nth = 1; ; nth++) {
    const numbered = nth === 1 ? name : name.replace(/(\.json)?$/, `-${nth}$1`);
    if (!hasOtherFailure(join(folder, numbered), failure)) return numbered;
  }
}

function hasOtherFailure(file: string, failure: Failure): boolean {
  try {
    const text = readText(file);
    const existing = readFailure(text, file);
    // Another version of tutti may be able to read the file.
    return 'schedule' in existing ? identityOf(existing) !== identityOf(failure) : isFailureText(text);
  } catch (error) {
    if (error instanceof FileError) return false;
    throw error;
  }
}

/** Stays the same when the failure is shrunk, and when a change of the code has no effect on its run. */
function identityOf(failure: Failure): string {
  const { violation, digest = violation.description, expect } = asFound(failure);
  return JSON.stringify([violation.signature, digest, expect]);
}
