import { expect, it } from 'vitest';
import { runCase } from '../../../src/run/index.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

const die = (signal: string) => `sh -c 'kill -${signal} $$'`;
const pause = [{ at: '100ms', pause: 'main', for: '10ms' }];
const supervised = { restart: '100ms' };

/** The first process of the program executes `script` after `delay` seconds. Any process then stays alive. */
function runScript(script: string, program: object = {}, faults: readonly object[] = [], delay = 1) {
  const folder = temporaryFolder({
    'main.sh': `if [ ! -e started ]; then : > started; sleep ${delay}; ${script}\nfi; sleep infinity`,
  });
  const programs = { main: { exec: 'sh main.sh', ...program } };
  const options = { within: '15s', faults, scenario: { programs, heal: { within: '10s' } } };
  return runAlone(folder, '', options);
}

/** The statuses of the findings, once for each death, and those of the allowed exits. */
function judge(...args: Parameters<typeof runScript>) {
  const { result, allowedExits } = runCase(runScript(...args).runOptions);
  return {
    crashed: result.findings.flatMap(({ key, exitCount = 1 }) => Array(exitCount).fill(key.status ?? key.name)),
    allowed: allowedExits.map(({ key }) => key.status),
  };
}

describeLinux('the death of a child process', [], () => {
  it.each(['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP'])('of %s is a crash', (signal) => {
    const { findings, crashes, verdict } = runScript(die(signal.slice(3))).result;
    expect(verdict).toBe('failed');
    expect(findings.map(({ key }) => key)).toEqual([{ name: 'threw', program: 'main', status: signal }]);
    expect(findings[0]?.description).toMatch(new RegExp(`^main's child process \\w*sh crashes with ${signal}`));
    expect(crashes).toEqual([{ program: 'main', reason: expect.stringContaining(signal) }]);
  });

  it.each([
    ['by signals that stop it', ['TERM', 'KILL', 'QUIT', 'PIPE'].map(die).join('; '), {}],
    ['with an exit code', `sh -c 'exit 139'`, {}],
    [
      'in a ready check',
      ':',
      { ready: ['sh', '-c', `${die('SEGV')}; [ -e checked ] || { : > checked; kill -ABRT $$; }`] },
    ],
  ])('%s is no crash', (_, script, program) => {
    expect(judge(script, program)).toEqual({ crashed: [], allowed: [] });
  });

  it.each([
    ['of a grandchild', `(${die('BUS')}; :)`, {}, 'SIGBUS'],
    ['of an orphan', `(sh -c 'sleep 0.1; kill -BUS $$' &)`, {}, 'SIGBUS'],
    ['below a program that is process 1', die('BUS'), { init: false }, 'SIGBUS'],
    ['whose parent raises the same signal', `timeout 9 ${die('BUS')}`, {}, 'SIGBUS'],
    ['whose wrapper hides the status', `${die('BUS')}; exit 0`, supervised, 'SIGBUS'],
    ['whose wrapper passes on the status', `timeout 9 ${die('BUS')}; exit $?`, supervised, 135],
    ['whose wrapper cleans up first', `${die('BUS')}; status=$?; sleep 2; exit $status`, supervised, 135],
    ['whose wrapper has no supervisor', `${die('BUS')}; sleep 0.1; exit 135`, {}, 135],
    ['whose master gives up after SIGSEGV', `${die('SEGV')} || exit 1`, supervised, 1],
    ['whose master gives up', `${die('BUS')} || exit 1`, supervised, 1],
    ['of the program itself beside a live child', 'sleep 9 & kill -BUS $$', supervised, 'SIGBUS'],
  ])('%s is one finding', (_, script, program, status) => {
    expect(judge(script, program)).toEqual({ crashed: [status], allowed: [] });
  });

  it('is named by the exit that passes it on', () => {
    const [finding] = runScript(`${die('SEGV')}; exit $?`, supervised).result.findings;
    expect(finding?.description).toMatch(
      /^main crashes with exit code 139 after its child process \w+ died of SIGSEGV/,
    );
  });

  it('does not hide a later exit, or hide behind it', () => {
    expect(judge(`${die('BUS')}; sleep 2; exit 1`, supervised).crashed).toEqual(['SIGBUS', 1]);
  });

  it('is counted each time that a master replaces its worker', () => {
    expect(judge(`for each in 1 2 3; do ${die('ABRT')}; done`).crashed).toEqual(['SIGABRT', 'SIGABRT', 'SIGABRT']);
  });

  it.each([
    ['is allowed', die('ABRT'), [], ['SIGABRT']],
    ['is allowed once with its wrapper', `${die('ABRT')}; exit $?`, [], [134]],
    ['is not allowed for ever', `sleep 10; ${die('ABRT')}`, ['SIGABRT'], []],
    ['is never allowed with SIGSEGV', die('SEGV'), ['SIGSEGV'], []],
    ['is never allowed with SIGSEGV behind another exit code', `${die('SEGV')} || exit 1`, ['SIGSEGV'], [1]],
    ['is one finding with SIGSEGV and its wrapper', `${die('SEGV')}; exit $?`, [139], []],
  ])('after a fault %s', (_, script, crashed, allowed) => {
    expect(judge(script, supervised, pause)).toEqual({ crashed, allowed });
  });

  it.each([
    ['ABRT', [], ['SIGABRT']],
    ['SEGV', ['SIGSEGV'], []],
  ])('of SIG%s during a deploy', (signal, crashed, allowed) => {
    const script = `stop() { ${die(signal)}; sleep 0.5; exit 0; }; trap stop TERM; sleep 9 & wait`;
    expect(judge(script, supervised, [{ at: '2s', deploy: 'main' }])).toEqual({ crashed, allowed });
  });

  it.each([
    ['is a crash if the program goes on', `${die('ABRT')}`, ['SIGABRT'], []],
    ['is allowed if the program ends with it, and restarts', `${die('ABRT')}; exit $?`, [], [134]],
  ])('before the workload %s', (_, script, crashed, allowed) => {
    const program = { ...supervised, exec: ['sh', '-c', '[ -e started ] && : > up; exec sh main.sh'] };
    const ready = ['test', '-e', 'up'];
    expect(judge(`${script}; : > up`, { ...program, ready }, [], 0)).toEqual({ crashed, allowed });
  });
});
