import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  callSite,
  describeThrown,
  displayPath,
  errorOriginOf,
  isCalledByUser,
  registerGeneratedCode,
} from '../../../../src/simulator/sandbox/stack-trace.ts';

/** An error with a stack of these frames. */
function withFrames(...frames: readonly string[]): Error {
  const error = new Error('it broke');
  error.stack = ['Error: it broke', ...frames.map((frame) => `    at ${frame}`)].join('\n');
  return error;
}

const ours = `${resolve('src/simulator/simulator.ts')}:10:5`;
const builtIn = `${resolve('src/protocols/raft-chat/client.ts')}:20:7`;

describe('placeOf', () => {
  it('finds the place of an error of this very file', () => {
    expect(callSite(new Error('x'))).toMatch(/^test\/unit\/simulator\/sandbox\/stack-trace\.test\.ts:\d+:\d+$/);
  });

  it.each([
    ['a function', ['Process.receive (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    ['no function', ['/u/chat.ts:3:7'], '/u/chat.ts:3:7'],
    ['a constructor', ['new Chat (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    ['another name', ['Chat.a [as b] (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    ['an asynchronous one', ['async Chat.a (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    ['an anonymous asynchronous one', ['async /u/chat.ts:3:7'], '/u/chat.ts:3:7'],
    ['a URL', ['file:///u/my%20chat.ts:3:7'], '/u/my chat.ts:3:7'],
    ['a path with parentheses', ['Chat.a (/u/chat (2).ts:3:7)'], '/u/chat (2).ts:3:7'],
    ['evaluated code', ['eval (eval at make (/u/chat.ts:3:7), <anonymous>:1:1)'], '/u/chat.ts:3:7'],
    ['built-ins on top', ['Array.map (<anonymous>)', 'a (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    ['Node on top', ['read (node:fs:1:2)', 'node:internal/x:3:4', 'a (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    ['this package on top', [`Host.send (${ours})`, 'a (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    [
      'a loader on top',
      ['x (/u/node_modules/@swc/helpers/cjs/_ts_decorate.cjs:1:2)', 'a (/u/chat.ts:3:7)'],
      '/u/chat.ts:3:7',
    ],
    ['scripts without a file', ['evalmachine.<anonymous>:1:1', 'a (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    [
      'a built-in protocol',
      [`a (${builtIn})`, `b (${ours})`, 'c (/u/test.ts:1:1)'],
      'src/protocols/raft-chat/client.ts:20:7',
    ],
    ['a package called by the user', ['x (/u/node_modules/dep/a.js:1:2)', 'a (/u/chat.ts:3:7)'], '/u/chat.ts:3:7'],
    [
      'a package called by us',
      ['x (/u/node_modules/dep/a.js:1:2)', `b (${ours})`, 'a (/u/t.ts:1:1)'],
      '/u/node_modules/dep/a.js:1:2',
    ],
  ])('reads %s', (_, frames, place) => {
    expect(callSite(withFrames(...frames))).toBe(place);
  });

  it('knows no place where there is none', () => {
    expect(callSite(withFrames(`a (${ours})`, 'node:internal/x:1:1', 'Array.map (<anonymous>)'))).toBeUndefined();
    expect(callSite('text')).toBeUndefined();
    expect(callSite(undefined)).toBeUndefined();
    expect(callSite({ stack: 7 })).toBeUndefined();
    const sealed = {
      get stack() {
        throw new Error('no');
      },
    };
    expect(callSite(sealed)).toBeUndefined();
  });

  it('is not fooled by a message that looks like a stack', () => {
    const message = 'it broke\n    at a (/elsewhere.ts:1:1)';
    const error = Object.assign(new Error(message), { stack: `Error: ${message}\n    at b (/u/chat.ts:3:7)` });
    expect(callSite(error)).toBe('/u/chat.ts:3:7');
  });

  it('reads the place of code that the engine could not read', () => {
    const stack =
      '/u/chat.ts:2\nconst y = await x;\n          ^^^^^\n\nSyntaxError: no\n    at new Script (node:vm:1:1)';
    expect(callSite(Object.assign(new SyntaxError('no'), { stack }))).toBe('/u/chat.ts:2:11');
  });

  it('translates positions of files that were compiled', () => {
    registerGeneratedCode('/u/compiled.ts', {
      toSource: (line, column) => (line === 1 ? undefined : { line, column: column + 100 }),
      functionAt: () => undefined,
    });
    expect(callSite(withFrames('a (/u/compiled.ts:3:7)'))).toBe('/u/compiled.ts:3:107');
    expect(callSite(withFrames('a (/u/compiled.ts:1:7)'))).toBe('/u/compiled.ts:1:7');
  });
});

describe('isCalledByUser', () => {
  it('looks at the caller itself', () => {
    expect(isCalledByUser(withFrames('Array.map (<anonymous>)', 'a (/u/chat.ts:3:7)'))).toBe(true);
    expect(isCalledByUser(withFrames('node:internal/console:3:7', 'a (/u/chat.ts:3:7)'))).toBe(false);
    expect(isCalledByUser(withFrames(`a (${ours})`, 'a (/u/chat.ts:3:7)'))).toBe(false);
    expect(isCalledByUser(withFrames(`a (${builtIn})`, `a (${ours})`))).toBe(true);
    expect(isCalledByUser(withFrames('x (/u/node_modules/vitest/dist/x.js:1:1)', 'a (/u/chat.ts:3:7)'))).toBe(false);
  });

  it('suspects the user where the stack says nothing', () => {
    expect(isCalledByUser(withFrames())).toBe(true);
  });
});

describe('shownPath', () => {
  it('is relative inside the current folder, and absolute elsewhere', () => {
    expect(displayPath(resolve('src/api/index.ts'))).toBe('src/api/index.ts');
    expect(displayPath('/elsewhere/chat.ts')).toBe('/elsewhere/chat.ts');
    expect(displayPath(resolve('..x.ts'))).toBe('..x.ts');
  });
});

describe('describeThrown', () => {
  const cycle: Record<string, unknown> = {};
  cycle.self = cycle;

  it.each([
    [new TypeError('x is no function'), 'TypeError: x is no function'],
    [new Error('two\nlines'), 'Error: two'],
    [new Error(''), 'Error'],
    ['text', '"text"'],
    [7, '7'],
    [undefined, 'undefined'],
    [null, 'null'],
    [Symbol('s'), 'Symbol(s)'],
    [() => 1, 'a function'],
    [{ code: 7 }, '{"code":7}'],
    [cycle, 'something that cannot be shown'],
    ['x'.repeat(500), `"${'x'.repeat(198)}…`],
  ])('says %# in one short line', (thrown, line) => {
    expect(describeThrown(thrown)).toBe(line);
  });

  it('accepts values whose properties throw', () => {
    const { proxy, revoke } = Proxy.revocable({}, {});
    revoke();
    expect(describeThrown(proxy)).toBe('something that cannot be shown');
    expect(callSite(proxy)).toBeUndefined();
  });
});

it.each([
  ['async Log.parse [as load]', 'parse'],
  ['main.(*Store).save', 'save'],
  ['Socket.<anonymous>', undefined],
])('the origin of an error in %s has no class and no folder', (functionName, name) => {
  expect(errorOriginOf({ file: '/app/src/log.js', functionName })).toEqual({ function: name, file: 'log.js' });
});
