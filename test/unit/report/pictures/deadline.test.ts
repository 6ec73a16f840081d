import { expect, it } from 'vitest';
import { reportPages } from '../../../../src/cli/pictures.ts';
import type { Terminal } from '../../../../src/cli/terminal.ts';
import { blockOf } from '../../../../src/report/block.ts';
import { searchSummary } from '../../../../src/report/search-summary.ts';
import { failureReportOf, run } from '../../../../src/run/index.ts';
import { Deadline } from '../../../../src/search/load/deadline.ts';
import { reportOf } from '../../../support/exploration-results.ts';
import { forgetfulServer, inlineScenario } from '../../../support/inline-scenario.ts';
import { statedOptions } from '../../../support/run-options.ts';

it.each([
  ['each finding within its time', undefined, 2],
  ['only the worst finding after its time', 0, 1],
])('a report draws %s', (_, leftMs, count) => {
  const options = statedOptions(inlineScenario(forgetfulServer));
  const result = run(options);
  const [finding] = result.findings;
  const block = blockOf(failureReportOf(result, finding!));
  const found = { options, finding, block, timeline: [], folder: '.', command: 'tutti run' };
  const terminal = { progress(_text: string) {} } as Terminal;
  const request = {
    folder: '.',
    overview: { tiles: [], chart: undefined },
    terminal,
    deadline: new Deadline().within(leftMs),
  };
  const versions = [...reportPages([found, { ...found }], searchSummary(reportOf([]), { out: '.' }), request)];
  expect(versions.at(-1)?.match(/data-diagram=/g)).toHaveLength(count);
  expect(versions.at(-1)?.match(/<section class="run"/g)).toHaveLength(2);
});
