import { expect, it } from 'vitest';
import { LastWords } from '../../../../src/programs/machine/last-words.ts';

const python = `Traceback (most recent call last):
  File "/app/server.py", line 7, in <module>
    serve()
  File "/app/server.py", line 3, in parse
    return json.loads(line)
  File "/usr/lib/python3.11/json/__init__.py", line 346, in loads
    return _default_decoder.decode(s)
json.decoder.JSONDecodeError: Expecting value`;

const go = `panic: strings: negative Repeat count

goroutine 18 [running]:
strings.Repeat({0x4b, 0x1}, 0xffffffffffffffff)
\t/usr/local/go/src/strings/strings.go:538 +0x5c5
main.(*Store).save(0xc000012345, {0x0, 0x0})
\t/go/src/chat/store.go:21 +0x1d
main.serve(...)
\t/go/src/chat/main.go:40`;

const goWithLogger = `panic: tocommit(73) is out of range

goroutine 18 [running]:
go.uber.org/zap/zapcore.(*CheckedEntry).Write(0xc000012345, {0x0, 0x0, 0x0})
\t/go/pkg/mod/go.uber.org/zap@v1.17.0/zapcore/entry.go:234 +0x31c
go.uber.org/zap.(*SugaredLogger).Panicf(...)
\t/go/pkg/mod/go.uber.org/zap@v1.17.0/sugar.go:159
main.(*raftLogger).Panicf(0xc000012345, {0x4b, 0x1})
\t/go/src/chat/logger.go:101 +0x45
go.etcd.io/etcd/raft/v3.(*raftLog).commitTo(0xc000012345, 0x49)
\t/go/pkg/mod/go.etcd.io/etcd/raft/v3@v3.5.7/log.go:237 +0xf3`;

const node = `SyntaxError: Unexpected end of JSON input
    at JSON.parse (<anonymous>)
    at decode (/app/node_modules/codec/index.js:4:15)
    at Socket.onData (file:///app/server.mjs:12:3)
    at file:///app/server.mjs:30:1`;

const java = `Exception in thread "main" java.lang.RuntimeException: failed
\tat chat.Main.main(Main.java:9)
Caused by: java.lang.NumberFormatException: For input string: "x"
\tat java.base/java.lang.Integer.parseInt(Integer.java:668)
\tat chat.Parser.parse(Parser.java:14)`;

it.each([
  ['Python', python, { file: '/app/server.py', line: 3, functionName: 'parse' }],
  ['Go', go, { file: '/go/src/chat/store.go', line: 21, functionName: 'main.(*Store).save' }],
  ['Go, without the logger that panics', goWithLogger, { line: 237 }],
  ['Node', node, { file: '/app/server.mjs', line: 12, functionName: 'Socket.onData' }],
  ['Java', java, { file: 'Parser.java', line: 14, functionName: 'chat.Parser.parse' }],
  ['a package alone', node.split('\n').slice(0, 3).join('\n'), { line: 4, functionName: 'decode' }],
])("finds the innermost frame, if possible the user's, for %s", (_, output, frame) => {
  const lastWords = new LastWords();
  lastWords.add(`${python.replaceAll('server', 'earlier')}\n${output}`, 0);
  expect(lastWords.frameBefore(0)).toMatchObject(frame);
});

it.each([
  ['Node has only logged it', node, false],
  ['Python has only logged it', python.replace('<module>', 'handle'), false],
  ['Python has ended with it', python, true],
  ['Node has ended with it', `${node}\n\nNode.js v22.1.0`, true],
  ['Go has ended with it', go, true],
])('a stack that other output follows explains an exit only if it was fatal: %s', (_, output, isCause) => {
  const lastWords = new LastWords();
  lastWords.add(`${output}\nshutting down`, 0);
  expect(lastWords.frameBefore(0) !== undefined).toBe(isCause);
  expect(lastWords.errorBefore(0) !== undefined).toBe(isCause);
});

const rejection = `UnhandledPromiseRejection: This error originated either by throwing inside of an async function without a catch block, or by rejecting a promise which was not handled with .catch(). The promise rejected with the reason "Given object does not have a primary column".`;

it.each([
  [
    rejection,
    `\n${rejection}\n    at throwUnhandledRejectionsMode (node:internal/process/promises:392:7) {\n  code: 'A'\n}`,
  ],
  ['NotFound: no room', "\nNotFound: no room\n    at join (/app/server.js:3:9) {\n  status: 404,\n  room: 'a'\n}"],
  ['error: deadlock detected', "\nerror: deadlock detected\n    at parse (/app/server.js:3:9) {\n  code: '40P01'\n}"],
  ['TypeError: no room', "\nTypeError: no room\n    at join (/app/server.js:3:9) {\n  room: 'a'\n}"],
  ['no room', 'no room\n(Use `node --trace-uncaught ...` to show where the exception was thrown)'],
  ['Error: refused', '\n[TypeError: fetch failed] {\n  [cause]: Error: refused\n}'],
])('the uncaught error of Node follows its caret, whatever its name: %s', (error, output) => {
  const lastWords = new LastWords();
  lastWords.add(`${node}\n/app/server.js:3\n  throw error;\n  ^\n${output}\n\nNode.js v22.24.0`, 0);
  expect(lastWords.errorBefore(0)).toBe(error);
});

it('a rejection without a stack has no frame', () => {
  const lastWords = new LastWords();
  lastWords.add(`Error: no\n    at throwUnhandledRejectionsMode (node:internal/process/promises:392:7)`, 0);
  expect(lastWords.frameBefore(0)).toBeUndefined();
});

it('the line after the caret of an SQL error is no error', () => {
  const lastWords = new LastWords();
  lastWords.add(`${python}\nLINE 1: SELECT a\n               ^\nHINT: Perhaps you meant b.`, 0);
  expect(lastWords.errorBefore(0)).toBe('json.decoder.JSONDecodeError: Expecting value');
});
