import { basename, dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeFailureFile } from '../../../src/api/failures.ts';
import {
  loadFailure,
  loadProtocol,
  loadScenario,
  replay,
  reportText,
  shrink,
  simulate,
} from '../../../src/api/index.ts';
import { withForwardSlashes } from '../../../src/base/files/folders.ts';
import { failureFileName } from '../../../src/search/failures/file-names.ts';
import relay from '../../fixtures/protocols/sound-relay.ts';
import { ackBeforeSync, forgets, powerLoss, twoPeople } from '../../support/failures.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const lossy = {
  summary: 'Two people talk over a lossy network.',
  protocol: 'sound-relay',
  topology: { clients: 2, rooms: 1 },
  network: { loss: '10%' },
  workload: { broadcasts: 20 },
} as const;

describe('replay()', () => {
  it('repeats a failure, from its value and from its file', () => {
    const failure = simulate(forgets, { seed: 2 }).failure();
    if (failure === undefined) throw new Error('it fails with seed 2');
    expect(replay(failure).isReproduced).toBe(true);
    const folder = join(temporaryFolder(), 'new', 'folder');
    const file = writeFailureFile(failure, folder, failureFileName('forgets', failure.violation));
    expect(dirname(file)).toBe(withForwardSlashes(folder));
    expect(basename(file)).toBe('forgets-lost-power-loss.json');
    expect(loadFailure(file)).toEqual(failure);
    expect(replay(file)).toMatchObject({ isReproduced: true, isChanged: false });
  });

  it('reports that a failure is not reproduced', () => {
    const failure = simulate(powerLoss, ackBeforeSync).failure();
    if (failure === undefined) throw new Error('the mutant is caught');
    const { mutant, ...mended } = failure;
    expect(replay(mended)).toMatchObject({ hasRecordedFinding: false, violation: undefined });
  });

  it('needs the protocol of a failure if it does not ship with tutti', () => {
    const failure = simulate(lossy, { protocol: relay }).failure();
    if (failure === undefined) throw new Error('a relay is no match for a lossy network');
    expect(failure).toMatchObject({ protocol: 'sound-relay', fingerprint: '' });
    expect(() => replay(failure)).toThrow(
      'failure.protocol: sound-relay is not a built-in protocol\n  pass its file or the protocol object as an option: { protocol }',
    );
    expect(replay(failure, { protocol: relay }).isReproduced).toBe(true);
    const loaded = loadProtocol('test/fixtures/protocols/sound-relay.ts');
    expect(replay(failure, { protocol: loaded })).toMatchObject({ isReproduced: true, isChanged: false });
    const ofFile = simulate(lossy, { protocol: loaded }).failure();
    expect(ofFile).toMatchObject({ protocol: 'test/fixtures/protocols/sound-relay.ts' });
  });

  it('refuses other files', () => {
    expect(() => replay(twoPeople)).toThrow(`${twoPeople}:1:1: the file is not valid JSON`);
    expect(() => loadFailure('failures/none.json')).toThrow('failures/none.json: there is no such file');
  });
});

describe('shrink()', () => {
  it('shrinks runs and failures', () => {
    const run = simulate(loadScenario(lossy, { protocol: relay }));
    const small = shrink(run, { runs: 300 });
    expect(small.counterexample).toMatchObject({ isMinimal: true });
    expect(small.violation.key).toEqual(run.failure()?.violation.key);
    expect(replay(small, { protocol: relay }).isReproduced).toBe(true);
    const failure = run.failure();
    expect(failure && shrink(failure, { runs: 300, protocol: relay })).toEqual(small);
  });

  it('gives a counterexample that can be printed', () => {
    const small = shrink(simulate(forgets), { runs: 300 });
    const { description } = small.counterexample!.elements[0]!;
    expect(reportText(replay(small))).toMatch(/^1\) .*\n✗ forgets failed/s);
    expect(reportText(replay(small), { verbose: true })).toContain(description);
  });

  it('refuses a run that does not fail', () => {
    const run = simulate(twoPeople);
    expect(() => shrink(run)).toThrow('shrink: the run did not fail');
    const failure = simulate(powerLoss, ackBeforeSync).failure();
    if (failure === undefined) throw new Error('the mutant is caught');
    const { mutant, ...mended } = failure;
    expect(() => shrink(mended)).toThrow('shrink: the run no longer has the finding ');
  });
});
