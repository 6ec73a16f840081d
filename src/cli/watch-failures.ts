/** Saves and prints the failures of `tutti run` and `tutti explore` as they are found. */

import { itemAt } from '../base/lists.ts';
import { idOfKey } from '../contract/finding-key.ts';
import type { EntryDraft } from '../report/entries.ts';
import { colorsAt, foundText } from '../report/index.ts';
import { recordedFileName } from '../search/failure-entries.ts';
import type { RecordedFailure, Suite } from '../search/results.ts';
import type { SeedListener } from '../search/seed-loop.ts';
import { type OutputFolder, saveFailure } from './output-folder.ts';
import type { Terminal } from './terminal.ts';

interface FailureWatcher extends SeedListener {
  wasPrinted(entry: EntryDraft): boolean;
}

/** With `json`, stdout is reserved for the report, and failures go to stderr. */
export function watchFailures(output: OutputFolder, terminal: Terminal, json = false): FailureWatcher {
  const save = (recorded: RecordedFailure, suite: Suite) =>
    saveFailure(output, recordedFileName(recorded, suite), recorded.failure);
  const options = { colors: json ? colorsAt(0) : terminal.colors, out: output.path, unwritten: output.failedFiles };
  const printed = new Set<string>();
  return {
    wasPrinted: (entry) => printed.has(idOf(entry)),
    onFailure: save,
    onNotice: (text, { name }) => terminal.log(`${name}: ${text}`),
    onShow(group, suite) {
      const files = group.map((recorded) => ({ recorded, name: save(recorded, suite) }));
      const entry = { suite, file: itemAt(files, 0), furtherFiles: files.slice(1) };
      printed.add(idOf(entry));
      terminal[json ? 'log' : 'print'](foundText(entry, options));
    },
  };
}

/** Stays the same if shrinking or an earlier job replaces the failure. */
function idOf({ suite, file }: EntryDraft): string {
  const { key, difference } = file.recorded.purpose;
  return JSON.stringify([suite.file, suite.inputHash, idOfKey(key), difference]);
}
