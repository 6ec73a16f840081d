/** The search of `tutti run` and `tutti explore`, with its failure files and its announcements. */

import { weakerClaimLines } from '../report/entries.ts';
import { Announcements, colorsAt } from '../report/index.ts';
import { formatError } from '../scenario/index.ts';
import { type ExplorationOptions, type ExplorePlan, explore } from '../search/explore.ts';
import type { Report, ScenarioReport } from '../search/report.ts';
import { type JudgedEntry, type JudgedReport, judgeReport } from '../search/verdicts.ts';
import { defaultFolder } from './options.ts';
import { OutputFolder } from './output-folder.ts';
import { type Environment, type Reporter, type ReportRequest, reportersOf } from './reporters.ts';
import { withSavedScreenshot } from './screens.ts';
import type { Terminal } from './terminal.ts';

interface OutputOptions {
  readonly out?: string;
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly reporter?: readonly string[];
}

export class SearchOutput implements ReportRequest {
  readonly terminal: Terminal;
  readonly environment: Environment;
  readonly output: OutputFolder;
  readonly reporters: ReadonlySet<Reporter>;
  readonly json: boolean;
  readonly isVerbose: boolean;
  readonly #announcements: Announcements;

  /**
   * `projects` are the folders of the simulated programs.
   *
   * @throws InputError for an unknown reporter, or if `--out` is not writable, which must not show only after hours.
   */
  constructor(options: OutputOptions, terminal: Terminal, environment: Environment, projects: readonly string[] = []) {
    const { out = defaultFolder, json = false, verbose = false, reporter = [] } = options;
    this.terminal = terminal;
    this.environment = environment;
    this.output = new OutputFolder(out, (problem) => terminal.log(formatError(problem)), projects);
    this.reporters = reportersOf(reporter, environment);
    this.json = json;
    this.isVerbose = verbose;
    const colors = json ? colorsAt(0) : terminal.colors;
    this.#announcements = new Announcements({ colors, out, unwritten: this.output.failedFiles });
    if (options.out !== undefined) this.output.requireWritable();
  }

  /** Saves and announces each entry when its run ends. */
  async search(plan: ExplorePlan, options: ExplorationOptions): Promise<JudgedReport> {
    const listener: ExplorationOptions['listener'] = {
      ...options.listener,
      onNotice: (text, { name }) => this.terminal.log(`${name}: ${text}`),
      onBaseSearched: (scenarios) => {
        this.announceWeakerClaims(scenarios);
        options.listener.onBaseSearched?.(scenarios);
      },
      onEntry: (entry) => {
        this.#saveAndAnnounce(entry);
        options.listener.onEntry?.(entry);
      },
    };
    return this.save(await explore(plan, { ...options, listener, hashesCode: this.reporters.has('json') }));
  }

  announceWeakerClaims(scenarios: readonly ScenarioReport[]): void {
    for (const line of weakerClaimLines(scenarios)) this.#print(this.json ? line : this.terminal.colors.warn(line));
  }

  /** Writes the files of the final entries, and removes those of entries that were superseded or turned out to be old. */
  save(searched: Report): JudgedReport {
    const errors = searched.errors.map((error) => withSavedScreenshot(error, this.output));
    const report = judgeReport({ ...searched, errors });
    const entries = report.scenarios.flatMap((scenario) => scenario.entries);
    for (const entry of entries) this.#saveAndAnnounce(entry);
    this.output.removeFailuresExcept(new Set(entries.flatMap(({ file }) => file ?? [])));
    return report;
  }

  #saveAndAnnounce(entry: JudgedEntry): void {
    if (entry.file !== null) this.output.saveFailure(entry.file, entry.failure);
    for (const text of this.#announcements.textsOf([entry])) this.#print(text);
  }

  /** With `--json`, stdout is reserved for the report. */
  #print(text: string): void {
    this.terminal[this.json ? 'log' : 'print'](text);
  }
}

export function projectsOf({ regressions, scenarios }: ExplorePlan): readonly string[] {
  return [...regressions, ...scenarios].flatMap(({ prepared }) => prepared.system.projects ?? []);
}
