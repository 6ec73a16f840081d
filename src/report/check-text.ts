/** The result of `tutti check` as text. */

import { defined } from '../base/assert.ts';
import { nameOfReceiver } from '../contract/guarantees.ts';
import type { Guarantees } from '../contract/index.ts';
import type { Finding } from '../judge/index.ts';
import type { CheckResult, LogEvidence } from '../run/logs/check.ts';
import { countsLines, findingHeadline, guaranteesText } from './finding.ts';
import { type Colors, columnWidths, formatRow, pluralize } from './format.ts';
import { section } from './sections.ts';
import { questionLines, verdictText } from './verdict.ts';

/** Lists each violation with the lines of the history files that prove it. There is no final newline. */
export function checkText(checked: CheckResult, files: readonly string[], colors: Colors): string {
  const { nodes, messages, deliveries, findings, guarantees, counts, skippedChecks } = checked;
  const name = files.length === 1 ? defined(files[0], 'the only file') : pluralize(files.length, 'file');
  const figures = [
    pluralize(nodes, 'node'),
    pluralize(messages, 'message'),
    pluralize(deliveries, 'delivery', 'deliveries'),
  ];
  const hasGaps = checked.verdict === 'passed' && skippedChecks.length > 0;
  const gaps = hasGaps ? `  ${colors.warn(`${pluralize(skippedChecks.length, 'check')} skipped`)}` : '';
  return [
    `${verdictText(checked, colors)}  ${colors.strong(name)}  ${colors.faint(figures.join(', '))}${gaps}`,
    ...questionLines(checked, colors),
    ...findings
      .filter(({ causedBy }) => causedBy === undefined)
      .flatMap((violation) => violationLines(violation, guarantees, colors)),
    '',
    ...countsLines(counts).map((line) => `  ${line}`),
    '',
    ...section('checked', [guaranteesText(guarantees)], colors.strong),
    ...section('unchecked', skippedChecks, colors.warn),
  ].join('\n');
}

function violationLines(violation: Finding & LogEvidence, guarantees: Guarantees, colors: Colors): string[] {
  const { nodeNames, remedy, at, lines } = violation;
  const locations = lines.map(({ file, line }) => [`${file}:${line}`]);
  const widths = columnWidths(locations);
  const evidence = lines.map(({ file, line, description: event }) => {
    const location = colors.faint(formatRow([`${file}:${line}`], widths, [{ align: 'right' }]));
    const isDecisive = at !== null && file === at.file && line === at.line;
    return isDecisive ? `  ${colors.bad('✗')} ${location}  ${event}` : `    ${location}  ${event}`;
  });
  return [
    '',
    ...findingHeadline({ ...violation, missedBy: nameOfReceiver(guarantees, nodeNames[0]) }, colors),
    ...(remedy === null ? [] : [`  ${colors.faint(remedy)}`]),
    ...(evidence.length === 0 ? [] : ['', ...evidence]),
  ];
}
