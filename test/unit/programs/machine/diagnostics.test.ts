import { describe, expect, it } from 'vitest';
import { Diagnostics } from '../../../../src/programs/machine/diagnostics.ts';
import type { Exit } from '../../../../src/programs/machine/guest.ts';

function afterCrash(writes: readonly string[], exit: Partial<Exit> = {}, exitUs = 0) {
  const diagnostics = new Diagnostics('server', () => false);
  for (const text of writes) diagnostics.printed(text, 0);
  diagnostics.exited({ type: 'exited', code: 1, ...exit }, true, exitUs);
  return { output: diagnostics.output, reason: diagnostics.exitDescription };
}

const times = (count: number, lines: (nth: number) => string) =>
  Array.from({ length: count }, (_, nth) => lines(nth)).join('\n');
const log = times(20, (nth) => `request ${nth}`);
const pythonFrames = times(20, (nth) => `  File "/app/a.py", line ${nth}, in f\n    f(${nth})\n    ^^^^`);
const traceback = `Traceback (most recent call last):\n${pythonFrames}`;
const goroutines = times(200, (nth) => `\ngoroutine ${nth} [select]:\nmain.wait(0x${nth})\n\t/app/b.go:${nth} +0x25`);
const javaFrames = times(30, (nth) => `\tat Log.open(Log.java:${nth})`);

describe.each([
  ["KeyError: 'a'", `${traceback}\nKeyError: 'a'`, 'line 19'],
  ['_queue.Empty', `${traceback}\nKeyError: 'a'\n\nDuring handling:\n\n${traceback}\n_queue.Empty`, 'line 19'],
  ['TypeError: no', `  + Exception Group Traceback (most recent call last):\n    | TypeError: no\n    +---`, 'Group'],
  [
    'panic: no leader',
    `panic: no leader\n\ngoroutine 1 [running]:\nmain.main()\n\t/app/a.go:5\n${goroutines}`,
    'a.go:5',
  ],
  [
    'TypeError [ERR_INVALID_URL]: Invalid URL',
    `TypeError [ERR_INVALID_URL]: Invalid URL\n    at a.js:1:1 {\n${times(9, (nth) => `  key${nth}: 1,`)}\n}\n\nNode.js v22.1.0`,
    'a.js:1:1',
  ],
  [
    'java.lang.NullPointerException',
    `Exception in thread "main" java.lang.NullPointerException\n${javaFrames}`,
    'java:0',
  ],
  [
    'java.io.IOException: closed',
    `Exception in thread "main" java.lang.Error: x\n${javaFrames}\nCaused by: java.io.IOException: closed\n${javaFrames}`,
    'Exception in thread',
  ],
  [
    'Error: not yet valid',
    '[TypeError: fetch failed] {\n  [cause]: Error: not yet valid\n      at a.js:1:1\n}\n\nNode.js v24.1.0',
    'a.js:1:1',
  ],
  ['FATAL:  could not write', `00:00:01 UTC [2] FATAL:  could not write\n${log}`, 'request 19'],
])('last words with %s', (error, words, context) => {
  const text = `${log}\n${words}\n`;

  it('give the reason of the crash, and are quoted briefly', () => {
    const { output, reason } = afterCrash([text]);
    expect(reason).toBe(error);
    expect(output.join('\n')).toContain(error);
    expect(output.join('\n')).toContain(context);
    expect(output.length).toBeLessThan(12);
  });

  it('are the same if they are written line by line', () => {
    expect(afterCrash(text.split('\n'))).toEqual(afterCrash([text]));
  });
});

it('quotes the first and the last lines of a long output in an unknown format', () => {
  const diagnostics = new Diagnostics('server', () => false);
  diagnostics.printed(log, 0);
  diagnostics.printed(`** exception exit: badarg\n${times(20, (nth) => `#${nth} call`)}`, 500_000);
  expect([diagnostics.output[0], diagnostics.output.at(-1)]).toEqual(['** exception exit: badarg', '#19 call']);
});

it('explains an exit with the last line, if no line names an error', () => {
  expect(afterCrash(['starting', 'no such table']).reason).toMatch(/exit code 1 .*no such table/);
});

it('names the signal beside the error, and the type of an uncaught exception', () => {
  expect(afterCrash(['[7] PANIC: no space'], { signal: 'SIGABRT' }).reason).toMatch(/SIGABRT .*"PANIC: no space"/);
  const error = { name: 'TypeError', message: 'no room\nat all', stack: '' };
  expect(afterCrash(['Error: timeout'], { error }).reason).toBe('TypeError: no room');
});

it('does not explain an exit with an old error', () => {
  expect(afterCrash(['Error: timeout'], {}, 5_000_000).reason).toBe('exit code 1');
});
