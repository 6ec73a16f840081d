/**
 * A command first removes the reports that it is going to replace. If it then stops early, for example at an error in
 * the scenario, nobody takes the report of an earlier command for its result.
 */
import { closeSync, lstatSync, openSync, readSync, unlinkSync } from 'node:fs';

/** The path may name a user's file by mistake. So only a file that begins like a page, JUnit or JSON of tutti goes. */
const reportStarts = [
  /^<!doctype html>\n.*\n.*\n<meta http-equiv="Content-Security-Policy" content="default-src 'none'; base-uri 'none'/,
  /^<\?xml .*\n<testsuites name="tutti" /,
  /^\{\n {2}"toolVersion": .*\n {2}"build": .*\n {2}"verdict": /,
];

const startBytes = 512;

export function removeEarlierReports(paths: readonly (string | undefined)[]): void {
  for (const path of paths) {
    try {
      if (path !== undefined && isReport(path)) unlinkSync(path);
    } catch {
      // The command reports a file that it cannot replace when it writes the new report.
    }
  }
}

/** A link or a pipe is none, because the new report must go through it. */
function isReport(path: string): boolean {
  if (lstatSync(path, { throwIfNoEntry: false })?.isFile() !== true) return false;
  const bytes = Buffer.alloc(startBytes);
  const descriptor = openSync(path, 'r');
  try {
    const start = bytes.toString('latin1', 0, readSync(descriptor, bytes));
    return reportStarts.some((pattern) => pattern.test(start));
  } finally {
    closeSync(descriptor);
  }
}
