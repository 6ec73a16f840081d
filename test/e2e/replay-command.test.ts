import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { InputError } from '../../src/api/inputs.ts';
import { type ReplayRequest, replayFailure, replayFailures } from '../../src/cli/commands/replay.ts';
import { runScenarios } from '../../src/cli/commands/run.ts';
import { toolVersion } from '../../src/cli/terminal.ts';
import { nameOfEntry } from '../../src/judge/index.ts';
import { maxColumns } from '../../src/report/width.ts';
import type { TimelineStep } from '../../src/run/index.ts';
import { formatError } from '../../src/scenario/index.ts';
import type { Failure } from '../../src/search/failures/failure.ts';
import { failureText } from '../../src/search/failures/file-text.ts';
import { idOf } from '../../src/simulator/random/index.ts';
import soundRelay from '../fixtures/protocols/sound-relay.ts';
import { overrideOf } from '../support/decisions.ts';
import { ackBeforeSync, failing, powerLoss } from '../support/failures.ts';
import { fakeTerminal } from '../support/fake-terminal.ts';
import { materialize } from '../support/schedules.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const found = failing(powerLoss, '1', { protocol: 'chat-server', ...ackBeforeSync });
const failure: Failure = { ...found.failure, toolVersion };
const text = failureText(failure);
/** The protocol that was given in place of the scenario's. */
const givenProtocol = '"protocol": "chat-server",\n  "mutant"';

function written(given: string | Failure): string {
  const content = typeof given === 'string' ? given : failureText(given);
  return join(temporaryFolder({ 'failure.json': content }), 'failure.json');
}

/** What is printed for a file with this content, and the exit code. */
async function replayed(given: string | Failure, options: ReplayRequest = {}) {
  const { terminal, printed } = fakeTerminal();
  const code = await replayFailure(written(given), options, terminal);
  return { code, printed: printed.join('\n') };
}

async function recordOf(given: string | Failure, options: ReplayRequest = {}) {
  const { code, printed } = await replayed(given, { ...options, json: true });
  const record = JSON.parse(printed);
  expect(record.exitCode).toBe(code);
  return record;
}

/** What is wrong with a file, without its folder. */
async function refused(given: string | Failure, options: ReplayRequest = {}): Promise<string> {
  const file = written(given);
  const error = await replayFailure(file, options, fakeTerminal().terminal).catch((thrown: unknown) => thrown);
  if (!(error instanceof InputError)) throw new Error(`it is not refused: ${String(error)}`);
  return error.errors.map(formatError).join('\n').replaceAll(file, 'F');
}

/** The text with this in place of that. */
function edited(was: string, is: string, of = text): string {
  if (!of.includes(was)) throw new Error(`there is no ${was} to edit`);
  return of.replace(was, is);
}

describe('tutti replay', () => {
  it('replays a shrunk failure as it was found under --found', async () => {
    const { scenario, schedule, violation, digest = '' } = failure;
    const shrunk: Failure = {
      ...failure,
      schedule: { base: 'defaults', overrides: [] },
      found: { scenario, schedule, violation, digest },
    };
    expect(await replayed(shrunk)).toMatchObject({ code: 4 });
    expect(await recordOf(shrunk, { found: true })).toMatchObject({
      exitCode: 1,
      failures: [{ command: expect.stringMatching(/ --found$/) }],
    });
  });

  it('replays with the protocol of --protocol', async () => {
    const { mutant: _, ...sound } = failure;
    // The newsfeed sends no acknowledgement, so the power never fails.
    expect(await recordOf(sound, { protocol: 'newsfeed' })).toMatchObject({ exitCode: 3, protocol: 'newsfeed' });
    expect(await refused(failure, { protocol: 'newsfed' })).toMatch(/^--protocol: there is no protocol "newsfed"/);
  });

  it.each([
    ['the finding is gone', 'faults=[]', { exitCode: 0, hasRecordedFinding: false }],
    ['the finding is still there', 'faults.0.restart=40ms', { exitCode: 1, hasRecordedFinding: true }],
    ['a limit ends the run', 'limits.events=30', { exitCode: 3, questions: [{ kind: 'limit' }] }],
  ])('changes the scenario under --set, and says that %s', async (_, setting, record) => {
    const file = written(failure);
    const { terminal, printed } = fakeTerminal();
    await replayFailure(file, { set: [setting], json: true }, terminal);
    expect(JSON.parse(printed.join(''))).toMatchObject({ ...record, set: [setting] });
    expect(readFileSync(file, 'utf8')).toBe(text);
  });

  it('is no pass if the fault never happens', async () => {
    expect(await recordOf(failure, { set: ['faults.0.nth=999'] })).toMatchObject({
      exitCode: 3,
      questions: [{ kind: 'expectation' }],
    });
  });

  it('does not call a shrunk failure fixed if its fault waits for an event that never comes', async () => {
    const schedule = materialize({ ...found.prepared, schedule: failure.schedule });
    const faults = schedule.faults!.map(({ fault }) => ({ fault, when: { after: 'c1 sends nothing #1', delayUs: 0 } }));
    const waiting = { ...failure, schedule: { ...schedule, faults } };
    expect(await replayed(waiting, { set: ['summary=Fixed.'] })).toMatchObject({ code: 3 });
  });

  it('shows the timeline of the recorded finding, names the others, and follows the messages of each', async () => {
    const out = temporaryFolder();
    // A run that expects a finding continues after the first.
    const request = { set: ['network.loss=10%', 'network.duplicate=10%', 'expect=altered'], out };
    const scenario = join(temporaryFolder({ 'a.yaml': 'protocol: newsfeed\nworkload: { broadcasts: 20 }' }), 'a.yaml');
    await runScenarios([scenario], request, fakeTerminal().terminal);
    const files = readdirSync(out).map((name) => readFileSync(join(out, name), 'utf8'));
    const findings = files.map((content) => (JSON.parse(content) as Failure).violation);
    expect(files.length).toBeGreaterThan(1);
    for (const [at, content] of files.entries()) {
      const record = await recordOf(content);
      expect(record).toMatchObject({ exitCode: 1, failures: [{ description: findings[at]!.description }] });
      const { printed } = await replayed(content);
      for (const other of findings.toSpliced(at, 1)) expect(printed).toContain(nameOfEntry(other));
    }
    const first = findings.reduce((one, other) => (one.event < other.event ? one : other));
    const last = await replayed(files[findings.indexOf(first)]!, { follow: 'c1', json: true });
    expect(JSON.parse(last.printed).timeline.at(-1).event).toBeGreaterThan(first.event);
  });

  it('needs the file of a protocol that was passed as a value', async () => {
    const talk = {
      summary: 's',
      protocol: soundRelay.name,
      topology: { clients: 2, rooms: 1 },
      network: { loss: '10%' },
    } as const;
    const ofValue = simulate({ ...talk, workload: { broadcasts: 20 } }, { protocol: soundRelay }).failure() as Failure;
    expect(await refused(ofValue)).toMatch(
      /^F:\d+:15: sound-relay was passed as an object when this failure was found, so its source file is unknown\n {2}name the file: --protocol FILE$/,
    );
    const protocol = 'test/fixtures/protocols/sound-relay.ts';
    expect(await recordOf(ofValue, { protocol })).toMatchObject({ isReproduced: true });
  });

  it('names the first unused decisions', async () => {
    const overrides = [1, 2, 3, 4, 5].map((nth) => overrideOf(`send c9>chat1 send #${nth} loss`, 1));
    const vain = { ...failure, schedule: { ...failure.schedule, overrides } };
    expect((await replayed(vain)).printed).not.toContain('c9');
    expect((await replayed(vain, { verbose: true })).printed).toContain('send c9>chat1 send #1 loss');
    const { unusedDecisions } = await recordOf(vain);
    expect(unusedDecisions).toEqual({ count: 5, first: overrides.slice(0, 3).map(({ decision }) => idOf(decision)) });
  });

  const otherHash = '0'.repeat(16);

  it('exits with 4 if the same code gives another run, and says where it differs', async () => {
    const diverged = { exitCode: 4, isReproduced: false, questions: [{ kind: 'diverged' }] };
    expect(await recordOf({ ...failure, digest: otherHash })).toMatchObject({ ...diverged, verdict: 'failed' });
    const lost = { ...failure, schedule: { ...failure.schedule, base: 'defaults' as const } };
    const record = await recordOf(lost);
    expect(record).toMatchObject({ exitCode: 4, verdict: 'inconclusive', hasRecordedFinding: false });
    expect((await replayed(lost)).printed).toContain(`from event ${record.divergence.by}`);
  });

  it('names the range of events in which the runs begin to differ', async () => {
    const { divergence } = await recordOf({ ...failure, digest: otherHash, checkpoints: { every: 64, digests: '' } });
    expect(divergence.by - divergence.after).toBeGreaterThan(1);
  });

  it('exits with 1 if changed code has the same violation in another run', async () => {
    const record = await recordOf({ ...failure, fingerprint: otherHash, digest: otherHash });
    expect(record).toMatchObject({ exitCode: 1, hasRecordedFinding: true, isReproduced: false, codeChanged: true });
  });

  it('exits with 4 if changed code has another violation', async () => {
    const violation = { ...failure.violation, key: { name: 'ordered/gap' }, kind: 'out-of-order' as const };
    const record = await recordOf({ ...failure, fingerprint: otherHash, violation });
    expect(record).toMatchObject({ exitCode: 4, verdict: 'failed', hasRecordedFinding: false });
    expect(record.failures[0].key).toEqual(failure.violation.key);
  });

  const { mutant: _, ...repaired } = { ...failure, fingerprint: otherHash };

  it('exits with 0 if the code has changed, and names the command that proves the fix', async () => {
    expect(await replayed(repaired)).toEqual({ code: 0, printed: expect.stringContaining('npx tutti keep ') });
  });

  it('is no pass if only the environment has changed', async () => {
    const record = await recordOf({ ...repaired, fingerprint: failure.fingerprint, machine: 'Plan 9' });
    expect(record).toMatchObject({ exitCode: 3, recordedOn: 'Plan 9', questions: [{ kind: 'undecided' }] });
  });

  it('is no pass if one of the recorded faults does not happen', async () => {
    const pause = { at: '1ms', pause: 'chat1', for: '1ms' };
    const powerLoss = { ...(failure.scenario.faults as object[])[0], nth: 999, 'at-least': 0 };
    const scenario = { ...failure.scenario, faults: [pause, powerLoss] };
    const questions = [{ reason: expect.stringMatching(/fault "power-loss.*" did not happen/) }];
    expect(await recordOf({ ...repaired, scenario })).toMatchObject({ exitCode: 3, questions });
  });

  it('replays several files, and exits with the most severe code', async () => {
    const files = [written(repaired), written(failure)];
    const { terminal, printed } = fakeTerminal();
    expect(await replayFailures(files, {}, terminal)).toBe(1);
    expect(printed.join('\n').match(/^[✓✗?]/gm)).toEqual(['✓', '✗']);
    await expect(replayFailures(files, { logs: true }, terminal)).rejects.toThrow('needs one failure file, found 2');
  });

  it('exits with 1 for a regression file that fails, and with 0 for one that passes', async () => {
    expect((await replayed({ ...failure, expect: 'passed' })).code).toBe(1);
    expect((await replayed({ ...repaired, expect: 'passed' })).code).toBe(0);
  });

  it('names the version of tutti that has recorded the failure, if it is another one', async () => {
    expect((await replayed({ ...failure, toolVersion: 'tutti 0.0.9' })).printed).toContain('tutti 0.0.9');
    expect((await replayed(failure)).printed).not.toContain(toolVersion);
  });

  it('cuts no line of a listing', async () => {
    const { timeline } = await recordOf(failure, { follow: 'chat1' });
    const { printed } = await replayed(failure, { follow: 'chat1' });
    expect(timeline.some((step: TimelineStep) => step.text.length > maxColumns)).toBe(true);
    for (const step of timeline) expect(printed).toContain(step.text);
  });

  it('lists the events up to an event or a time, or those of a node or a message', async () => {
    const until = await replayed(failure, { until: '3' });
    expect(until.printed).toMatch(/ {4}0\.000000s {2}3 {2}c2 boots\n/);
    expect((await replayed(failure, { until: '0.000100s' })).printed).toMatch(
      / 4 {2}chat1: the disk completes a size of changes\n/,
    );
    const node = await replayed(failure, { follow: 'c2', until: '60ms' });
    expect(node.printed).not.toContain('c1 boots');
    const message = await replayed(failure, { follow: 'general#2' });
    expect(message.printed).toContain('20  c1 is asked to broadcast c1-2 in general');
  });

  it('prints one object under --json', async () => {
    const { code, printed } = await replayed(failure, { json: true, follow: 'c2-4' });
    expect(code).toBe(1);
    expect(JSON.parse(printed)).toMatchObject({
      toolVersion,
      verdict: 'failed',
      exitCode: 1,
      isReproduced: true,
      recorded: { check: 'overwritten', event: 42, digest: failure.digest },
      replayed: { verdict: 'failed', violation: { event: 42 }, digest: failure.digest },
      divergence: null,
      codeChanged: false,
      timeline: expect.arrayContaining([expect.objectContaining({ event: 42, mark: 'violation' })]),
    });
  });

  it.each([
    ['breaks off', text.slice(0, 700), /^F:\d+:\d+: the file is incomplete$/],
    ['is no JSON', 'name: x', /^F:1:\d: the file is not valid JSON$/],
    [
      'is newer',
      edited('"format": 8', '"format": 9'),
      /^F:1:1: the file has format 9, but this version of tutti reads format 8$/,
    ],
    ['is a scenario', '{ "name": "x" }', /^F:1:1: this is not a failure file$/],
    ['has another key', edited('"toolVersion"', '"more": 1, "toolVersion"'), /^F:3:11: unknown key "more"$/],
    [
      'has a wrong fault',
      edited('"overrides": []', '"overrides": [], "faults": [{ "fault": 1 }]'),
      /^F:\d+:\d+: schedule\.faults\.0\./,
    ],
  ])('refuses what %s', async (_, content, message) => {
    expect((await refused(content)).split('\n')[0]).toMatch(message);
  });

  it('reports errors of the scenario at their place in the failure file', async () => {
    const line = text.split('\n').findIndex((each) => each.includes('"restart": ')) + 1;
    expect(await refused(edited('"restart": "', '"restart": "x'))).toContain(`F:${line}:20: `);
    // What only a layout can tell is told of its place all the same.
    expect(await refused(edited('"power-loss": "it"', '"power-loss": "q9"'))).toMatch(
      /^F:\d+:\d+: there is no node "q9"; nodes are chat1, c1/,
    );
  });

  it.each([
    ['protocol', edited(givenProtocol, '"protocol": "gone",\n  "mutant"'), /^F:\d+:15: there is no protocol "gone"/],
    [
      'protocol file',
      edited(givenProtocol, '"protocol": "./gone.ts",\n  "mutant"'),
      /^F:\d+:15: there is no protocol file \.\/gone\.ts/,
    ],
    [
      'mutant',
      edited('"fingerprint"', '"mutant": "gone",\n"fingerprint"'),
      /^F:\d+:13: chat-server has no mutant "gone"/,
    ],
  ])('says that the %s is gone', async (_, content, message) => {
    expect(await refused(content)).toMatch(message);
  });

  it('names a fault or an operation of the schedule that does not fit the scenario', async () => {
    const schedule = materialize({ ...found.prepared, schedule: failure.schedule });
    const told = failureText({ ...failure, schedule });
    expect((await replayed(told)).code).toBe(1);
    expect(
      await refused(
        edited('"verb": "power-loss", "target": "it" },\n', '"verb": "crash", "target": "nobody" },\n', told),
      ),
    ).toMatch(
      /^F:\d+:18: fault "crash-nobody #1" of the schedule matches no fault rule of the scenario; its rules are power-loss-it/,
    );
    expect(await refused(edited('"node": "c1",\n', '"node": "c99",\n', told))).toMatch(
      /^F:\d+:17: operation \d+ of the schedule names an unknown node: "c99"/,
    );
  });

  it('finds a protocol file beside the failure file', async () => {
    const content = edited(givenProtocol, '"protocol": "./mine.ts",\n  "mutant"');
    const folder = temporaryFolder({ 'sub/failure.json': content, 'sub/mine.ts': 'export default 1;' });
    const previous = process.cwd();
    process.chdir(folder);
    onTestFinished(() => process.chdir(previous));
    const refusal = replayFailure(join(folder, 'sub/failure.json'), {}, fakeTerminal().terminal);
    await expect(refusal).rejects.toThrow('the default export must be a protocol');
  });

  it.each<[string, ReplayRequest, string]>([
    ['an end that is none', { until: 'soon' }, '--until: expected the number of an event or a time, found "soon"'],
    ['an unknown name', { follow: 'c22' }, '--follow: no event concerns "c22"; did you mean "c2"?'],
  ])('refuses %s', async (_, options, message) => {
    expect(await refused(failure, options)).toContain(message);
  });

  it('refuses a missing file and a folder', async () => {
    for (const [file, message] of [
      ['nowhere.json', 'there is no such file'],
      ['src', 'found a folder'],
    ] as const) {
      await expect(replayFailure(file, {}, fakeTerminal().terminal)).rejects.toThrow(message);
    }
  });
});
