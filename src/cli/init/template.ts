import { join } from 'node:path';
import { readText } from '../../scenario/files/read.ts';
import { shippedFolder } from '../../scenario/loader/shipped-scenarios.ts';

/** A file that `init` writes. */
export interface Template {
  readonly path: string;
  readonly text: string;
  /** Completes a line that begins with the path. */
  readonly about: string;
}

export interface Start {
  readonly templates: readonly Template[];
  /** What the user does next. */
  readonly next: string;
}

/** `path` starts in the folder `scenarios`. */
export function shippedText(path: string): string {
  return readText(join(shippedFolder, path));
}
