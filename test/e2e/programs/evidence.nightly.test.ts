import { expect, it } from 'vitest';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { expectInOrder, factsOf } from '../../support/block.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

describeLinux('a row that Postgres has rolled back', ['initdb'], () => {
  it('has the error of Postgres, and is at most bytes in a file', async () => {
    const scenario = 'test/support/fixtures/evidence/rejected-row/tutti.yaml';
    const [entry] = scenarioOf(await reportOf('.', 'run', scenario, '--out', temporaryFolder())).entries;
    expectInOrder(factsOf(entry), /^c1 → db .*c1-2/, /^db → c1 .*payload string too long/);
    for (const { text } of entry?.custody ?? []) expect(text).toMatch(/as bytes in|^No write/);
    expect(entry?.fix).toBeUndefined();
  });
});
