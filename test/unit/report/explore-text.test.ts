import { describe, expect, it } from 'vitest';
import { entriesOf } from '../../../src/report/entries.ts';
import {
  Announcements,
  annotations,
  colorsAt,
  ExplorationProgress,
  explorationText,
  jobSummary,
  junitText,
  RunProgress,
  reportJson,
} from '../../../src/report/index.ts';
import type { ScenarioReport } from '../../../src/search/report.ts';
import { findingOf, reportOf, searchOf, shrunkTo, suiteWith } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

/** A scenario whose second seed fails, and is shrunk to these faults. */
function failingWith(faults: readonly string[], isMinimal = true): ScenarioReport {
  const search = searchOf([{}, { findings: [findingOf('duplicated', 'crashes')] }]);
  for (const entry of search.entries) entry.failure = shrunkTo(faults, entry.failure, isMinimal);
  return search;
}

const unfinished = [{ job: 1, seed: '2', planned: [], isAtDeadline: false, why: 'out of memory, with 64 MB of heap' }];
const strange = reportOf([
  failingWith(['crash-leader #1']),
  searchOf([{}], { suite: suiteWith({ name: 'steady' }), unfinished }),
]);
const fine = reportOf([searchOf([{}])]);
const errors = [{ file: 'a,b:c.yaml', line: 3, column: 7, message: '100%\nwrong', remedy: null }];

function text(exploration: typeof fine, unwritten: readonly string[] = []): string {
  const options = { colors: colorsAt(0), out: 'failures', unwritten: new Set(unwritten) };
  return [...new Announcements(options).textsOf(entriesOf(exploration)), explorationText(exploration, options)].join(
    '\n',
  );
}

describe('an exploration as text', () => {
  it('lists the errors with which programs crashed by themselves, the most common first', () => {
    const refused = (port: number) => ({ program: 'api', reason: `port ${port} is closed` });
    const runs = [
      { crashes: [{ program: 'api', reason: 'no table' }, refused(1)] },
      { crashes: [refused(2), refused(3)] },
    ];
    expect(text(reportOf([searchOf(runs)]))).toMatch(
      /crashed.* port 1 is closed \(2 runs, such as seed 1\)\n.* no table \(seed 1\)\n/,
    );
  });

  it('leaves out the many elements of a failure that is not fully shrunk, and has the command that goes on', () => {
    const faults = Array.from({ length: 40 }, (_, nth) => `crash-leader #${nth + 1}`);
    expect(text(reportOf([failingWith(faults, false)]))).toMatch(
      /twice\n +failures.*\n.*\n.* npx tutti shrink failures\//,
    );
  });

  it('has a line for each scenario, each failure with its counterexample and command, and the coverage', () => {
    expect(text(strange)).toBe(
      `
Found: duplicated after crashes
  ✗ duplicated  c7 delivered general#41 twice   (rule)   leader-crash, seed 2
  repeat      npx tutti replay failures/leader-crash-duplicated-crashes.json

✗  failed        leader-crash  rooms  2 seeds    162,468 events    9,600 deliveries   280ms
   checked for atomic broadcast; model: fair-loss links, crash-recovery of any number of nodes
?  inconclusive  steady        rooms  seed 1      81,234 events    4,800 deliveries   140ms
   checked for atomic broadcast; model: fair-loss links, crash-recovery of any number of nodes; persistence was not exercised: no server restarted while it had to keep a message

  faults      crash 9, drop 636
  unreached   coverage points of rooms: retry-after-failover
  no result   steady seed 2: out of memory, with 64 MB of heap
              raise --timeout, lower --workers, or see where it hangs with \`tutti run\`

  ✗ leader-crash  rooms
  ? steady  rooms
2 scenarios: 1 failed, 1 inconclusive, 3 runs, 2s

Findings, worst first:
  #1  duplicated after crashes, in 1 seed (2)   (leader-crash)
      c7 delivered general#41 twice
      duplicated after crashes needs: crash-leader #1 happens
      failures/leader-crash-duplicated-crashes.json
  next        after a fix: npx tutti replay failures
              to accept an entry: npx tutti accept failures/leader-crash-duplicated-crashes.json --reason TEXT`.slice(
        1,
      ),
    );
  });

  it('gives another command if no file could be written', () => {
    expect(text(strange, ['leader-crash-duplicated-crashes.json'])).toContain(
      'repeat      npx tutti run scenarios/leader-crash.yaml --seed 2\n',
    );
  });
});

it('a coverage point is unreached if no scenario of its protocol reaches it, or if its own scenario does not', () => {
  const reaching = (name: string, suite: Partial<ScenarioReport['suite']>) => {
    const unreachedCoveragePoints = ['a', 'b', 'c'].filter((point) => point !== name);
    return searchOf([{ sometimes: new Map([[name, 1]]), unreachedCoveragePoints }], { suite: suiteWith(suite) });
  };
  const report = reportOf([
    reaching('a', { sometimes: ['a', 'b'] }),
    reaching('b', {}),
    reaching('c', { isRegression: true }),
    reaching('c', { mutant: 'm' }),
  ]);
  expect(text(report)).toMatch(/unreached +coverage points of rooms: c\n.*: a, b\n +leader-crash expects b\n/);
});

describe('each format', () => {
  function formatsOf(search: ScenarioReport): string[] {
    const report = reportOf([search]);
    const json = reportJson(report, { exitCode: 1, errors: [], out: 'f', isSaved: false });
    return [text(report), junitText(report, [], 'f'), jobSummary(report, [], 'f'), JSON.stringify(json)];
  }

  it('has the name of an entry, its sentences and notes, the timeline, the usual fix and the command', () => {
    const sentences = { description: 'saw a loss', explanation: { text: 'stopped at db' }, notes: ['try this'] };
    const search = searchOf([
      { findings: [{ ...findingOf('lost', 'crashes'), check: 'acknowledged-lost', ...sentences }] },
    ]);
    const timeline = [{ atUs: 1, event: 1, text: 'HTTP 401', mark: undefined }];
    for (const entry of search.entries) entry.report = { ...entry.report, timeline };
    for (const format of formatsOf(search))
      expect(format).toMatch(
        /lost after crashes.*saw a loss.*stopped at db.*try this.*HTTP 401.*usual fix.*tutti replay f/s,
      );
  });

  it('lists the allowed exit of a pass', () => {
    const exit = violationOf('allowed-exit/exit-after-fault', 'db crashes with EIO');
    const entries = searchOf([{ findings: [exit] }]).entries.map((entry) => ({ ...entry, waiver: 'allowed' as const }));
    for (const format of formatsOf(searchOf([{}], { entries }))) expect(format).toContain('db crashes with EIO');
  });
});

describe('an exploration for JUnit', () => {
  it('has a case for each scenario, and escapes what XML must not hold', () => {
    const description = 'a < b & "c" \u0007\ud800';
    const report = reportOf([searchOf([{ findings: [violationOf('ordered/gap', description)] }])]);
    expect(junitText(report, [], 'f')).toBe(
      `
<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="tutti" tests="1" failures="1" errors="0" time="2.000">
  <testsuite name="tutti" tests="1" failures="1" errors="0" skipped="0" time="2.000">
    <testcase name="leader-crash" classname="rooms" time="0.140">
      <failure message="failed: a &lt; b &amp; &quot;c&quot; \uFFFD\uFFFD" type="ordered/gap">ordered/gap: a &lt; b &amp; &quot;c&quot; \uFFFD\uFFFD
ordered/gap without a fault, in 1 seed (1)
  ✗ ordered/gap  a &lt; b &amp; &quot;c&quot; \uFFFD\uFFFD
  repeat      npx tutti replay f/leader-crash-ordered_gap-no-fault.json</failure>
    </testcase>
  </testsuite>
</testsuites>
`.slice(1),
    );
  });

  it('reports lost seeds and wrong files as errors, not as failures', () => {
    const lines = junitText(strange, errors, 'f').split('\n');
    expect(lines[1]).toContain('tests="3" failures="1" errors="2"');
    expect(lines.filter((line) => line.includes('<testcase')).map((line) => /name="([^"]*)"/.exec(line)?.[1])).toEqual([
      'leader-crash',
      'steady',
      'a,b:c.yaml',
    ]);
    expect(lines.filter((line) => line.includes('<error'))).toHaveLength(2);
    expect(junitText(fine, [], 'f')).toContain('<testcase name="leader-crash" classname="rooms" time="0.140"/>');
  });
});

describe('an exploration for GitHub', () => {
  it('annotates files, escaped as the runner unescapes it', () => {
    const [wrong, failure, lost] = annotations(strange, errors, 'f');
    expect(wrong).toBe('::error file=a%2Cb%3Ac.yaml,line=3,col=7,title=tutti::100%25%0Awrong');
    expect(failure).toBe(
      '::error file=scenarios/leader-crash.yaml,title=leader-crash%3A duplicated::c7 delivered general#41 twice' +
        '%0Aduplicated after crashes, in 1 seed (2)%0A  ✗ duplicated  c7 delivered general#41 twice   (rule)' +
        '%0A  repeat      npx tutti replay f/leader-crash-duplicated-crashes.json' +
        '%0A  shrunk      from 120 elements to 1, and each one is needed' +
        '%0A              crash-leader #1 happens (without this: passed)',
    );
    expect(lost).toContain('title=steady%3A inconclusive::seed 2 has no result: out of memory');
    expect(annotations(fine, [], 'f')).toEqual([]);
  });

  it('summarizes a job in Markdown, and escapes the markup of users', () => {
    const summary = jobSummary(strange, errors, 'f');
    expect(summary).toContain('| ❌ | leader-crash | rooms | failed | 2 seeds |');
    expect(summary).toContain('### leader-crash, rooms: duplicated\n\nc7 delivered general\\#41 twice\n');
    expect(summary).toContain('```text\nduplicated after crashes, in 1 seed (2)\n  ✗ duplicated');
    expect(summary).toContain('- a,b:c.yaml: 100% wrong');
  });
});

describe('progress', () => {
  it('shows the runs so far, the speed, the remaining time and the failures', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ seeds: 100, forMs: undefined }, 2, () => nowMs);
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
  });

  it('names a run that takes long, in place of estimates', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ seeds: 10, forMs: undefined }, 1, () => nowMs);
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

  it('shows the remaining time of --for', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ seeds: undefined, forMs: 30_000 }, 2, () => nowMs);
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
