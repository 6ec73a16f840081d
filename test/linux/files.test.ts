import { it } from 'vitest';
import { describeLinux, expectSameOutput } from './compare.ts';

describeLinux('the file calls', ['gcc'], () => {
  it.each(['files', 'locks', 'mappings', 'inotify', 'direct-io'])('behave as on Linux: %s', (subject) => {
    expectSameOutput(`${subject}.c`);
  });
});
