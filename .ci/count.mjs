// Adds up what the runners wrote: `count.mjs REPORT EXIT [REPORT EXIT]…`. A report is vitest's JSON, or
// anything of its shape. Failed are failed tests, and files that failed without a failed test. A runner
// that exited non-zero though nothing failed, or left no report, counts as one failure: never as none.
// Before the sum, it lists the slowest files, the skipped tests and the failed ones.
import { readFileSync } from 'node:fs';
import { basename, relative } from 'node:path';

const slowFileCount = 25;

const rest = process.argv.slice(2);
const files = [];
let passed = 0;
let failed = 0;
for (let i = 0; i < rest.length; i += 2) {
  const report = readReport(rest[i]);
  const counted = count(report, rest[i + 1]);
  passed += counted.passed;
  failed += counted.failed;
  const runner = basename(rest[i], '.json');
  for (const { name, startTime, endTime, assertionResults } of report?.testResults ?? []) {
    if (name === undefined) continue;
    files.push({ label: `${relative('.', name)} (${runner})`, ms: endTime - startTime, tests: assertionResults });
  }
}
const slowest = files.toSorted((one, other) => other.ms - one.ms).slice(0, slowFileCount);
printList(
  'Slowest files',
  slowest.map(({ label, ms }) => `${(ms / 1_000).toFixed(0).padStart(5)} s  ${label}`),
);
printList('Skipped', testsWith('skipped'));
printList('Failed', testsWith('failed'));
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 ? 1 : 0;

function testsWith(wanted) {
  return files.flatMap(({ label, tests }) =>
    tests.filter(({ status }) => status === wanted).map(({ fullName }) => `  ${label}: ${fullName}`),
  );
}

function printList(heading, lines) {
  if (lines.length > 0) console.log(`${heading}:\n${lines.join('\n')}\n`);
}

function readReport(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

function count(report, exit) {
  if (report === undefined) return { passed: 0, failed: 1 };
  const brokenFiles = report.testResults.filter(
    ({ status, assertionResults }) =>
      status === 'failed' && !assertionResults.some((assertion) => assertion.status === 'failed'),
  ).length;
  const failed = report.numFailedTests + brokenFiles;
  return { passed: report.numPassedTests, failed: failed === 0 && exit !== '0' ? 1 : failed };
}
