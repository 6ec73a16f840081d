import { it } from 'vitest';
import { describeLinux, expectSameOutput } from './compare.ts';

describeLinux('old and rare calls', ['gcc'], () => {
  it('behave as on Linux', () => expectSameOutput('rare-calls.c'));
});
