import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { causesOf } from '../../support/results.ts';

const scenario = 'test/support/fixtures/pages/virtualized/virtualized.yaml';

describeLinux('a virtualized list with markup', ['chromium'], () => {
  it('loses and alters nothing, and a fresh client scrolls through all of it', () => {
    const { verdict, findings, questions } = simulate(scenario);
    expect({ verdict, findings, questions }).toEqual({ verdict: 'passed', findings: [], questions: [] });
  });

  it('shows a hole in an older page', () => {
    const { findings } = simulate(scenario, { set: ['programs.server.env.BUG=hole'] });
    expect(causesOf(findings)).toMatchObject([{ kind: 'lost', description: expect.stringMatching(/^c1-s3 /) }]);
  });

  it('shares its room with a plain client', () => {
    const { verdict, findings, questions } = simulate(scenario.replace('virtualized.yaml', 'mixed.yaml'));
    expect({ verdict, findings, questions }).toEqual({ verdict: 'passed', findings: [], questions: [] });
  });
});

describeLinux('a page that only one tab may use', ['chromium'], () => {
  const runWith = (bug: string) =>
    simulate('test/support/fixtures/pages/one-tab/one-tab.yaml', { set: [`programs.server.env.BUG=${bug}`] });

  it('passes, because the user opens the room again', () => {
    expect(runWith('none')).toMatchObject({ verdict: 'passed' });
  });

  it('shows a history that is lost behind a full box', () => {
    expect(causesOf(runWith('forgets').findings)).toMatchObject([
      { description: expect.stringMatching(/^c1-s1 has vanished/) },
    ]);
  });

  it('is not reloaded after it has gone blank', () => {
    expect(runWith('blank')).toMatchObject({ verdict: 'failed' });
  });
});

describeLinux('a page that rejects a message', ['chromium'], () => {
  it('passes with a rejection, and its notice counts as not checked', () => {
    expect(simulate('test/support/fixtures/screens/rejection.yaml')).toMatchObject({
      verdict: 'passed',
      outcomes: { acknowledged: 2, rejected: 1, unknown: 0 },
      uncheckedEntries: { count: 1, example: 'Slow down' },
    });
  });
});
