/** Prints a failure, or a saved run, as JSON. It uses no API of Node, because `tutti play` saves runs in a browser. */

import type { Finding } from '../../judge/index.ts';
import { printCase } from '../../scenario/case-data.ts';
import type { Failure, SavedRun } from './failure.ts';
import { findingSchema } from './finding-schema.ts';

/** The plain data that `failureSchema` parses. The paths stay as they are. */
export function failureData(run: Failure | SavedRun): object {
  const { finding, found, attack } = run;
  const data = {
    ...run,
    case: printCase(run.case),
    finding: finding && findingData(finding),
    found: found && { ...found, case: printCase(found.case), finding: findingData(found.finding) },
    attack: attack && printCase(attack),
  };
  return JSON.parse(JSON.stringify(data));
}

/** Passes the finding through its schema to fix the field order, so that rewriting a file does not change its text. */
function findingData(finding: Finding): object {
  return findingSchema.safeParse(JSON.parse(JSON.stringify(finding))).data ?? finding;
}

/** The text of a file. Its paths must be absolute, or as `file-paths.ts` stores them. */
export function runText(run: Failure | SavedRun): string {
  return `${jsonText(failureData(run), '')}\n`;
}

/** Each item of these lists takes one line. */
const listsOfActions = ['pins', 'operations', 'faults'];

function jsonText(value: unknown, indent: string, hasItemPerLine = false): string {
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0) return JSON.stringify(value);
  const isList = Array.isArray(value);
  const members = Object.entries(value).map(([key, inner]) => {
    if (isList && hasItemPerLine) return JSON.stringify(inner);
    const text = jsonText(inner, `${indent}  `, listsOfActions.includes(key));
    return isList ? text : `${JSON.stringify(key)}: ${text}`;
  });
  const inside = `\n${indent}  ${members.join(`,\n${indent}  `)}\n${indent}`;
  return isList ? `[${inside}]` : `{${inside}}`;
}
