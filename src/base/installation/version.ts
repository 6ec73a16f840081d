/** The version of tutti and those of Node that it runs on, from its `package.json`. */

import { readFileSync } from 'node:fs';
import { shippedPath } from './shipped-files.ts';

const { version, engines } = JSON.parse(readFileSync(shippedPath('package.json'), 'utf8')) as {
  version: string;
  engines: { node: string };
};

/** Name and version, as reports, traces and failure files carry them. */
export const toolVersion = `tutti ${version}`;
/** A range in the syntax of npm. */
export const supportedNodeVersions = engines.node;
export { version };

const oldestNode = engines.node.replace('>=', '');

/** `nodeVersion` is a release such as `26.15.1`. */
export function isSupportedNode(nodeVersion: string): boolean {
  return rankOf(nodeVersion) >= rankOf(oldestNode);
}

/** Undefined if tutti runs on this Node. */
export const nodeVersionError = isSupportedNode(process.versions.node)
  ? undefined
  : `tutti needs Node ${oldestNode} or newer; this is Node ${process.versions.node}.`;

/** A numeric `localeCompare` would add 15 ms to each start. */
function rankOf(nodeVersion: string): number {
  const [major = 0, minor = 0] = nodeVersion.split('.').map(Number);
  return major * 1_000 + minor;
}
