import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type ExplainRequest, explainFailure } from '../../../../src/cli/commands/explain.ts';
import { toolVersion } from '../../../../src/cli/terminal.ts';
import type { Failure } from '../../../../src/failures/failure.ts';
import { failureText } from '../../../../src/failures/file.ts';
import { shrink } from '../../../../src/failures/shrink/index.ts';
import { ackBeforeSync, failing, powerLoss } from '../../../support/failures.ts';
import { fakeTerminal } from '../../../support/fake-terminal.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const found = failing(powerLoss, '1', ackBeforeSync);
const shrunk = shrink(found.prepared, found.failure) as Failure;

async function explained(failure: Failure, options: ExplainRequest = {}) {
  const told: string[] = [];
  const { terminal, printed } = fakeTerminal((progress) => told.push(progress));
  const file = join(temporaryFolder({ 'f.json': failureText(failure) }), 'f.json');
  const code = await explainFailure(file, options, terminal);
  return { code, printed: printed.join('\n').replaceAll(file, 'F'), told: told.map((line) => line.replace(file, 'F')) };
}

describe('tutti explain', () => {
  it('prints the violation and the comparison with a run that holds', async () => {
    const { code, printed, told } = await explained(shrunk);
    expect(code).toBe(0);
    expect(printed).toMatch(/^✗ {2}explained {2}power-loss {2}chat-server\+ack-before-sync {2}4 elements\n/);
    expect(printed).toContain('  compare     the run holds without this: ');
    expect(printed).toMatch(/repeat {6}npx tutti explain F$/);
    expect(told[0]).toBe('F  replaying');
    expect(told.at(-1)).toBe('F  looking for the nearest run that holds');
  });

  it('prints one object under --json, whether the run fails or not', async () => {
    const { code, printed } = await explained(shrunk, { json: true });
    const told = JSON.parse(printed);
    expect(code).toBe(0);
    expect(told).toMatchObject({
      exitCode: 0,
      reproduced: true,
      violation: shrunk.violation,
      shrunk: false,
      copiesBeforeLoss: null,
      contrast: { kind: 'fault', omitted: null },
    });
    expect(told.contrast.rows.at(-1).failing.mark).toBe('violation');
    const { mutant: _, ...mended } = shrunk;
    const { code: other, printed: lost } = await explained(mended, { json: true });
    expect([other, JSON.parse(lost)]).toMatchObject([4, { exitCode: 4, reproduced: false }]);
  });

  it('exits with 4 if the run does not fail any more', async () => {
    const { mutant: _, ...mended } = shrunk;
    const { code, printed } = await explained({ ...mended, toolVersion });
    expect(code).toBe(4);
    expect(printed).toBe('F does not violate persisted/overwritten any more; to see what it does: npx tutti replay F');
  });

  it('says that the code has changed since, whether it still fails or not', async () => {
    const before = { ...shrunk, fingerprint: '0123456789abcdef', toolVersion };
    const changed = '  changed     the code under test has changed since the file was written';
    expect((await explained(before)).printed).toContain(`\n${changed}\n`);
    expect(JSON.parse((await explained(before, { json: true })).printed)).toMatchObject({ codeChanged: true });
    expect((await explained({ ...shrunk, toolVersion })).printed).not.toContain('changed');
    const { mutant: _, ...mended } = before;
    expect((await explained(mended)).printed).toMatch(/ any more; .*\n {2}changed {5}the code under test/);
  });

  it('runs it with the protocol of --protocol', async () => {
    const { printed } = await explained({ ...shrunk, protocol: 'gone.ts' }, { protocol: 'chat-server' });
    expect(printed).toMatch(/repeat {6}npx tutti explain F --protocol chat-server$/);
  });

  it('refuses a missing file', async () => {
    const none = explainFailure(join(temporaryFolder({}), 'none.json'), {}, fakeTerminal().terminal);
    await expect(none).rejects.toThrow('there is no such file');
  });
});
