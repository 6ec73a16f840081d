import { expect, it } from 'vitest';
import { reportPages } from '../../../../src/cli/pictures.ts';
import type { Terminal } from '../../../../src/cli/terminal.ts';
import { blockOf } from '../../../../src/report/block.ts';
import { searchSummary } from '../../../../src/report/search-summary.ts';
import { fact } from '../../../../src/report/summary.ts';
import { failureReportOf } from '../../../../src/run/index.ts';
import { Deadline } from '../../../../src/search/load/deadline.ts';
import { reportOf } from '../../../support/exploration-results.ts';
import { forgetfulServer, inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { statedOptions } from '../../../support/run-options.ts';

/** The last version of a report with two findings, whose blocks have no evidence. */
function pageWithin(deadline: Deadline): string {
  const options = statedOptions(inlineScenario(forgetfulServer));
  const result = run(options);
  const [finding] = result.findings;
  const block = blockOf(failureReportOf(result, finding!), fact('Replay', ['the command']));
  const found = { options, finding, block, timeline: [], folder: '.', command: 'tutti run' };
  const terminal = { progress(_text: string) {} } as Terminal;
  const request = {
    folder: '.',
    overview: { tiles: [], chart: undefined },
    terminal,
    deadline,
  };
  const versions = [...reportPages([found, { ...found }], searchSummary(reportOf([]), { out: '.' }), request)];
  return versions.at(-1)!;
}

/** It passes as soon as a run asks. */
class PassesDuringRun extends Deadline {
  override abortIfPassed(): void {
    this.endNow();
    super.abortIfPassed();
  }
}

it('a report draws each finding within its time, and then does not say that its events are lacking', () => {
  const page = pageWithin(new Deadline());
  expect(page.match(/data-diagram=/g)).toHaveLength(2);
  expect(page.match(/the command/g)).toHaveLength(2);
  expect(page).not.toContain('all events, because');
});

it.each([
  ['before the first picture', new Deadline().within(0)],
  ['during the run of the first picture', new PassesDuringRun()],
])('a report whose time ends %s has the blocks, and says why it has no diagrams', (_, deadline) => {
  const page = pageWithin(deadline);
  expect(page).not.toContain('data-diagram=');
  expect(page.match(/<section class="run"/g)).toHaveLength(2);
  expect(page.match(/Not drawn: --for/g)).toHaveLength(2);
});
