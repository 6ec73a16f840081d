import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { runAlone } from '../support/single-program.ts';
import { describeLinux, expectSameOutput } from './compare.ts';

describeLinux('descriptors and sockets behave as on the real kernel', ['gcc'], () => {
  it.each(['descriptors.c', 'unix-sockets.c', 'inet-sockets.c'])('%s', (file) => void expectSameOutput(file));
});

describeLinux('sockets between machines', ['/usr/bin/python3'], () => {
  it('resolve names, carry streams over a lossy network, and warn about unknown hosts and UDP', () => {
    const exec = '/usr/bin/python3 two-machines.py';
    const programs = {
      main: { exec, after: ['echo'] },
      echo: { exec: `${exec} serve`, count: 2, balance: 'round-robin' },
    };
    const folder = fileURLToPath(new URL('programs', import.meta.url));
    const { lines, result } = runAlone(folder, '', { scenario: { programs, network: { loss: '5%' } } });
    expect(lines).toEqual(['all checked']);
    expect(result.warnings).toEqual(
      expect.arrayContaining([expect.stringContaining('"nowhere"'), expect.stringContaining('UDP to port 8125')]),
    );
  });
});
