import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeFailureFile } from '../../../src/api/failures.ts';
import { loadFailure, simulate } from '../../../src/api/index.ts';
import { type ReplayRequest, replayFailure, replayFailures } from '../../../src/cli/commands/replay.ts';
import { runScenarios } from '../../../src/cli/commands/run.ts';
import { toolVersion } from '../../../src/cli/terminal.ts';
import { nameOfEntry } from '../../../src/judge/index.ts';
import { maxColumns } from '../../../src/report/width.ts';
import type { TimelineRow } from '../../../src/run/index.ts';
import { InputError } from '../../../src/scenario/errors.ts';
import { formatError } from '../../../src/scenario/index.ts';
import type { Failure } from '../../../src/search/failures/failure.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { ackBeforeSync, failing, powerLoss } from '../../support/failures.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import soundRelay from '../../support/fixtures/protocols/sound-relay.ts';
import { recordedCase } from '../../support/run-options.ts';
import { tuttiHere } from '../../support/scenario-folder.ts';
import { temporaryFolder, workIn } from '../../support/temporary-folder.ts';

const found = failing(powerLoss, '1', { protocol: 'chat-server', ...ackBeforeSync });
const failure: Failure = { ...found.failure, toolVersion };
/** Outside the repository, its scenarios have the paths of shipped files, which are the same in every folder. */
const textOf = (given: Failure) => failureText(given, join(tmpdir(), 'failure.json'));
const text = textOf(failure);
const recorded = recordedCase({ system: found.prepared, case: failure.case });
const withoutFaults = { ...failure.case, faults: [] };
const otherHash = '0'.repeat(16);
const { mutant: _, ...repaired } = { ...failure, fingerprint: otherHash };
/** The protocol that was given in place of the scenario's. */
const givenProtocol = '"protocol": "chat-server",\n  "mutant"';

function written(given: string | Failure): string {
  const content = typeof given === 'string' ? given : textOf(given);
  return join(temporaryFolder({ '.git/HEAD': '', 'failure.json': content }), 'failure.json');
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
    const { finding, digest = '' } = failure;
    const shrunk: Failure = { ...failure, case: withoutFaults, found: { case: failure.case, finding, digest } };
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

  it('changes the system under --set, but not the case', async () => {
    const record = await recordOf(failure, { set: ['topology.clients=3'] });
    expect(record.changes).toMatchObject({ changed: 'system', editedKeys: ['topology.clients'] });
    expect(await refused(failure, { set: ['faults=[]'] })).toContain('takes this key from the failure file');
  });

  it('does not call a shrunk failure fixed if its fault waits for an event that never comes', async () => {
    const when = { after: 'c1 sends nothing #1', delayUs: 0 };
    const faults = recorded.faults.map((action) => ({ ...action, timing: { ...action.timing, when } }));
    const record = await recordOf({ ...repaired, case: { ...recorded, faults } });
    expect(record).toMatchObject({ exitCode: 3, answer: 'cannot-run', questions: [{ kind: 'expectation' }] });
  });

  it('shows the block of the recorded finding, names the others, and follows the messages of each', async () => {
    const folder = temporaryFolder({ '.git/HEAD': '', 'a.yaml': 'protocol: newsfeed\nworkload: { broadcasts: 20 }' });
    workIn(folder);
    const out = join(folder, 'failures');
    const request = { set: ['network.loss=10%', 'network.duplicate=10%', 'expect=altered'], out };
    await runScenarios([join(folder, 'a.yaml')], request, fakeTerminal().terminal);
    const files = readdirSync(out).map((name) => join(out, name));
    const findings = files.map((file) => loadFailure(file).finding);
    expect(files.length).toBeGreaterThan(1);
    for (const [at, file] of files.entries()) {
      const record = JSON.parse((await tuttiHere('replay', file, '--json')).out);
      const sentences = expect.arrayContaining([findings[at]!.description]);
      expect(record).toMatchObject({ exitCode: 1, failures: [{ sentences }] });
      const { out: printed } = await tuttiHere('replay', file);
      for (const other of findings.toSpliced(at, 1)) expect(printed).toContain(nameOfEntry(other));
    }
    const first = findings.reduce((one, other) => (one.event < other.event ? one : other));
    const last = await tuttiHere('replay', files[findings.indexOf(first)]!, '--follow', 'c1', '--json');
    expect(JSON.parse(last.out).timeline.at(-1).event).toBeGreaterThan(first.event);
  });

  it('needs the file of a protocol that was passed as a value, and a scenario that has a file', async () => {
    const talk = {
      topology: { clients: 2, rooms: 1 },
      network: { loss: '10%' },
      workload: { broadcasts: 20 },
    } as const;
    expect(await refused(simulate(talk, { protocol: soundRelay }).failure()!)).toContain('names no scenario file');
    const folder = temporaryFolder({ '.git/HEAD': '', 'talk.yaml': JSON.stringify(talk) });
    const ofValue = simulate(join(folder, 'talk.yaml'), { protocol: soundRelay }).failure()!;
    const file = writeFailureFile(ofValue, folder, 'failure.json');
    const relay = resolve('test/support/fixtures/protocols/sound-relay.ts');
    workIn(folder);
    expect(await tuttiHere('replay', file)).toMatchObject({ code: 2, err: expect.stringContaining('--protocol FILE') });
    expect((await tuttiHere('replay', file, '--protocol', relay)).code).toBe(1);
  });

  it('exits with 4 if the finding does not occur although nothing has changed, and says where the run differs', async () => {
    const lost = { ...failure, case: withoutFaults };
    const record = await recordOf(lost);
    expect(record).toMatchObject({ exitCode: 4, verdict: 'inconclusive', answer: 'not-deterministic' });
    expect((await replayed(lost)).printed).toContain(`from event ${record.divergence.by}`);
  });

  it('exits with 1 if changed code has the same finding', async () => {
    const record = await recordOf({ ...failure, fingerprint: otherHash, digest: otherHash });
    expect(record).toMatchObject({ exitCode: 1, answer: 'occurs', changes: { isCodeChanged: true } });
  });

  it('exits with 1 if changed code has another finding', async () => {
    const finding = { ...failure.finding, key: { name: 'out-of-order' }, kind: 'out-of-order' as const };
    const record = await recordOf({ ...failure, fingerprint: otherHash, finding });
    expect(record).toMatchObject({ exitCode: 1, verdict: 'failed', answer: 'gone' });
    expect(record.failures[0].key).toEqual(failure.finding.key);
  });

  it('exits with 0 if the code has changed, and names the command that tests the fix', async () => {
    expect(await replayed(repaired)).toEqual({ code: 0, printed: expect.stringContaining('npx tutti keep ') });
  });

  it('is no pass if only the environment has changed', async () => {
    const record = await recordOf({ ...failure, case: withoutFaults, injectedRules: [], machine: 'Plan 9' });
    expect(record).toMatchObject({ exitCode: 3, answer: 'cannot-run', changes: { changed: 'environment' } });
  });

  it('is no pass if one of the recorded faults does not happen', async () => {
    const questions = [{ reason: 'fault "pause-chat1" did not happen' }];
    expect(await recordOf({ ...repaired, injectedRules: ['pause-chat1'] })).toMatchObject({ exitCode: 3, questions });
  });

  it('replays several files, and exits with the most severe code', async () => {
    const files = [written(repaired), written(failure)];
    const { terminal, printed } = fakeTerminal();
    expect(await replayFailures(files, { workers: '0' }, terminal)).toBe(1);
    expect(printed.join('\n')).toMatch(/no finding occurs\n.*its finding occurs: lost after/);
    expect(printed.join('\n').match(/^[✓✗?]|Next/gm)).toEqual(['Next', '✗']);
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
    expect(timeline.some((row: TimelineRow) => row.text.length > maxColumns)).toBe(true);
    for (const step of timeline) expect(printed).toContain(step.text);
  });

  it('lists only the events of a node, up to a time', async () => {
    const { timeline } = await recordOf(failure, { follow: 'c2', until: '60ms' });
    const { timeline: all } = await recordOf(failure, { until: '60ms' });
    expect(timeline).not.toEqual([]);
    expect(timeline.length).toBeLessThan(all.length);
    for (const step of timeline) expect(step.atUs).toBeLessThanOrEqual(60_000);
  });

  it('prints one object under --json', async () => {
    const { code, printed } = await replayed(failure, { json: true, follow: 'c2-4' });
    expect(code).toBe(1);
    expect(JSON.parse(printed)).toMatchObject({
      toolVersion,
      verdict: 'failed',
      exitCode: 1,
      answer: 'occurs',
      recorded: { check: 'overwritten', event: 42, digest: failure.digest },
      replayed: { verdict: 'failed', finding: { event: 42 }, digest: failure.digest },
      divergence: null,
      changes: { changed: 'nothing' },
      timeline: expect.arrayContaining([expect.objectContaining({ event: 42, mark: 'violation' })]),
    });
  });

  it('exits with 3 if a step names a node that the system lacks, also for a folder', async () => {
    const file = written(edited('"node":"c1"', '"node":"c99"', textOf({ ...failure, case: recorded })));
    const err = expect.stringMatching(/json:\d+:\d+: the case cannot run as recorded: .*"c99"/);
    expect(await tuttiHere('replay', file)).toMatchObject({ code: 3, err });
    expect((await tuttiHere('replay', dirname(file), '--workers', '0')).code).toBe(3);
  });

  it.each([
    ['protocol', edited(givenProtocol, '"protocol": "gone",\n  "mutant"'), /^F:\d+:15: there is no protocol "gone"/],
    ['mutant', edited('"ack-before-sync"', '"gone"'), /^F:\d+:13: chat-server has no mutant "gone"/],
  ])('says that the %s is gone', async (_, content, message) => {
    expect(await refused(content)).toMatch(message);
  });
});
