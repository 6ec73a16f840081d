import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { InputError } from '../../src/api/inputs.ts';
import { describeKey } from '../../src/checker/index.ts';
import { type ReplayRequest, replayFailure, replayFailures } from '../../src/cli/commands/replay.ts';
import { runScenarios } from '../../src/cli/commands/run.ts';
import { toolVersion } from '../../src/cli/terminal.ts';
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
    const { code, printed } = await replayed(shrunk, { found: true });
    expect(code).toBe(1);
    expect(printed).toMatch(/repeat +npx tutti replay \S+failure\.json --found$/);
  });

  it('replays with the protocol of --protocol', async () => {
    const { mutant: _, ...sound } = failure;
    const { code, printed } = await replayed(sound, { protocol: 'newsfeed' });
    // The newsfeed sends no acknowledgement, so the power never fails.
    expect(code).toBe(3);
    expect(printed).toMatch(/power-loss {2}newsfeed /);
    expect(printed).toMatch(/repeat +npx tutti replay \S+failure\.json --protocol newsfeed$/);
    expect(await refused(failure, { protocol: 'newsfed' })).toMatch(/^--protocol: there is no protocol "newsfed"/);
  });

  it.each([
    ['the finding is gone', 'faults=[]', 0, /^✓ {2}passed {2}this run no longer fails.*copy the --set values/s],
    ['the finding is still there', 'faults.0.restart=40ms', 1, /^✗ {2}failed {2}still fails /],
    ['a limit ends the run', 'limits.events=30', 3, /^\? {2}inconclusive .*the limit of 30 events/s],
  ])('changes the scenario under --set, and says that %s', async (_, setting, exitCode, message) => {
    const file = written(failure);
    const { terminal, printed } = fakeTerminal();
    expect(await replayFailure(file, { set: [setting] }, terminal)).toBe(exitCode);
    expect(printed[0]).toMatch(message);
    expect(printed[0]).toContain(setting);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });

  it('is no pass if the fault never happens', async () => {
    expect(await replayed(failure, { set: ['faults.0.nth=999'] })).toMatchObject({
      code: 3,
      printed: expect.stringMatching(/none of the faults.*tutti keep /s),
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
      const { code, printed } = await replayed(content);
      expect([code, printed.match(/^ {2}✗ +\d/gm)?.length]).toEqual([1, 1]);
      expect(printed.match(/also in the recorded run/g)).toHaveLength(files.length - 1);
      expect(printed.split('\n')[2]).toContain(findings[at]!.description);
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
    expect((await replayed(ofValue, { protocol })).printed).toMatch(/^✗ {2}failed {2}reproduced/);
  });

  it('names the first unused decisions', async () => {
    const overrides = [1, 2, 3, 4, 5].map((nth) => overrideOf(`send c9>chat1 send #${nth} loss`, 1));
    const vain = { ...failure, schedule: { ...failure.schedule, overrides } };
    const { code, printed } = await replayed(vain);
    expect(code).toBe(1);
    expect(printed).toContain(`
  unused      this run never used 5 decisions in the failure file:
              send c9>chat1 send #1 loss
              send c9>chat1 send #2 loss
              send c9>chat1 send #3 loss
              and 2 more
`);
    const { unusedDecisions } = JSON.parse((await replayed(vain, { json: true })).printed);
    expect(unusedDecisions).toEqual({ count: 5, first: overrides.slice(0, 3).map(({ decision }) => idOf(decision)) });
  });

  it('exits with 1 for a reproduced failure, and shows the events that led to it', async () => {
    const { code, printed } = await replayed(failure);
    expect(code).toBe(1);
    expect(printed).toMatch(/^✗ {2}failed {2}reproduced {2}power-loss {2}chat-server\+ack-before-sync {2}seed 1\n/);
    expect(printed).toContain('  ! 0.060s  chat1 loses power');
    expect(printed).toContain(`finding     ${describeKey(failure.violation.key)}\n`);
    expect(printed).not.toMatch(/^ {2}(recorded|differs|changed) |, was /m);
  });

  it('exits with 4 if the same code gives another run', async () => {
    const otherwise = await replayed({ ...failure, digest: '0'.repeat(16) });
    expect(otherwise).toMatchObject({
      code: 4,
      printed: expect.stringMatching(/^✗ {2}failed {2}reproduced, but the run differs {2}/),
    });
    const { schedule, violation } = failure;
    const lost = await replayed({ ...failure, schedule: { ...schedule, base: 'defaults' } });
    expect(lost.code).toBe(4);
    expect(lost.printed).toMatch(/^\? {2}inconclusive {2}not reproduced, the run differs from event \d+ /);
    expect(lost.printed).toContain(`recorded    ${describeKey(violation.key)} at 0.080893s, event 42`);
  });

  it('names the range of events in which the runs begin to differ', async () => {
    const checkpoints = { every: 64, digests: '' };
    const { printed } = await replayed({ ...failure, digest: '0'.repeat(16), checkpoints });
    expect(printed).toMatch(/^✗ {2}failed {2}reproduced, but the run differs between events \d+ and \d+ /);
  });

  it('exits with 1 if changed code has the same violation in another run', async () => {
    const { code, printed } = await replayed({ ...failure, fingerprint: '0'.repeat(16), digest: '0'.repeat(16) });
    expect([code, printed]).toEqual([1, expect.stringContaining('reproduced, but the run differs')]);
  });

  it('exits with 4 if changed code has another violation', async () => {
    const violation = { ...failure.violation, key: { name: 'ordered/gap' }, kind: 'out-of-order' as const };
    const { code, printed } = await replayed({ ...failure, fingerprint: '0'.repeat(16), violation });
    expect([code, printed]).toEqual([
      4,
      expect.stringMatching(/but another one does.*tutti accept.*now there is another violation/s),
    ]);
  });

  const { mutant: _, ...repaired } = { ...failure, fingerprint: '0'.repeat(16) };

  it('exits with 0 if the code has changed, and says that one run proves little', async () => {
    const { code, printed } = await replayed(repaired);
    expect(code).toBe(0);
    expect(printed).toMatch(/^✓ {2}passed {2}this run no longer fails {2}power-loss /);
    expect(printed).toMatch(/one run proves little.*npx tutti keep \S+failure\.json/s);
    expect(printed).not.toMatch(/^ {2}(differs|variations) /m);
  });

  it('is no pass if only the environment has changed', async () => {
    const { code, printed } = await replayed({ ...repaired, fingerprint: failure.fingerprint, machine: 'Plan 9' });
    expect([code, printed]).toEqual([3, expect.stringContaining('only the environment has changed')]);
  });

  it('is no pass if one of the recorded faults does not happen', async () => {
    const pause = { at: '1ms', pause: 'chat1', for: '1ms' };
    const powerLoss = { ...(failure.scenario.faults as object[])[0], nth: 999, 'at-least': 0 };
    const scenario = { ...failure.scenario, faults: [pause, powerLoss] };
    const { code, printed } = await replayed({ ...repaired, scenario });
    expect(code).toBe(3);
    expect(printed).toMatch(/fault "power-loss.*" did not happen/);
  });

  it('replays several files, and exits with the most severe code', async () => {
    const files = [written(repaired), written(failure)];
    const { terminal, printed } = fakeTerminal();
    expect(await replayFailures(files, {}, terminal)).toBe(1);
    expect(printed.join('\n')).toMatch(/^✓ {2}passed {2}this run no longer fails.*\n✗ {2}failed {2}reproduced/s);
    await expect(replayFailures(files, { logs: true }, terminal)).rejects.toThrow('needs one failure file, found 2');
  });

  it('exits with 1 for a regression file that fails, and says so', async () => {
    const { code, printed } = await replayed({ ...failure, expect: 'passed' });
    expect(code).toBe(1);
    expect(printed).toMatch(/^✗ {2}failed {2}fails again {2}/);
  });

  it('exits with 0 for a regression file that passes, and says so', async () => {
    const { code, printed } = await replayed({ ...repaired, expect: 'passed' });
    expect(code).toBe(0);
    expect(printed).toMatch(/^✓ {2}passed {2}this run no longer fails {2}/);
  });

  it('says what changed since the failure was recorded', async () => {
    const { printed } = await replayed({ ...failure, toolVersion: 'tutti 0.0.9', fingerprint: '0'.repeat(16) });
    expect(printed).toContain('changed     the code under test has changed since the failure was recorded');
    expect(printed).toContain(`the failure was recorded by tutti 0.0.9; this is ${toolVersion}`);
  });

  it('prints the counterexample, and for each element the result without it', async () => {
    const elements = [{ kind: 'fault', description: 'chat1 loses power', resultWithout: 'passed' }] as const;
    const { printed } = await replayed({
      ...failure,
      counterexample: { elements, sizeBeforeShrinking: 96, runs: 40, isMinimal: true },
    });
    expect(printed).toContain('shrunk      from 96 elements to 1, and each one is needed');
    expect(printed).toContain('chat1 loses power (without this: passed)');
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
