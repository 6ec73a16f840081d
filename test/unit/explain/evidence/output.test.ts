import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { factsAfter, missed, type Steps } from '../../../support/chat-evidence.ts';
import {
  c1,
  c2,
  c3,
  db,
  delivers,
  first,
  leaves,
  operation,
  passed,
  prints,
  restart,
  server,
  start,
  text,
  uploaded,
} from '../../../support/chat-trace.ts';
import type { PartialEntry as Entry } from '../../../support/trace.ts';

function printedAfter(...steps: Steps): readonly string[] {
  return factsAfter(steps, missed).match(/^\S+ prints: .*/gm) ?? [];
}

const printedBy = (...output: readonly Entry[]) => printedAfter(passed('c1-1'), uploaded('c1-2'), output);

/** Each file has the output of the real runtime, for an error in a library that line 3 of the project has called. */
it.each([
  ['python', 'json.decoder.JSONDecodeError: Expecting value', 'app.py:3'],
  ['node', 'Error: ENOENT: no such file', 'app.cjs:3'],
  ['go', 'panic: strings: negative Repeat count', 'app.go:3'],
  ['java', 'java.lang.NumberFormatException: For input string', 'App.java:3'],
  ['ruby', 'unexpected character', 'app.rb:3'],
  ['php', 'Uncaught RuntimeException: no room', 'app.php:3'],
  ['rust', 'ParseIntError { kind: InvalidDigit }', 'app.rs:3'],
])("a traceback of %s becomes its error and the project's last frame, however it is split", (name, error, frame) => {
  const output = readFileSync(`test/support/fixtures/tracebacks/${name}.txt`, 'utf8');
  for (const pieces of [[output], output.split(/(?<=\s)/)]) {
    const lines = printedBy(...pieces.map((piece) => prints(piece)));
    expect(lines).toEqual([expect.stringContaining(error)]);
    expect(/\(at (\S+)\)$/.exec(lines[0]!)?.[1]).toBe(frame);
  }
});

it.each([
  ['Ruby', "app.rb:3:in 'Object#load': no room (RuntimeError)\n\tfrom app.rb:4:in '<main>'\n"],
  [
    'PHP',
    'PHP Fatal error:  Uncaught Exception: no room in /app/app.php:3\nStack trace:\n#0 /app/app.php(4): load()\n',
  ],
  ['Rust', "thread 'main' panicked at app.rs:3:5:\nno room\nnote: run with `RUST_BACKTRACE=1` environment variable\n"],
])('an error of %s that names its own frame gets no frame of a caller', (_, output) => {
  expect(printedBy(prints(output))).toEqual([expect.stringMatching(/no room.* \(at app\.\w+:3\)$/)]);
});

it.each([
  ['c1', c1, 'send failed: socket hang up'],
  ['c2', c2, 'receive failed: Unterminated string in JSON'],
  ['c3', c3, 'TypeError: rooms is not iterable'],
  ['db', db, 'ERROR:  payload string too long'],
])('an error of %s is shown, whether or not the message came there', (name, node, error) => {
  expect(printedBy(prints(`${error}\n`, node))).toEqual([`${name} prints: ${error}`]);
});

it('each distinct error is shown once, with its count and the other nodes that print it', () => {
  const timeouts = [c2, c2, c3].map((node, nth) => prints(`error: timeout after ${nth}ms\n`, node));
  expect(printedBy(...timeouts, prints('error: one\nerror: two\n'))).toEqual([
    expect.stringMatching(/^c2 .* timeout .* c3.* of 2/),
    expect.stringContaining('error: one'),
    expect.stringContaining('error: two'),
  ]);
});

it('a client that has left shows its leave if it is the target, and never the errors of that leave', () => {
  const absence = (node: number) => [
    leaves(node),
    prints('receive failed: aborted\n', node),
    operation(node, { kind: 'connect' }),
  ];
  const facts = factsAfter([passed('c1-1'), absence(c3), absence(c2), uploaded('c1-2')], missed);
  expect(facts).toMatch(/^! c2 leaves \(goes offline\), until /m);
  expect(facts).not.toMatch(/c3|aborted/);
});

it('the error of a disconnect after the finding is not shown', () => {
  const later = [operation(c2, { kind: 'disconnect' }), prints('receive failed: aborted\n', c2)];
  const before = [passed('c1-1'), uploaded('c1-2'), passed('c1-3')];
  const event = start.length + before.flat().length;
  expect(factsAfter([...before, later], { ...missed, event, atUs: (event - 1) * 10_000 })).not.toContain('prints');
});

it('an error after the violation is not shown', () => {
  const before = [passed('c1-1'), uploaded('c1-2'), passed('c1-3')];
  const event = start.length + before.flat().length;
  const finding = { ...missed, event, atUs: (event - 1) * 10_000 };
  expect(factsAfter([...before, prints('error: too late\n')], finding)).not.toContain('prints');
});

it('an error from before the workload is shown only if the finding is too', () => {
  const error = prints('FATAL:  role "app" does not exist\n');
  expect(printedAfter(error, passed('c1-1'), uploaded('c1-2'))).toEqual([]);
  expect(printedAfter(error)).toHaveLength(1);
});

it('each program has at most three lines, and its errors come first', () => {
  const lines = ['c1-2 is queued', 'error: one', 'error: two', 'error: three', 'error: four'];
  expect(printedBy(...lines.map((line) => prints(`${line}\n`)), prints('error: five\n', db))).toEqual([
    ...lines.slice(1, 4).map((line) => `server prints: ${line}`),
    'db prints: error: five',
  ]);
});

it('errors of one shape stay apart if their codes differ', () => {
  expect(printedBy(prints('error: status 401\nerror: status 503\n'))).toHaveLength(2);
});

it('the line between two chained exceptions of Python is no error', () => {
  expect(printedBy(prints('During handling of the above exception, another exception occurred:\n'))).toEqual([]);
});

it('an error keeps its indented body', () => {
  expect(printedBy(prints('error: bad request\n  the room is full\n'))).toEqual([
    'server prints: error: bad request the room is full',
  ]);
});

it('other output is shown if it is new or names the message, but not if each start or each message has it', () => {
  const logged = (id: string) => [...uploaded(id), prints(`${id} is queued\n`), prints('row 7 is stored\n')];
  const handled = (id: string) => [...logged(id), ...first.answers(text(id)), delivers(c2, id)];
  const trouble = [...restart(server), prints('pid 2 starts\n'), prints('room is empty\n')];
  const lines = printedAfter(prints('pid 1 starts\n'), handled('c1-0'), handled('c1-1'), trouble, logged('c1-2'));
  expect(lines).toEqual([expect.stringContaining('room is empty'), expect.stringContaining('c1-2 is queued')]);
});
