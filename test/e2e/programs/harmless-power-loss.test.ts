/** A test is redundant only if its power loss has met neither unsynced data nor a message in flight. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withTests } from '../../support/cases.ts';
import { chatProgram } from '../../support/fixture-chat.ts';
import { simulateChanged } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it.each([
  { met: 'nothing', traits: '', isHarmless: true },
  { met: 'a message in flight', traits: 'slow', isHarmless: false },
  { met: 'unsynced data', traits: 'pid-file', isHarmless: false },
])('a power loss that meets $met', ({ traits, isHarmless }) => {
  const scenario = {
    programs: {
      server: chatProgram('server', traits),
      client: { ...chatProgram('client', traits), role: 'client', count: 2, after: ['server'] },
    },
    topology: { rooms: ['general'] },
    heal: { within: '20s' },
  };
  const phase = {
    operations: [{ at: '1s', client: 'c1', broadcast: 'general' }],
    faults: [{ at: '2s', 'power-loss': 'server', restart: '100ms' }],
  };
  const file = join(temporaryFolder({ 'chat.yaml': JSON.stringify(scenario) }), 'chat.yaml');
  const { tests } = simulateChanged(file, (given) => withTests(given, { 'loses-power': [phase] }));
  expect(tests).toMatchObject([{ hasHarmlessPowerLoss: isHarmless }]);
});
