/** Formats results as text, JSON and reports for CI. Returns strings, and does no I/O. */

export { annotations, jobSummary, junitText } from './ci.ts';
export { commandLine, pathInFolder, repeatCall } from './command.ts';
export { type Colors, colorsAt, formatCount, pluralize } from './format.ts';
export { reportJson } from './json.ts';
export { type ErrorJson, type ReportJson, reportSchema } from './json-schema.ts';
export { ComparisonProgress, ExplorationProgress, RunProgress } from './progress.ts';
export { searchSummary } from './search-summary.ts';
export { traceEndLine, traceHeaderLine, traceLine } from './trace.ts';
export { columnWidths, formatRow } from './width.ts';
