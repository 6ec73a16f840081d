import { describe, expect, it } from 'vitest';
import { eventCount, type Failure, failureOf, firstDifference } from '../../../../src/search/failures/failure.ts';
import { failureFileName, fileStemOf } from '../../../../src/search/failures/file-names.ts';
import { failureText, readFailure } from '../../../../src/search/failures/file-text.ts';
import { type PreparedScenario, prepare } from '../../../../src/search/load/prepare.ts';
import { failing, failureOfSeed, forgets, preparedOf, twoPeople } from '../../../support/failures.ts';
import { materialize } from '../../../support/schedules.ts';

describe('a failure', () => {
  it('has the violation with names of nodes, and no absolute paths', () => {
    const failure = failing(forgets, '1').failure;
    expect(failure.violation).toMatchObject({ property: 'persisted', check: 'overwritten', event: 42 });
    expect(failure.schedule).toEqual({ base: { seed: '1' }, overrides: [] });
    expect(failureText(failure)).not.toContain(process.cwd());
  });

  it('is named after its scenario and its entry', () => {
    const { failure, prepared } = failing(forgets, '1');
    expect(failureFileName(fileStemOf(prepared), failure.violation)).toBe(
      'forgets+ack-before-sync-lost-power-loss.json',
    );
  });

  it('has a file name that is no path, and that differs even if its parts are long or not ASCII', () => {
    const long = 'x'.repeat(300);
    const names = ['../../a', 'Übel', 'Öbel', `${long}a`, `${long}b`].map((name) =>
      failureFileName(name, { key: { name }, faults: [] }),
    );
    for (const name of names) expect(name).toMatch(/^[\w-]{1,200}\.json$/);
    expect(new Set(names).size).toBe(names.length);
  });

  it('is undefined for a run that passes', () => {
    expect(failureOfSeed(preparedOf(twoPeople), '1')).toBeUndefined();
  });

  it('survives writing and reading, and fails in the same way again', () => {
    const prepared = preparedOf(forgets);
    const fresh = failing(forgets, '1').failure;
    const schedule = materialize({ ...prepared, schedule: fresh.schedule });
    const told = failureOf(prepared, schedule, 'tutti 0') as Failure;
    expect(told.digest).toBe(fresh.digest);
    for (const failure of [fresh, told]) {
      const read = readFailure(failureText(failure), 'f.json');
      expect(read).toEqual(failure);
      const again = prepare({
        file: 'f.json',
        scenarioFile: failure.scenarioFile,
        text: JSON.stringify((read as Failure).scenario),
        mergeBase: (read as Failure).mergeBase,
      }) as PreparedScenario;
      expect(failureOf(again, (read as Failure).schedule, 'tutti 0')).toEqual(failure);
    }
  });

  it('has a checkpoint for every event of a short run', () => {
    const { checkpoints, events } = failing(forgets, '1').failure;
    const { checkpoints: other } = failing(forgets, '2').failure;
    if (checkpoints === undefined || other === undefined) throw new Error('both have checkpoints');
    expect([checkpoints.every, eventCount(checkpoints)]).toEqual([1, events]);
    expect(firstDifference(checkpoints, checkpoints)).toBeUndefined();
    const divergence = firstDifference(checkpoints, other);
    expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
  });
});

describe('an invalid failure file', () => {
  const text = failureText(failing(forgets, '1').failure);
  const data = JSON.parse(text) as Record<string, unknown>;
  const changed = (more: object) => JSON.stringify({ ...data, ...more });

  it.each([
    ['breaks off', text.slice(0, 400), 'the file is incomplete'],
    ['is something else', '{ "a": 1 }', 'this is not a failure file'],
    ['is no JSON', 'name: x', 'the file is not valid JSON'],
    ['is newer', changed({ format: 9 }), 'the file has format 9, but this version of tutti reads format 8'],
    ['was edited: a schedule', changed({ schedule: { base: 'plian', overrides: [] } }), 'schedule.base: Invalid input'],
    ['was edited: an unknown key', changed({ more: 1 }), 'unknown key "more"'],
    ['was edited: a misspelt key', text.replace('"overrides"', '"overides"'), '"overides"; did you mean "overrides"?'],
    ['was edited: a value', changed({ digest: 7 }), 'digest: Invalid input'],
  ])('because it %s', (_, wrong, message) => {
    const read = readFailure(wrong, 'f.json');
    expect(read).toMatchObject({ file: 'f.json' });
    expect((read as { message: string }).message).toContain(message);
  });
});
