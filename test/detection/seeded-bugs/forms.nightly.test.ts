/** Scripts wait for events. So they keep their effect in a chat that is slow, throttles, rejects, or logs in late. */

import { describe, expect, it } from 'vitest';
import { inRotation } from '../../support/rotation.ts';
import { type Form, forms, ReferenceSystem } from './systems.ts';

/** By mistake, a test that exposes it. */
const exposures = {
  reconnects: 'reconnects/client',
  'with-a-backlog': 'is-away-with-a-backlog/client',
  'write-fails': 'write-fails/store',
};

describe.each(inRotation(4, Object.keys(forms) as Form[]))('the %s chat', (form) => {
  it('passes, each test has its effect, and mistakes are found', () => {
    const system = new ReferenceSystem(form);
    const tests = ['connection-is-reset/front/client', ...Object.values(exposures)];
    expect(system.run(tests)).toMatchObject({ verdict: 'passed', questions: [] });
    for (const [mistake, test] of Object.entries(exposures)) {
      const isFound = [1, 2, 3].some((seed) => system.run([test], { mistake, seed }).verdict === 'failed');
      expect.soft(isFound, mistake).toBe(true);
    }
  });
});
