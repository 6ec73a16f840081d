/** Loading an example for Linux needs its servers. `test/unit/scenario/case.test.ts` has the other scenarios. */
import { it } from 'vitest';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { expectCaseIsParsedBack } from '../../support/printed-case.ts';
import { portableFiles, shipped, shippedFiles } from '../../support/shipped.ts';

const examples = [...shippedFiles.keys()].filter((name) => !portableFiles.has(name));

describeLinux('a printed case', ['redis-server', 'postgres', 'nats-server', 'etcd', 'python3'], () => {
  it.each(examples)('is parsed back, for %s', (name) => expectCaseIsParsedBack(shipped(name)));
});
