/** Saves and prints the failures of `tutti run` and `tutti explore` as they are found. */
import { colorsAt, foundText } from '../report/index.ts';
import type { RecordedFailure, Suite } from '../search/results.ts';
import type { SeedListener } from '../search/seed-loop.ts';
import { recordedFileName } from '../search/summary.ts';
import { type OutputFolder, saveFailure } from './output-folder.ts';
import type { Terminal } from './terminal.ts';

/** With `json`, stdout is reserved for the report, and failures go to stderr. */
export function watchFailures(output: OutputFolder, terminal: Terminal, json = false): SeedListener {
  const save = (recorded: RecordedFailure, suite: Suite) =>
    saveFailure(output, recordedFileName(recorded, suite), recorded.failure);
  const options = { colors: json ? colorsAt(0) : terminal.colors, out: output.path, unwritten: output.failedFiles };
  return {
    onFailure: save,
    onNotice: (text, { name }) => terminal.log(`${name}: ${text}`),
    onShow(block, suite) {
      const saved = block.map((recorded) => ({ recorded, suite, name: save(recorded, suite) }));
      terminal[json ? 'log' : 'print'](foundText(saved, options));
    },
  };
}
