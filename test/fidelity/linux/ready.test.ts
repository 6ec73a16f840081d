import { expect, it } from 'vitest';
import { reasonOf } from '../../support/results.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

function runWith(main: object) {
  const programs = { main, next: { exec: 'echo next', after: ['main'] } };
  return runAlone(temporaryFolder(), '', { scenario: { programs, heal: { within: '50s' } } });
}

describeLinux('a command in ready', [], () => {
  it("repeats until it passes, with the program's user, environment and files", () => {
    const main = {
      exec: 'sleep 7; echo up; echo 70 word > state; sleep 1000',
      ready: 'echo hidden; test "$(cat state)" = "$(id -u) $KEY"',
      user: 70,
      env: { KEY: 'word' },
    };
    const { lines, result } = runWith(main);
    expect(lines.slice(0, 2)).toEqual(['up', 'next']);
    expect(runWith(main).result.digest).toBe(result.digest);
  });

  it.each([
    ['echo no leader >&2; exit 3', /^main is not ready.*next cannot start.*`echo`.*exit code 3: "no leader"/],
    ['echo waits; sleep 1000', /^main is not ready.*`echo`.*does not end.*"waits"/],
  ])('is reported with its output if it never passes: %s', (ready, reason) => {
    const { result } = runWith({ exec: 'sleep 1000', ready });
    expect(result).toMatchObject({ verdict: 'failed', stuck: { cause: 'not-ready', nodes: ['main'] } });
    expect(reasonOf(result)).toMatch(reason);
  });

  it.each(['KEY=secret test secret = 1 && true', 'test secret = 1'])('is named without its arguments: %s', (ready) => {
    const reason = reasonOf(runWith({ exec: 'sleep 1000', ready }).result);
    expect(reason).toContain('`test`');
    expect(reason).not.toContain('secret');
  });

  it('ends with the program, and runs again after the restart', () => {
    const exec = 'if [ -e first ]; then sleep 1000; fi; touch first; sleep 6';
    const { lines } = runWith({ exec, ready: 'sleep 2', restart: '1s' });
    expect(lines.join()).toMatch(/exit code 0.*next/);
  });

  it('is an error of the scenario if its binary is missing', () => {
    expect(() => runWith({ exec: 'sleep 1', ready: 'no-such-check -q' })).toThrow('no-such-check is not on the PATH');
  });
});
