import { nameOfRun, type RunReport, type RunResult } from '../../run/index.ts';
import type { Counterexample } from '../../search/failures/failure.ts';
import type { JudgedEntry } from '../../search/verdicts.ts';
import { commandLine } from '../command.ts';
import { comparisonText, entryTitle, extentText, type NumberedEntries } from '../entries.ts';
import { explanationLines, findingTitle } from '../finding.ts';
import { alsoViolatedLines, findingRecordOf, titleOf, usualFixLines } from '../finding-record.ts';
import { runTitle } from '../run-text.ts';
import { counterexampleSection, detailLines, neededLines, timelineLines } from '../violation.ts';
import { type Markup, markup } from './markup.ts';
import { verdictOf } from './overview.ts';
import { stateTableOf } from './state-table.ts';
import { colors, terminalText } from './terminal-text.ts';

export interface PageRun {
  readonly result: RunReport & Pick<RunResult, 'scenario' | 'protocol' | 'mutant' | 'seed' | 'planned'>;
  /** The command line that repeats the run. */
  readonly command: string;
  /** The path of the run's failure file. */
  readonly file?: string | undefined;
  /** The finding's place in the report of a search. Undefined for a waived finding. */
  readonly numbered?: NumberedEntries | undefined;
  readonly counterexample?: Counterexample | undefined;
  /** The diagram, from `pictureOf`. If it is missing, the page shows the command that draws it. */
  readonly picture?: Markup | undefined;
  /** The screenshots, from `screensSvg`. Only a run with browser clients has them. */
  readonly screens?: Markup | undefined;
  /**
   * A warning to show if the run could not be executed again for its diagram, or if it ended differently the second
   * time.
   */
  readonly warning?: string | undefined;
}

export function cardOf(run: PageRun, link: string): Markup {
  return markup`<article class="card">
<h3><a href="${link}">${headlineOf(run)}</a></h3>
${summaryOf(run)}${run.screens}${factsOf(run)}
</article>\n`;
}

/** Renders the detail page of a finding. `above` is the navigation above the headline. */
export function findingPageOf(run: PageRun, above: Markup, below?: Markup): Markup {
  const { result, picture, command, counterexample, screens } = run;
  const details = detailLines(result, colors);
  const shrunk = counterexampleSection({ ...(counterexample && { counterexample }) }, colors);
  return markup`<header>${above}<h2>${headlineOf(run)}</h2>${summaryOf(run)}</header>
${screens}${result.stateTable && stateTableOf(result.stateTable)}
<div class="static">${terminalText(timelineLines(result, colors))}</div>
${picture ?? markup`<p class="faint">For the diagram and the logs: <code class="command">${command} --html run.html</code></p>`}
${factsOf(run)}${terminalText([...details, ...shrunk])}${below}`;
}

function headlineOf({ result, numbered }: PageRun): Markup {
  const { finding, verdict, guarantees } = result;
  if (numbered) return markup`<span class="bad">${numbered.label}</span> ${entryTitle(numbered.entries[0])}`;
  if (finding === undefined) return verdictOf(result);
  if (finding.waiver === null) return markup`${titleOf(finding, guarantees)}`;
  return markup`${verdictOf({ verdict })}, with a known or expected finding: ${titleOf(finding, guarantees)}`;
}

function summaryOf({ result, warning }: PageRun): Markup {
  const { finding } = result;
  const record = finding && findingRecordOf({ ...result, finding });
  const below = record
    ? [...explanationLines(record.finding), ...alsoViolatedLines(record), ...usualFixLines(record)]
    : [];
  return markup`${warning && markup`<p class="warn">${warning}</p>`}
${finding && markup`<p class="summary"><b class="bad">✗ ${findingTitle(finding)}</b> ${finding.description}${below.map((line) => markup`<br>${line}`)}</p>`}`;
}

function factsOf({ result, numbered, counterexample, command, file }: PageRun): Markup {
  const [entry, ...others] = numbered?.entries ?? [];
  const comparison = entry && comparisonText(entry);
  const { finding } = result;
  const isPlanned = result.planned.length > 0;
  const title = runTitle({ ...result, seed: isPlanned ? undefined : result.seed });
  const needs = finding && counterexample && neededLines(finding, counterexample).join(' ');
  const accept =
    finding && file && entry?.status !== 'worse' && `${commandLine({ command: 'accept', file })} --reason TEXT`;
  return markup`<dl>
<dt>run<dd>${title}${isPlanned && `, ${nameOfRun(result)}`}
${entry && markup`<dt>occurred<dd>${occurrencesOf(entry)}`}
${comparison && markup`<dt>base<dd>${comparison}`}
${others.map(({ name, file }) => markup`<dt>also<dd>${name} ${file !== null && markup`<code>${file}</code>`}`)}
${needs && markup`<dt>shrunk<dd>${needs}`}
<dt>replay<dd><code class="command">${command}</code>
${accept && markup`<dt>accept<dd><code class="command">${accept}</code>`}
</dl>`;
}

function occurrencesOf(entry: JudgedEntry): Markup {
  const names = [...entry.tests.map(({ name }) => name), ...entry.seeds.map((seed) => `seed ${seed}`)];
  if (names.length <= 1) return markup`${extentText(entry)}`;
  return markup`<details><summary>${extentText(entry)}</summary>${names.map((name) => markup`<code>${name}</code> `)}</details>`;
}
