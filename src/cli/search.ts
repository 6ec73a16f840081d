/** The search of `tutti run` and `tutti explore`, with its failure files and its announcements. */

import { isOpen, locationOf, weakerClaimLines } from '../report/entries.ts';
import { type Colors, colorsAt } from '../report/index.ts';
import { announcementText, prefaceLines } from '../report/text.ts';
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
  readonly #colors: Colors;
  /** The weaker claims and the entries that have been printed. */
  readonly #announced = new Set<string>();
  readonly hasAnnounced = () => this.#announced.size > 0;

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
    this.#colors = json ? colorsAt(0) : terminal.colors;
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
        this.#saveEntry(entry);
        if (isOpen(entry)) this.#announceEntry(entry);
        options.listener.onEntry?.(entry);
      },
    };
    return this.save(await explore(plan, { ...options, listener, hashesCode: this.reporters.has('json') }));
  }

  announceWeakerClaims(scenarios: readonly ScenarioReport[]): void {
    for (const line of weakerClaimLines(scenarios)) this.#announce(line, prefaceLines([line], this.#colors).join('\n'));
  }

  /** Writes the files of the final entries, and removes those of entries that were superseded or turned out to be old. */
  save(searched: Report): JudgedReport {
    const errors = searched.errors.map((error) => withSavedScreenshot(error, this.output));
    const report = judgeReport({ ...searched, errors });
    const entries = report.scenarios.flatMap((scenario) => scenario.entries);
    for (const entry of entries) this.#saveEntry(entry);
    this.output.removeFailuresExcept(new Set(entries.flatMap(({ file }) => file ?? [])));
    return report;
  }

  #saveEntry({ file, failure }: JudgedEntry): void {
    if (file !== null) this.output.saveFailure(file, failure);
  }

  #announceEntry(entry: JudgedEntry): void {
    const { suite, name, status } = entry;
    const location = locationOf(entry, { out: this.output.path, unwritten: this.output.failedFiles });
    const verdict = status === 'undecided' ? 'inconclusive' : 'failed';
    this.#announce(`${suite.fileStem} ${name}`, announcementText(verdict, name, location, this.#colors));
  }

  /** With `--json`, stdout is reserved for the report. */
  #announce(id: string, text: string): void {
    if (this.#announced.has(id)) return;
    this.#announced.add(id);
    this.terminal[this.json ? 'log' : 'print'](text);
  }
}

export function projectsOf({ regressions, scenarios }: ExplorePlan): readonly string[] {
  return [...regressions, ...scenarios].flatMap(({ prepared }) => prepared.system.projects ?? []);
}
