import { it } from 'vitest';
import { describeLinux, expectSameOutput } from './compare.ts';

const files = { script: '#!/bin/sh -e\necho "$0 $1 $KEY"\ncp main copy\n' };

describeLinux('threads, child processes and execve', ['gcc'], () => {
  it('behave as on Linux', () => void expectSameOutput('clone.c', { files, seeds: [1, 2] }));
  it('behave so in a static binary', () => void expectSameOutput('clone.c', { files, flags: ['-static'] }));
});
