/** The version of tutti, from its `package.json`. */

import { readFileSync } from 'node:fs';

const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
  version: string;
};

/** Name and version, as reports, traces and failure files carry them. */
export const toolVersion = `tutti ${version}`;
export { version };
