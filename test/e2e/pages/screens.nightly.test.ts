import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defined } from '../../../src/base/assert.ts';
import { type RunOptions, runCase } from '../../../src/run/index.ts';
import { screensAt } from '../../../src/run/screens.ts';
import { isObservation, type Simulator, type TraceEntry } from '../../../src/simulator/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { factsOf } from '../../support/block.ts';
import { tutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { inRotation } from '../../support/rotation.ts';
import { statedOptions } from '../../support/run-options.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixtures = 'test/support/fixtures/screens';

/** An ordinary run, with its digest at the moment when the server has answered the message that is sent at 3 s. */
function runBeyondAnswerOfServer(options: RunOptions) {
  const printed: string[] = [];
  let simulator: Simulator;
  let answered: { readonly event: number; readonly digest: string } | undefined;
  const keepDigest = () => {
    answered ??= { event: simulator.events, digest: simulator.digest.hex() };
  };
  const record = (entry: TraceEntry) => {
    const { what, name, node, atUs } = entry;
    if (isObservation(entry, 'printed')) printed.push(entry.detail[0]);
    if (what === 'socket' && name === 'write' && node === 1 && atUs > 3_000_000) simulator.schedule(atUs, keepDigest);
  };
  runCase({
    ...options,
    tracer: { record },
    onStart(execution) {
      simulator = execution.simulator;
      simulator.schedule(4_000_000, () => simulator.stop());
    },
  });
  return { ...defined(answered, 'the answer of the server'), printed };
}

describeLinux('the screens of pages', ['chromium'], () => {
  it('show a finding, beside its block with the error of the page, and its traces', async () => {
    const folder = temporaryFolder();
    const { code, out } = await tutti('.', ['run', `${fixtures}/throws.yaml`, '--out', folder, '--reporter', 'json']);
    expect(code).toBe(1);
    const [entry] = scenarioOf(parseReport(readFileSync(join(folder, 'report.json'), 'utf8'))).entries;
    const steps = factsOf(entry);
    expect(steps).toMatch(/^c2 .*page error: TypeError: Cannot read properties of undefined/m);
    const picture = defined(/Screens +(\S+\.svg)/.exec(out)?.[1], 'the picture');
    const svg = readFileSync(picture, 'utf8');
    expect([...svg.matchAll(/<text.*?>(.*?)</g)].map(([, text]) => text).slice(-4)).toEqual([
      'c1, the sender of c1-2',
      'shows c1-2',
      'c2',
      'does not show c1-2; it belongs at the dashed line',
    ]);
    expect(svg.match(/<image width="800" height="600"/g)).toHaveLength(2);

    const traces = join(folder, 'traces');
    const traced = await tutti('.', ['replay', picture.replace(/svg$/, 'json'), '--playwright', traces]);
    expect(traced.out).toContain('the traced run still has this finding');
    expect(readdirSync(traces)).toEqual(['c1.zip', 'c2.zip', 'c3.zip']);
    expect(readFileSync(join(traces, 'c2.zip'), 'latin1')).toMatch(/^PK.*trace\.trace/s);
  });

  it('leave the run before their stop point as it is, show nothing later, and name the state of each browser', () => {
    const options = statedOptions(prepareScenario(`${fixtures}/states.yaml`, {}));
    const { event, digest, printed } = runBeyondAnswerOfServer(options);
    expect(printed).toContain('page error: the tab has crashed\n');
    const { pages, ...stopped } = screensAt(options, { event }, { messageId: 'c1-2', nodes: [] });
    expect(stopped).toMatchObject({ event, digest });
    expect(pages.map(({ png, ...page }) => ({ ...page, hasPicture: png !== undefined }))).toMatchObject([
      { name: 'c1', hasPicture: true, remark: undefined, sightings: [{ elements: [{ isPending: true }] }] },
      { name: 'c2', hasPicture: false, remark: 'its tab has crashed' },
      { name: 'c3', hasPicture: true, remark: 'the tab is hidden, so the user does not see this' },
      { name: 'c4', hasPicture: false, remark: 'its browser is closed, or is starting' },
      { name: 'c5', hasPicture: false, remark: 'its browser is paused' },
    ]);
  });
});

describeLinux('a wrong definition of a page', ['chromium'], () => {
  async function errorOf(command: string, scenario: string, ...sets: readonly string[]): Promise<string> {
    const words = [command, `${fixtures}/${scenario}`, '--out', temporaryFolder()];
    const { code, err } = await tutti('.', [...words, ...sets.flatMap((set) => ['--set', `programs.client.${set}`])]);
    expect(code, err).toBe(2);
    return err;
  }

  const mistakes = [
    ['explore', 'mistake.yaml', 'open', /user\.mjs:\d+:\d+: c1 cannot open its page.*\n.*getByText\('Sign in'\)/],
    ['explore', 'mistake.yaml', 'input', /user\.mjs:\d+:\d+: c1 cannot send a message.*\n.*getByLabel\('Say'\)/],
    ['explore', 'mistake.yaml', 'pending', /`pending` \(".own"\) still marks c1-/],
    ['explore', 'mistake.yaml', 'older', /c\d cannot load older messages.*\n.*getByText\('Load more'\)/],
    ['explore', 'mistake.yaml', 'list', /several messages in one match/],
    // A written fault comes first.
    ['run', 'throws.yaml', 'messages', /`messages` \(".message"\) matches no visible .*"ol > li.own > span.text"/],
    // `open` works only for a user who is logged out.
    ['run', 'reload.yaml', 'once', /c1 cannot open its page after a reload.*Your name/s],
  ] as const;

  it.each(inRotation(7, mistakes))('ends %s %s with a screenshot: %s', async (command, file, mistake, expected) => {
    const error = await errorOf(command, file, `env.MISTAKE=${mistake}`);
    expect(error).toMatch(expected);
    const screenshot = defined(/screenshot: (\S+)/.exec(error)?.[1], 'the screenshot');
    expect(readFileSync(screenshot, 'latin1')).toMatch(/^.PNG/);
  });

  it('names a selector that is no CSS', async () => {
    const error = await errorOf('run', 'mistake.yaml', 'env.MISTAKE=css');
    expect(error).toMatch(/user\.mjs:\d+:1: .* as `messages`, which is no CSS selector/);
  });

  it('asks for `exec:` under `run:`', async () => {
    const error = await errorOf('run', 'under-run.yaml');
    expect(error).toContain('calls definePage under `run:`');
  });
});
