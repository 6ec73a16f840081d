import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TcpSocket } from '../../../src/programs/linux/sockets/tcp.ts';
import { runAlone } from '../../support/single-program.ts';
import { compile, describeLinux, expectSameOutput } from './compare.ts';

describeLinux('descriptors and sockets behave as on the real kernel', ['gcc'], () => {
  it.each(['descriptors.c', 'unix-sockets.c', 'inet-sockets.c'])('%s', (file) => void expectSameOutput(file));
});

describeLinux('epoll', ['gcc'], () => {
  it('polls no idle socket', () => {
    const poll = vi.spyOn(TcpSocket.prototype, 'poll');
    onTestFinished(() => poll.mockRestore());
    expectSameOutput('idle-sockets.c');
    // The program waits once for each of its 300 connections.
    expect(poll.mock.calls.length).toBeLessThan(300 * 20);
  });
});

// Not compared with the real kernel, where port 53 needs privileges.
describeLinux('a UDP socket on port 53', ['gcc', 'sleep'], () => {
  it('gets its datagrams, and names still resolve', () => {
    const programs = { main: { exec: './main' }, peer: { exec: 'sleep 1000' } };
    const { lines } = runAlone(compile('name-server.c'), '', { scenario: { programs } });
    expect(lines).toEqual(['recv(server, buffer, 9, MSG_DONTWAIT): 3', 'gethostbyname("peer") != NULL: 1']);
  });
});

describeLinux('sockets between machines', ['/usr/bin/python3', 'sleep'], () => {
  it('resolve names, carry streams and datagrams over a lossy network, and warn about unknown hosts', () => {
    const exec = '/usr/bin/python3 two-machines.py';
    const programs = {
      main: { exec, after: ['echo'] },
      echo: { exec: `${exec} serve`, count: 2, balance: 'round-robin' },
      peer: { exec: 'sleep 1000', count: 2, balance: 'dns' },
    };
    const folder = fileURLToPath(new URL('programs', import.meta.url));
    const { lines, result } = runAlone(folder, '', { scenario: { programs, network: { loss: '5%' } } });
    expect(lines).toEqual(['all checked']);
    expect(result.warnings).toContainEqual(expect.stringContaining('"nowhere"'));
  });
});
