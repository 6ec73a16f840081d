/** The options that draw or export one run, and the HTML report of many. */

import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Failure } from '../failures/failure.ts';
import { replayOptionsOf } from '../failures/replay.ts';
import { requireWritable, writeAtomically } from '../files/write.ts';
import type { PreparedScenario } from '../harness/prepare.ts';
import type { DiagramData } from '../report/pictures/diagram-data.ts';
import type { Markup } from '../report/pictures/markup.ts';
import type { Overview } from '../report/pictures/overview.ts';
import { type PageRun, pictureOf, reportPageOf, runPageOf } from '../report/pictures/page.ts';
import { perfettoChunks } from '../report/pictures/perfetto.ts';
import { type DiagramLimits, recordDiagram } from '../report/pictures/record.ts';
import { svgOf } from '../report/pictures/svg.ts';
import { type RunOptions, type RunResult, SetupError, signatureOf } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { writeHistory } from './history.ts';
import type { OptionValues } from './options.ts';
import { projectNameOf } from './project-name.ts';
import { drawScreens } from './screens.ts';
import type { Terminal } from './terminal.ts';

export const pictureOptions = {
  html: { value: 'file', help: 'draw the run in a web page that needs no server' },
  svg: { value: 'file', help: 'draw its main events in a small picture' },
  perfetto: { value: 'file', help: 'export the run for ui.perfetto.dev' },
  history: { value: 'file', help: 'export its messages and faults as a log for tutti check' },
} as const;

type PictureRequest = OptionValues<typeof pictureOptions>;
type Format = keyof typeof pictureOptions;

/** The most trace entries (two or three per event) and nodes to draw. A page of this size has about 1 MB. */
const pageLimits: DiagramLimits = { entries: 50_000, nodes: 40 };

const formats: Readonly<
  Record<Exclude<Format, 'history'>, readonly [DiagramLimits, (run: PicturedRun) => Iterable<string>]>
> = {
  html: [pageLimits, (run) => [pageOfRun(run)]],
  svg: [pageLimits, ({ timeline }) => [svgOf(timeline).text]],
  perfetto: [{ entries: 500_000, nodes: 1_000 }, ({ timeline }) => perfettoChunks(timeline)],
};

interface PicturedRun extends PageRun, Pick<RunToDraw, 'folder'> {
  readonly result: RunResult;
  readonly timeline: DiagramData;
  /** Executes the run again, if it has pages. */
  drawScreens(): Markup | undefined;
}

export interface RunToDraw extends Pick<PageRun, 'counterexample' | 'command'> {
  /** The folder of its scenario. It gives the page its name. */
  readonly folder: string;
  readonly options: RunOptions;
  /** The names of the nodes of its violation. */
  readonly involvedNodes: readonly string[];
  /** Undefined if the run passes. The run is executed again for the picture, and has to end in the same way. */
  readonly signature: string | undefined;
}

/** A failure of a report, with the result that the search has found. */
export interface ReportedRun extends RunToDraw, Pick<PageRun, 'result' | 'file'> {
  /** The scenario expects this result, so a report shows it after the unexpected ones. */
  readonly isExpected?: boolean;
}

/** The requested formats with their files. */
export function pictureFiles(request: PictureRequest): (readonly [Format, string])[] {
  return (Object.keys(pictureOptions) as Format[]).flatMap((format) => {
    const file = request[format];
    return file === undefined ? [] : [[format, file] as const];
  });
}

/**
 * `outputs` are pairs of an option and its file.
 *
 * @throws InputError if one would overwrite an input or another output; FileError if a picture cannot be written.
 */
export function requireDistinctFiles(
  outputs: readonly (readonly [string, string])[],
  inputs: readonly (string | undefined)[],
): void {
  const uses = new Map(
    inputs.flatMap((input) => (input === undefined ? [] : [[realPathOf(input), 'an input of this run']])),
  );
  for (const [option, file] of outputs) {
    const use = uses.get(realPathOf(file));
    if (use !== undefined)
      throw InputError.of(`--${option}`, `${file} is ${use}, and would be overwritten`, 'give another file');
    if (option in formats) requireWritable(file);
    uses.set(realPathOf(file), `the file of --${option}`);
  }
}

function realPathOf(path: string): string {
  return existsSync(path) ? realpathSync(path) : resolve(path);
}

/** @throws FileError */
export function writePictures(run: RunToDraw, request: PictureRequest, terminal: Terminal): void {
  const recorded = new Map<DiagramLimits, PicturedRun>();
  for (const [format, file] of pictureFiles(request)) {
    if (format === 'history') {
      writeHistory(run.options, file, terminal);
      continue;
    }
    const [limits, chunksOf] = formats[format];
    terminal.progress(`${file}  drawing`);
    const pictured = recorded.get(limits) ?? record(run, limits);
    recorded.set(limits, pictured);
    writeAtomically(file, chunksOf(pictured));
    terminal.log([`wrote ${file}`, ...pictured.timeline.omitted].join('\n  '));
  }
}

function record({ options, involvedNodes, signature, ...rest }: RunToDraw, limits: DiagramLimits): PicturedRun {
  const { timeline, result, hasPages } = recordDiagram(options, limits, involvedNodes, signature);
  const moment = result.violations.length === 0 ? { event: result.events } : undefined;
  const screens = () => (hasPages ? drawScreens(options, result, moment) : undefined);
  if (signatureOf(result) === signature) return { ...rest, timeline, result, drawScreens: screens };
  const warning = `This is not the original run, whose result was ${signature ?? 'held'}: the code has changed, or is not deterministic.`;
  return {
    ...rest,
    counterexample: undefined,
    result,
    warning,
    drawScreens: screens,
    timeline: { ...timeline, omitted: [warning, ...timeline.omitted] },
  };
}

function pageOfRun(run: PicturedRun): string {
  return runPageOf(projectNameOf(run.folder), { ...run, picture: pictureOf(run.timeline), screens: run.drawScreens() });
}

export function runPage(run: RunToDraw): string {
  return pageOfRun(record(run, pageLimits));
}

/** Each picture costs a run or two, and up to 1 MB. */
const maxPictures = 20;

/**
 * The report with all its failures, and then again after each picture. A picture executes its run again, so a signal
 * may end the process at any time. `folder` is that of the scenarios.
 */
export function* reportPages(
  all: readonly ReportedRun[],
  overview: Overview,
  folder: string,
  terminal: Terminal,
): Generator<string> {
  const project = projectNameOf(folder);
  const runs = [...all.filter(({ isExpected }) => !isExpected), ...all.filter(({ isExpected }) => isExpected)];
  const toDraw = runs.slice(0, maxPictures);
  const limits = { ...pageLimits, entries: Math.min(pageLimits.entries, Math.floor(200_000 / toDraw.length)) };
  const sections: PageRun[] = [...runs];
  yield reportPageOf(project, sections, overview);
  for (const [nth, run] of toDraw.entries()) {
    terminal.progress(`drawing failure ${nth + 1} of ${toDraw.length}; Ctrl-C leaves out the remaining pictures`);
    sections[nth] = withPicture(run, limits);
    yield reportPageOf(project, sections, overview);
  }
}

function withPicture(run: ReportedRun, limits: DiagramLimits): PageRun {
  const { scenario, seed, planned } = run.result;
  try {
    const { timeline, result, ...rest } = record(run, limits);
    return {
      ...rest,
      result: { ...result, scenario, seed, planned },
      picture: pictureOf(timeline),
      screens: rest.drawScreens(),
    };
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    return { ...run, warning: `Not drawn: ${error.message}` };
  }
}

export function failureToDraw(failure: Failure, prepared: PreparedScenario, command: string): RunToDraw {
  const { violation, counterexample, expect } = failure;
  // A saved failure expects `held` once its bug is fixed.
  const signature = expect === 'held' ? undefined : violation.signature;
  return {
    options: replayOptionsOf(failure, prepared),
    folder: prepared.folder ?? '.',
    command,
    signature,
    involvedNodes: violation.nodes,
    counterexample: signature === undefined ? undefined : counterexample,
  };
}

/** The files that the user has written for a run, as far as the scenario names them. */
export function inputFilesOf({ file, folder = '.', scenario, protocolSpecifier }: PreparedScenario) {
  const paths = [
    ...[scenario.compose].flat(),
    ...(scenario.programs ?? []).flatMap(({ run, upgrade }) => [run, upgrade?.run]),
  ];
  return [file, protocolSpecifier, ...paths.map((path) => path && resolve(folder, path))];
}
