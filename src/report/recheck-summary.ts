/** The summary of `tutti replay` for several files: one line for each open failure. */

import { groupBy, itemAt } from '../base/lists.ts';
import { nameOfEntry, type Verdict } from '../judge/index.ts';
import type { RecheckChoices, ReplayedFailure } from '../search/failures/recheck.ts';
import type { RecheckedFile } from '../search/recheck-files.ts';
import { changeFacts } from './change-facts.ts';
import { commandLine } from './command.ts';
import { pluralize } from './format.ts';
import { tally } from './replay-summary.ts';
import { type Fact, fact, type Summary } from './summary.ts';

interface OpenFailure {
  readonly file: string;
  readonly result: 'passed' | 'failed' | 'failed with another finding' | 'inconclusive' | 'not replayed';
  /** Says which finding occurs. Default: `result`. */
  readonly text?: string;
  /** Why the file has no result, or why its result is in doubt. */
  readonly reason?: string | undefined;
  /** A run that `tutti play` has saved. It has no finding that `keep` could test. */
  readonly isSavedRun?: boolean;
}

export function recheckSummary(files: readonly RecheckedFile[], verdict: Verdict, choices: RecheckChoices): Summary {
  const open = files.flatMap((each) => openFailureOf(each) ?? []);
  const closed = files.map(({ state }) => state).filter((state) => ['kept', 'accepted', 'skipped'].includes(state));
  const isOneFolder = new Set(open.map(({ file }) => folderOf(file))).size === 1;
  const nameOf = (file: string) => (isOneFolder ? file.slice(folderOf(file).length) : file);
  const reasons = open.flatMap(({ file, reason }) => (reason === undefined ? [] : `${nameOf(file)}: ${reason}`));
  const results = `${pluralize(open.length, 'file')} (${tally(open.map(({ result }) => result))})`;
  const outcome = [open.length === 0 ? 'no open failures' : results, tally(closed)].filter(Boolean).join(', ');
  return {
    findings: [],
    counts: open.map(({ file, result, text = result }) => ({ name: nameOf(file), text })),
    facts: [
      ...changesOf(files),
      ...fact('Why', reasons, 'warning'),
      ...fact('Skipped', skippedLines(files), 'warning'),
    ],
    next: nextCommand(open, choices),
    verdict: { verdict, subject: 'replay', outcome },
  };
}

function skippedLines(files: readonly RecheckedFile[]): readonly string[] {
  const skipped = files.filter((each) => each.state === 'skipped');
  return groupBy(skipped, ({ why }) => why).map(
    (group) => `${group.map(({ file }) => file).join(', ')}: ${group[0].why}`,
  );
}

function folderOf(file: string): string {
  return file.slice(0, file.lastIndexOf('/') + 1);
}

/** Files of one search have the same changes, so each line appears once. */
function changesOf(files: readonly RecheckedFile[]): readonly Fact[] {
  const all = files.flatMap((each) => (each.state === 'replayed' ? changeFacts(each.changes, each.recorded) : []));
  return groupBy(all, ({ label }) => label).map((facts) => ({
    ...itemAt(facts, 0),
    lines: [...new Set(facts.flatMap(({ lines }) => lines))],
  }));
}

function resultOfReplay(replayed: ReplayedFailure): Omit<OpenFailure, 'file'> {
  const { verdict, questions, findings, answer, recorded, reports } = replayed;
  const names = reports.map(({ finding }) => nameOfEntry(finding));
  if (answer === 'occurs') {
    const text = recorded.finding
      ? `its finding occurs: ${nameOfEntry(recorded.finding)}`
      : `this saved run fails: ${names.join('; ')}`;
    return { result: 'failed', text };
  }
  if (verdict === 'inconclusive') return { result: verdict, reason: itemAt(questions, 0).reason };
  if (verdict === 'passed')
    return { result: verdict, text: findings.length === 0 ? 'no finding occurs' : 'only accepted findings occur' };
  return {
    result: 'failed with another finding',
    text: `${names.length > 1 ? 'other findings occur' : 'another finding occurs'}: ${names.join('; ')}`,
    reason: questions.find(({ kind }) => kind === 'diverged')?.reason,
  };
}

function openFailureOf(rechecked: RecheckedFile): OpenFailure | undefined {
  const { file } = rechecked;
  switch (rechecked.state) {
    case 'replayed':
      return { file, ...resultOfReplay(rechecked), isSavedRun: rechecked.recorded.finding === undefined };
    case 'invalid':
    case 'cannot-run':
      return { file, result: 'not replayed', reason: itemAt(rechecked.errors, 0).message };
    case 'unfinished':
      return { file, result: 'not replayed', reason: rechecked.why };
    case 'bug':
      return { file, result: 'not replayed', reason: `a bug in tutti: ${rechecked.message}` };
    default:
      return undefined;
  }
}

function nextCommand(open: readonly OpenFailure[], { found, protocol, set }: RecheckChoices): string | undefined {
  const [first] = open;
  if (first === undefined) return commandLine({ command: 'explore', file: [] });
  const passed = open.filter(({ result, isSavedRun }) => result === 'passed' && !isSavedRun).map(({ file }) => file);
  // `keep` accepts no fix from --set.
  if (passed.length > 0 && set === undefined)
    return commandLine({ command: 'keep', file: passed, options: { protocol } });
  const { file } = open.find(({ result }) => result !== 'passed') ?? first;
  return commandLine({ command: 'replay', file, options: { found, protocol, set } });
}
