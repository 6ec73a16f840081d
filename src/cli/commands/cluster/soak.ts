/**
 * `tutti cluster soak`: injects real faults into a local cluster of processes, then checks what its clients saw. The
 * cluster runs `rooms`, or a mutant of it.
 */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { withFileErrors } from '../../../files/file-error.ts';
import { createFolder } from '../../../files/write.ts';
import type { CheckResult } from '../../../logs/check.ts';
import { rooms } from '../../../protocols/rooms/index.ts';
import { shellQuoted } from '../../../report/command.ts';
import { type Colors, formatCount, pluralize } from '../../../report/format.ts';
import { checkText } from '../../../report/index.ts';
import { section } from '../../../report/sections.ts';
import { InputError } from '../../../scenario/errors.ts';
import { maxSoakMinutes, minFaults, type SoakResult, type SoakStats, soak } from '../../../server/soak/soak.ts';
import { pickOne } from '../../errors.ts';
import { ExitCode } from '../../exit-codes.ts';
import { defaultFolder, defineCommand, mutantOption, parseMs } from '../../options.ts';
import { stopSignals, watchInterrupts } from '../../terminal.ts';
import { checkFiles } from '../check.ts';

/** `failed`: there were `problems` that a history cannot show, such as a server that ended by itself. */
const exitCodes = {
  held: ExitCode.asExpected,
  violated: ExitCode.notAsExpected,
  failed: ExitCode.notAsExpected,
  vacuous: ExitCode.vacuous,
  interrupted: ExitCode.interrupted,
} as const;

type Verdict = keyof typeof exitCodes;

export const soakCommand = defineCommand({
  arguments: [],
  options: {
    for: { value: 'duration', help: 'how long to inject faults (default: 60s)' },
    mutant: mutantOption,
    out: { short: 'o', value: 'folder', help: `each soak gets a new folder in this one (default: ${defaultFolder})` },
  },
  example: 'tutti cluster soak --for 60s',
  details: `Exit codes:
  0    every guarantee was kept
  1    a guarantee was broken, a server ended by itself, or the cluster got stuck
  2    wrong options, or the folder cannot be used
  3    too little progress to mean anything
  130  interrupted; the history so far is checked and kept`,
  async action({ for: time = '60s', mutant, out = defaultFolder }, terminal) {
    const forMs = parseMs('--for', time);
    if (forMs > maxSoakMinutes * 60_000)
      throw InputError.of('--for', `expected at most ${maxSoakMinutes} minutes, found ${time}`, 'run several soaks');
    if (mutant !== undefined) pickOne('--mutant', mutant, Object.keys(rooms.mutants ?? {}));
    createFolder(out);
    const folder = withFileErrors(out, 'written', () => mkdtempSync(join(out, 'soak-')));
    const stop = new AbortController();
    const interrupts = watchInterrupts([...stopSignals, 'SIGHUP'], () => stop.abort());
    try {
      terminal.progress(`starting a cluster in ${folder}`);
      const onProgress = (stats: SoakStats) => terminal.progress(faultsText(stats));
      const result = await soak({ folder, forMs, mutant, signal: stop.signal, onProgress });
      // A soak is finished once its clients have had time to read every message.
      const checked = checkFiles([result.history], { isUnfinished: !result.isFinished }, terminal);
      const verdict = verdictOf(result, checked, forMs);
      terminal.print(soakText(verdict, result, checked, forMs, terminal.colors));
      return exitCodes[stop.signal.aborted ? 'interrupted' : verdict];
    } finally {
      interrupts.stop();
    }
  },
});

function verdictOf({ problems, isFinished, faults }: SoakResult, { verdict }: CheckResult, forMs: number): Verdict {
  if (verdict === 'violated') return verdict;
  if (problems.length > 0) return 'failed';
  if (!isFinished) return 'interrupted';
  return Math.min(...Object.values(faults)) < minFaults(forMs) ? 'vacuous' : verdict;
}

function faultsText({ faults, faultsMs }: SoakStats): string {
  const counts = Object.entries(faults).map(([kind, count]) => pluralize(count, kind));
  return `${counts.join(', ')} in ${Math.round(faultsMs / 1_000)}s`;
}

function soakText(verdict: Verdict, result: SoakResult, checked: CheckResult, forMs: number, colors: Colors): string {
  const { history, log, outcomes, elections, isFinished, problems } = result;
  const counts = Object.entries(outcomes).map(([outcome, count]) => `${formatCount(count)} ${outcome}`);
  const exercised = [
    `${faultsText(result)}, with new messages accepted after each`,
    `${counts.join(', ')}; ${pluralize(elections, 'election')}`,
    ...(verdict === 'held' ? ['after a kill of all servers, a new client has read every accepted message'] : []),
  ];
  const headlines: Partial<Record<Verdict, string>> = {
    failed: `${colors.bad('✗  failed')}  the history breaks no guarantee, but the cluster did not keep working`,
    vacuous: `${colors.warn('?  vacuous')}  too little progress: expected ${pluralize(minFaults(forMs), 'fault')} of each kind`,
    interrupted: `${colors.warn('?  interrupted')}  the history breaks no guarantee so far`,
  };
  return [
    headlines[verdict] ?? checkText(checked, [history], colors),
    '',
    ...section('problems', problems, colors.bad),
    ...section('exercised', exercised, colors.strong),
    ...section('log', [log], colors.strong),
    ...section('repeat', [`tutti check ${shellQuoted(history)}${isFinished ? '' : ' --unfinished'}`], colors.strong),
  ].join('\n');
}
