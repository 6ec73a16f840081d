import { expect, it } from 'vitest';
import { reasonOf } from '../../support/results.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

/** Like Postgres on a full disk: the main process replaces a child that aborts, and never exits itself. */
function supervise(condition: string, others = {}, faults = [{ at: '0s', 'disk-full': 'main', for: '20s' }]) {
  const child = 'sleep 0.05; echo "[$$] PANIC: no space left"; kill -ABRT $$';
  const script = `while ${condition}; do sh -c '${child}' 2> /dev/null; done; echo recovered; sleep infinity`;
  const { lines, result } = runAlone(temporaryFolder({}), '', {
    within: '30s',
    scenario: {
      programs: { main: { exec: ['sh', '-c', `sleep 0.1; ${script}`] }, ...others },
      heal: { within: '30s' },
    },
    faults,
  });
  return { lines, result, crashes: lines.filter((line) => line.includes('PANIC')).length };
}

describeLinux('a crash loop of child processes', [], () => {
  it('is slowed down and named, and the program recovers when the fault ends', () => {
    const { lines, result, crashes } = supervise('! touch file 2> /dev/null');
    expect(crashes).toBeLessThan(25);
    expect(lines).toContain('recovered');
    expect(result.findings).toEqual([]);
    expect(result.warnings).toEqual([expect.stringMatching(/crash loop.*SIGABRT after "PANIC: no space left"/)]);
  });

  it('is the cause of a stuck run if it never ends', () => {
    const { result } = supervise('true', { app: { exec: 'sleep infinity', after: ['main'] } });
    expect(result.stuck).toMatchObject({ cause: 'crash-loop', nodes: ['main'] });
    expect(reasonOf(result)).toMatch(
      /main is in a crash loop: its child processes crashed \d+ times, last with SIGABRT/,
    );
  });

  it('is not slowed down while messages arrive', () => {
    const folder = temporaryFolder({
      'server.cjs': `require('net').createServer((socket) => socket.on('data', (data) => {
        require('child_process').spawnSync('sh', ['-c', 'kill -SEGV $$']);
        socket.write(data);
      })).listen(80);`,
      'client.cjs': `const { user } = require('tutti/user');
        const socket = require('net').connect(80, 'main').setEncoding('utf8');
        require('readline').createInterface(socket).on('line', (text) => {
          user.acknowledged(text);
          user.delivered('general', text);
        });
        user.on('broadcast', ({ text }) => socket.write(text + '\\n'));`,
    });
    const scenario = {
      programs: { main: { exec: 'node server.cjs' }, client: { run: './client.cjs', role: 'client', after: ['main'] } },
      topology: { rooms: ['general'] },
      guarantees: { to: 'connected' },
      workload: { broadcasts: 20, every: '100ms' },
      operations: [],
    };
    const { findings, warnings } = runAlone(folder, '', { scenario }).result;
    expect(findings).toMatchObject([{ key: { name: 'threw', program: 'main', status: 'SIGSEGV' } }]);
    expect(findings[0]?.exitCount).toBeGreaterThanOrEqual(20);
    expect(warnings).toEqual([]);
  });

  it('explains the single crashes, if no fault does', () => {
    const { findings } = supervise('true', { app: { exec: 'sleep infinity', after: ['main'] } }, []).result;
    expect(findings.map(({ check, causedBy }) => [check, causedBy !== undefined])).toEqual([
      ['crash-loop', false],
      ['threw', true],
    ]);
  });
});
