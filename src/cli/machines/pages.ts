/** `replay --screens` and `replay --playwright`: screenshots and Playwright traces of the browser clients. */

import { InputError } from '../../api/inputs.ts';
import { escapeLineBreaks } from '../../base/escape.ts';
import { markOutputFile } from '../../base/files/output-marker.ts';
import { packageManagerIn } from '../../base/files/package-manager.ts';
import { requireWritable, writeAtomically } from '../../base/files/write.ts';
import { type FindingKey, isSameKey } from '../../contract/finding-key.ts';
import { explainFinding } from '../../explain/index.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { findingToShow, type RunResult, traceOf, withRecordedExit } from '../../run/index.ts';
import { tracePages } from '../../run/screens.ts';
import type { StopPoint } from '../../run/stop-point.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { optionsOfVisit } from '../exec-words.ts';
import { openRun, type RunChoice } from '../open-run.ts';
import { allowOnly, type OptionValues } from '../options.ts';
import { OutputFolder } from '../output-folder.ts';
import { inputFilesOf, requireDistinctFiles } from '../pictures.ts';
import { drawScreens } from '../screens.ts';
import type { Terminal } from '../terminal.ts';
import { planStopPoint } from './visit.ts';

export const pageOptions = {
  screens: {
    value: 'file',
    help: 'save screenshots of all browser clients in an SVG file, taken at the finding or at --until',
  },
  playwright: {
    value: 'folder',
    help: "write a trace of each browser client for Playwright's viewer, from the start or from --until",
  },
} as const;

type PageRequest = OptionValues<typeof pageOptions> & RunChoice;

const noPageRemedy = 'a page is a client that calls definePage of tutti/browser';

/** @throws InputError, FileError */
export function writeScreens(
  given: string,
  request: PageRequest,
  until: StopPoint | undefined,
  terminal: Terminal,
): ExitCode {
  allowOnly(request, 'screens', optionsOfVisit);
  const { screens: file = '' } = request;
  const opened = openRun(given, request);
  const { prepared, options } = opened;
  requireDistinctFiles([['screens', file]], [given, ...inputFilesOf(prepared)]);
  requireWritable(file);
  markOutputFile(file, prepared.code.projects ?? []);
  terminal.progress(`${given}  replaying`);
  const { result, details, stopPoint, violation } = planStopPoint(opened, until, terminal);
  const timeline = violation === undefined ? [] : explainFinding(traceOf(details), result, violation).timeline;
  terminal.progress(`${given}  taking the screens`);
  const isOfFinding = until === undefined && violation !== undefined;
  const picture = drawScreens(options, { finding: violation, timeline }, isOfFinding ? undefined : stopPoint);
  if (picture === undefined)
    throw InputError.of('--screens', 'no browser page is open at that point of the run', noPageRemedy);
  writeAtomically(file, [picture.text]);
  terminal.print(`wrote ${file}`);
  return ExitCode.ok;
}

/** @throws InputError */
export function writeTraces(
  given: string,
  request: PageRequest,
  from: StopPoint | undefined,
  terminal: Terminal,
): ExitCode {
  allowOnly(request, 'playwright', optionsOfVisit);
  const { prepared, options, failure, withErrors } = openRun(given, request);
  const fail = (problem: ScenarioError) => {
    throw new InputError([{ ...problem, remedy: 'give another folder' }]);
  };
  const output = new OutputFolder(request.playwright ?? '', fail, prepared.code.projects);
  terminal.progress(`${given}  tracing`);
  const traced = withErrors(() => tracePages(options, from));
  const { result, zips, gaps } = withRecordedExit(traced, failure?.finding);
  for (const gap of gaps) terminal.log(gap);
  if (zips.size === 0) {
    const remedy = from === undefined ? noPageRemedy : `${noPageRemedy}; the run has ${result.events} events`;
    throw InputError.of('--playwright', 'no page has recorded a trace', remedy);
  }
  for (const [page, ofBrowsers] of [...zips].sort(([one], [other]) => (one < other ? -1 : 1))) {
    for (const [index, zip] of ofBrowsers.entries()) {
      const name = index === 0 ? `${page}.zip` : `${page}-${index + 1}.zip`;
      output.writeBytes(name, zip);
      terminal.print(`wrote ${output.pathOf(name)}`);
    }
  }
  terminal.print(outcomeText(result, failure?.finding.key));
  terminal.print(`to open a trace: ${packageManagerIn('.').exec} playwright-core show-trace FILE`);
  return ExitCode.ok;
}

function outcomeText(result: RunResult, key: FindingKey | undefined): string {
  const shown = findingToShow(result, key && { key });
  const found = shown === undefined ? 'no finding' : `this finding: ${escapeLineBreaks(shown.description)}`;
  if (key === undefined) return `the traced run has ${found}`;
  if (isSameKey(shown?.key, key)) return `the traced run still has ${found}`;
  return `tracing changed the timing of the run; use --until to start tracing later. The traced run has ${shown ? 'only ' : ''}${found}`;
}
