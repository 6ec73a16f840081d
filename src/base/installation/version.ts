/** The version of tutti, from its `package.json`. */

import { readFileSync } from 'node:fs';
import { shippedPath } from './shipped-files.ts';

const { version } = JSON.parse(readFileSync(shippedPath('package.json'), 'utf8')) as {
  version: string;
};

/** Name and version, as reports, traces and failure files carry them. */
export const toolVersion = `tutti ${version}`;
export { version };
