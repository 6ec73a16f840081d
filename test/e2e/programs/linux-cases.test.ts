/** Loading an example for Linux needs its servers. `test/unit/scenario/case.test.ts` has the other scenarios. */
import { it } from 'vitest';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { expectCaseIsParsedBack } from '../../support/printed-case.ts';
import { linuxFiles, shipped } from '../../support/shipped.ts';

const examples = [...linuxFiles.keys()];

describeLinux('a printed case', ['redis-server', 'postgres', 'nats-server', 'etcd', 'python3'], () => {
  it.each(examples)('is parsed back, for %s', (name) => expectCaseIsParsedBack(shipped(name)));
});
