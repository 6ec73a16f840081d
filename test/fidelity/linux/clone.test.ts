import { it } from 'vitest';
import { describeLinux, expectSameOutput } from './compare.ts';

const files = { script: '#!/bin/sh -e\necho "$0 $1 $KEY"\ncp main copy\n' };
const childCrashes = ['SIGSEGV'];

describeLinux('threads, child processes and execve', ['gcc'], () => {
  it('behave as on Linux', () => void expectSameOutput('clone.c', { files, childCrashes, seeds: [1, 2] }));
  it('behave so in a static binary', () =>
    void expectSameOutput('clone.c', { files, childCrashes, flags: ['-static'] }));
});
