/** The report that `--json` prints, checked against its schema. */
import { itemAt } from '../../src/base/lists.ts';
import { type ReportJson, reportSchema } from '../../src/report/json-schema.ts';
import { tuttiIn } from './scenario-folder.ts';

export function parseReport(json: string): ReportJson {
  return reportSchema.parse(JSON.parse(json));
}

/** Runs a command with `--json`. */
export async function reportOf(folder: string, ...words: readonly string[]): Promise<ReportJson> {
  return parseReport((await tuttiIn(folder, [...words, '--json'])).out);
}

/** The report's last scenario. Regression tests come before it. */
export function scenarioOf({ scenarios }: ReportJson): ReportJson['scenarios'][number] {
  return itemAt(scenarios, scenarios.length - 1);
}
