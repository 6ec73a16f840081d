import { readText } from '../../files/read.ts';
import { shippedPath } from '../../installation/shipped-files.ts';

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

/** `path` starts at the root of the package. */
export function shippedText(path: string): string {
  return readText(shippedPath(path));
}
