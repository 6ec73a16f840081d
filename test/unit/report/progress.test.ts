import { describe, expect, it } from 'vitest';
import { ComparisonProgress, ExplorationProgress, RunProgress } from '../../../src/report/index.ts';
import { resultWith } from '../../support/results.ts';

describe('progress', () => {
  it('shows the runs so far, the speed, the remaining time and the failures', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ runs: 200, forMs: undefined }, () => nowMs);
    nowMs = 2_000;
    for (let nth = 0; nth < 50; nth++) progress.addResult(resultWith({ seed: '25' }));
    expect(progress.text()).toBe('50 of 200 runs  25/s  6s left  leader-crash seed 25');
    for (const file of ['a.json', 'b.json', 'a.json']) progress.addFailure(file);
    expect(progress.text()).toContain('  2 findings  ');
    progress.setShrunk(1, 2);
    for (let nth = 0; nth < 40; nth++) progress.addShrinkRun();
    expect(progress.text()).toBe(
      'shrinking: 1 of 2 failures done, 40 runs  Ctrl-C skips the rest and prints the report',
    );
    progress.setDescribed(1, 3);
    expect(progress.text()).toMatch(/^describing: 1 of 3 failed runs repeated {2}Ctrl-C/);
  });

  it('gives each round of a comparison its own bar', () => {
    let nowMs = 0;
    const shown: string[] = [];
    const progress = new ComparisonProgress(
      () => nowMs,
      (text) => shown.push(text),
    );
    progress.startRound(4);
    nowMs = 2_000;
    progress.addRun();
    expect(shown.at(-1)).toBe('[#####---------------]  1 of 4 runs in round 1  6s left');
    progress.startRound(2);
    expect(shown.at(-1)).toBe('[--------------------]  0 of 2 runs in round 2');
  });

  it('names a run that takes long, in place of estimates', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ runs: 10, forMs: undefined }, () => nowMs);
    progress.startRun('chat seed 1');
    nowMs = 6_000;
    progress.endRun('chat seed 1');
    progress.addResult(resultWith({ scenario: 'chat' }));
    progress.startRun('chat seed 2');
    nowMs += 17_000;
    expect(progress.text()).toMatch(/ left {2}chat seed 1$/);
    progress.startRun('chat seed 3');
    nowMs += 48_000;
    expect(progress.text()).toBe('1 of 10 runs  chat seed 2 is still running after 65s');
    progress.endRun('chat seed 2');
    expect(progress.text()).toMatch(/ left {2}chat seed 1$/);
  });

  it('shows the milestone of the first run, until a run has a result', () => {
    const progress = new ExplorationProgress({ runs: 10, forMs: undefined }, () => 0);
    progress.setMilestone('a milestone');
    expect(progress.text()).toBe('a milestone');
    progress.addResult(resultWith());
    expect(progress.text()).not.toContain('milestone');
  });

  it('shows the remaining time of --for', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ runs: undefined, forMs: 30_000 }, () => nowMs);
    nowMs = 10_000;
    progress.addResult(resultWith());
    expect(progress.text()).toBe('1 run  10.0s per run  20s left  leader-crash seed 1');
  });

  it('shows the position and speed of one run, and starts again for its repetition', () => {
    let nowMs = 90_000;
    const shown: string[] = [];
    const progress = new RunProgress(
      () => nowMs,
      (text) => shown.push(text),
    );
    const at = { virtualUs: 0, events: 100_000, deliveries: 0 };
    progress.update(at);
    nowMs += 2_000;
    progress.update({ virtualUs: 3_214_000, events: 120_000, deliveries: 1_234_567 });
    // Too soon to be read.
    nowMs += 50;
    progress.update({ virtualUs: 3_214_000, events: 120_001, deliveries: 1_234_567 });
    progress.update({ ...at, events: 20_000 });
    expect(shown).toEqual([
      '0us  100,000 events  0 deliveries',
      '3.21s  120,000 events, 10,000/s  1,234,567 deliveries',
      '0us  20,000 events  0 deliveries',
    ]);
  });
});
