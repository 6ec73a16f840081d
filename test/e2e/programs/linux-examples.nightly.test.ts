import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { catalogue } from '../../../src/scenario/fault-catalogue.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { inRotation } from '../../support/rotation.ts';
import { linuxFiles } from '../../support/shipped.ts';

const isLarge = (file: string) => /^large: true$/m.test(readFileSync(file, 'utf8'));
const examples = [...linuxFiles].filter(([, file]) => !isLarge(file));
const pages = examples.filter(([, file]) => file.includes('/web-chat/'));
const servers = examples.filter((example) => !pages.includes(example));

/** digests.test.ts checks the other faults of the catalogue. */
const pageFaults = catalogue.filter(({ chaosClass }) => chaosClass === 'tabs');

function endsAsExpected(name: string, file: string): void {
  const { verdict, findings, questions, unmet, faults } = simulate(file);
  expect({ verdict, unmet }, JSON.stringify({ findings, questions })).toEqual({ verdict: 'passed', unmet: [] });
  const shown = pageFaults.filter(({ scenario }) => scenario === name).map((fault) => fault.name);
  if (shown.length > 0) expect([...faults.keys()].sort()).toEqual(shown.sort());
}

it('each fault of a page has an example', () => {
  for (const { scenario } of pageFaults) expect(pages.map(([name]) => name)).toContain(scenario);
});

describeLinux('the example', ['redis-server', 'postgres', 'nats-server', 'etcd', 'python3'], () => {
  it.each(inRotation(4, servers))('%s ends as it expects', endsAsExpected);
});

describeLinux('the example with a browser', ['chromium'], () => {
  it.each(inRotation(2, pages))('%s ends as it expects', endsAsExpected);
});
