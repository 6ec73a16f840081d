/** What a search does with an entry whose bug also occurs without a fault. */

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure } from '../../../src/api/index.ts';
import { tutti } from '../../support/command.ts';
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

/** Each message but the second is delivered, and some seeds have a crash before it. */
const skipsOne = {
  receive: `if (!message.id.endsWith('-2')) { ${deliver} }`,
  keys: { model: { faulty: 'all' }, chaos: ['crashes'] },
};

it('shrinks only the entry without a fault, and describes all', async () => {
  const folder = checkout(skipsOne);
  const { out } = await tuttiIn(folder, ['explore', '--test', 'random', '--seeds', '30', '--workers', '0', '--json']);
  const names = readdirSync(join(folder, 'failures')).filter((name) => /^flood-lost.*json$/.test(name));
  const isShrunk = (name: string) => loadFailure(join(folder, 'failures', name)).counterexample !== undefined;
  expect(names.map((name) => [name, isShrunk(name)])).toEqual([
    ['flood-lost-crashes.json', false],
    ['flood-lost-no-fault.json', true],
  ]);
  for (const { evidence } of JSON.parse(out).scenarios[0].entries) expect(evidence).not.toBeNull();
});

it('accepts a failure without a run, until its system changes', async () => {
  const folder = checkout({ receive: `console.log('receives'); ${skipsOne.receive}` });
  await tuttiIn(folder, ['run']);
  const file = join('failures', readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json')) ?? '');
  const hasRun = async () => {
    const { code, err } = await tutti(folder, ['accept', file, '--reason', 'Ticket 7.']);
    expect(code).toBe(0);
    return err.includes('receives');
  };
  expect(await hasRun()).toBe(false);
  writeFileSync(join(folder, '.env'), 'RELAY=on');
  expect(await hasRun()).toBe(true);
  rmSync(join(folder, '.env'));
  const source = join(folder, 'flood.ts');
  writeFileSync(source, readFileSync(source, 'utf8').replace("'receives'", "'receives now'"));
  expect(await hasRun()).toBe(true);
});
