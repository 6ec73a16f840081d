import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { portableFiles, shippedFiles } from '../support/shipped.ts';
import { describeLinux } from './compare.ts';

const isLarge = (file: string) => /^large: true$/m.test(readFileSync(file, 'utf8'));
const examples = [...shippedFiles].filter(([name, file]) => !portableFiles.has(name) && !isLarge(file));
const pages = examples.filter(([, file]) => file.includes('/web-chat/'));
const servers = examples.filter((example) => !pages.includes(example));

function endsAsExpected(_name: string, file: string): void {
  const { verdict, findings, questions, unmet } = simulate(file);
  expect({ verdict, unmet }, JSON.stringify({ findings, questions })).toEqual({ verdict: 'held', unmet: [] });
}

describeLinux('the example', ['redis-server', 'postgres', 'nats-server', 'etcd', 'python3'], () => {
  it.each(servers)('%s ends as it expects', endsAsExpected);
});

describeLinux('the example with a browser', ['chromium'], () => {
  it.each(pages)('%s ends as it expects', endsAsExpected);
});
