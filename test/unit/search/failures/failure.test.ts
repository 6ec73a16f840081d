import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { divergenceWindowOf, eventCount, type Failure, failureOf } from '../../../../src/search/failures/failure.ts';
import { failureFileName, fileStemOf } from '../../../../src/search/failures/file-names.ts';
import { failureText, readFailure } from '../../../../src/search/failures/file-text.ts';
import { failing, failureOfSeed, forgets, preparedOf, twoPeople } from '../../../support/failures.ts';
import { recordedCase } from '../../../support/run-options.ts';

describe('a failure', () => {
  it('has the violation with names of nodes, and no absolute paths', () => {
    const failure = failing(forgets, '1').failure;
    expect(failure.finding).toMatchObject({ property: 'persisted', check: 'overwritten', event: 42 });
    expect(failure.case).toMatchObject({ seed: '1', pins: [] });
    expect(failureText(failure, 'f.json')).not.toContain(process.cwd());
  });

  it('is named after its scenario and its entry', () => {
    const { failure, prepared } = failing(forgets, '1');
    expect(failureFileName(fileStemOf(prepared), failure.finding)).toBe('forgets+ack-before-sync-lost-power-loss.json');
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
    const { prepared, failure: fresh } = failing(forgets, '1');
    const recorded = failureOf(prepared, recordedCase({ system: prepared, case: fresh.case })) as Failure;
    expect(recorded.digest).toBe(fresh.digest);
    for (const failure of [fresh, recorded]) {
      const text = failureText(failure, 'failures/f.json');
      const read = readFailure(text, 'failures/f.json') as Failure;
      expect(read).toEqual(failure);
      expect(failureText(failureOf(prepared, read.case)!, 'failures/f.json')).toBe(text);
    }
  });

  it.each([
    ['failures/f.json', `../${forgets}`],
    [join(tmpdir(), 'f.json'), `tutti:${forgets}`],
  ])('in %s names its scenario %s', (file, path) => {
    const text = failureText(failing(forgets, '1').failure, file);
    expect(JSON.parse(text).scenario).toBe(path);
    expect(readFailure(text, file)).toMatchObject({ scenario: forgets });
  });

  it('has a checkpoint for every event of a short run', () => {
    const { checkpoints, events } = failing(forgets, '1').failure;
    const { checkpoints: other } = failing(forgets, '2').failure;
    if (checkpoints === undefined || other === undefined) throw new Error('both have checkpoints');
    expect([checkpoints.every, eventCount(checkpoints)]).toEqual([1, events]);
    expect(divergenceWindowOf(checkpoints, checkpoints)).toBeUndefined();
    const divergence = divergenceWindowOf(checkpoints, other);
    expect(divergence?.by).toBe((divergence?.after ?? 0) + 1);
  });
});

describe('an invalid failure file', () => {
  const text = failureText(failing(forgets, '1').failure, 'f.json');
  const data = JSON.parse(text) as Record<string, unknown>;
  const changed = (more: object) => JSON.stringify({ ...data, ...more });

  it.each([
    ['breaks off', text.slice(0, 400), 'the file is incomplete'],
    ['is something else', '{ "a": 1 }', 'this is not a failure file'],
    ['is no JSON', 'name: x', 'the file is not valid JSON'],
    ['is newer', changed({ format: 99 }), 'the file has format 99, but this version of tutti reads format 9'],
    ['was edited: a case', changed({ case: { pins: 1 } }), 'case.pins: '],
    ['has programs', changed({ case: { programs: { main: { exec: 'true' } } } }), 'programs'],
    ['was edited: an unknown key', changed({ more: 1 }), 'unknown key "more"'],
    ['was edited: a misspelt key', text.replace('"parts"', '"prats"'), '"prats"; did you mean "parts"?'],
    ['was edited: a value', changed({ digest: 7 }), 'digest: Invalid input'],
  ])('because it %s', (_, wrong, message) => {
    const read = readFailure(wrong, 'f.json');
    expect(read).toMatchObject({ file: 'f.json' });
    expect((read as { message: string }).message).toContain(message);
  });

  it.each(['oops', "'a'", 'tru', '01', '1,', '[1,]', '"a\\x"', '"a', '"a\tb"', '1 // why', '<<<<<<< HEAD', '\u00a01'])(
    'has the line of its syntax error: %s',
    (value) => {
      const wrong = `{\n  "format": 11,\n  "case": { "seed": ${value} },\n  "finding": {}\n}\n`;
      expect(readFailure(wrong, 'f.json')).toMatchObject({ line: 3, message: 'the file is not valid JSON' });
    },
  );

  it('is incomplete wherever it breaks off', () => {
    const whole = '{\n  "a": [-1.5e3, true, null],\n  "b": { "c": "\\u00e4\\"}" }\n}';
    for (let length = 0; length < whole.length; length++) {
      const part = whole.slice(0, length);
      const line = part.split('\n').length;
      expect(readFailure(part, 'f.json'), part).toMatchObject({ line, message: 'the file is incomplete' });
    }
  });
});
