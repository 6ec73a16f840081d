import { expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { describeLinux } from './compare.ts';

const scenario = 'test/fixtures/pages/virtualized/virtualized.yaml';

describeLinux('a virtualized list with markup', ['chromium'], () => {
  it('loses and alters nothing, and a new reader scrolls through all of it', () => {
    const { verdict, findings, questions } = simulate(scenario);
    expect({ verdict, findings, questions }).toEqual({ verdict: 'held', findings: [], questions: [] });
  });

  it('shows a hole in an older page', () => {
    const { findings } = simulate(scenario, { set: ['programs.server.env.BUG=hole'] });
    expect(findings).toMatchObject([{ kind: 'lost', description: expect.stringMatching(/^c1-s3 /) }]);
  });

  it('shares its room with a plain client', () => {
    const { verdict, findings, questions } = simulate(scenario.replace('virtualized.yaml', 'mixed.yaml'));
    expect({ verdict, findings, questions }).toEqual({ verdict: 'held', findings: [], questions: [] });
  });

  it('is an error if the selector matches the whole list', () => {
    const set = ['programs.client.env.MESSAGES="#room"'];
    expect(() => simulate(scenario, { set })).toThrow('several messages in one match');
  });
});
