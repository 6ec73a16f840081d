/** Shrinking keeps an entry's fault classes, even if its bug also occurs without a fault. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure } from '../../../src/api/index.ts';
import { checkout, deliver } from '../../support/gate.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';

it('shrinks an entry whose key occurs earlier in its run, before the fault', async () => {
  const keys = {
    workload: {},
    operations: [
      { at: '1ms', client: 'c1', broadcast: 'general' },
      { at: '2s', client: 'c2', broadcast: 'general' },
    ],
    faults: [{ at: '1s', crash: 'c3' }],
    model: { faulty: 'all' },
    known: [{ finding: 'threw', function: 'receive', after: 'no-fault', reason: 'Ticket 7.' }],
  };
  const receive = `${deliver} if (_ === host.id) throw new Error('own message');`;
  const folder = checkout({ receive, keys });
  const { out } = await tuttiIn(folder, ['explore', '--seeds', '1', '--workers', '0']);
  const file = 'failures/flood-threw-receive-crashes.json';
  expect(loadFailure(join(folder, file)).counterexample).toMatchObject({ isMinimal: true });
  expect(out).toContain(`npx tutti replay ${file}`);
  expect((await tuttiIn(folder, ['replay', file])).out).toContain('reproduced');
});
