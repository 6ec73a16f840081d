/** Generated programs of promises, `await`, ticks and timers print the same order as a protocol as in real Node. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { resultsOf } from './in-both.ts';

/** Each `@` becomes a number of its own. */
const { statements } = fc.letrec<Record<'value' | 'statement' | 'statements' | 'body' | 'iterable' | 'item', string>>(
  (tie) => {
    const depth = { maxDepth: 4, depthIdentifier: 'program' };
    const form = (text: string) => {
      const parts = text
        .split(/<(\w+)>/)
        .map((part, nth) => (nth % 2 === 0 ? fc.constant(part) : tie(part as 'value')));
      return fc.tuple(...parts).map((all) => all.join(''));
    };
    const oneOf = (simple: string[], others: string[]) =>
      fc.oneof(depth, fc.constantFrom(...simple), ...others.map(form));
    const listOf = (item: fc.Arbitrary<string>) =>
      fc.array(item, { minLength: 1, maxLength: 3 }).map((all) => all.join('; '));
    return {
      value: oneOf(
        ['@', 'Promise.resolve(@)', 'Promise.reject(@)', '({ then: (resolve) => resolve(@) })', 'new Promise(later)'],
        [
          'Promise.resolve(<value>)',
          'new Promise((resolve) => resolve(<value>))',
          'new Promise((resolve) => process.nextTick(() => resolve(<value>)))',
          'Promise.resolve(<value>).then(() => (print(@), <value>))',
          'Promise.resolve(<value>).catch(() => (print(@), <value>))',
          'Promise.resolve(<value>).finally(() => (print(@), <value>))',
          'Subclass.resolve(<value>).then(() => <value>)',
          'Promise.try(() => <value>)',
          'Promise.all([<value>, <value>])',
          'Promise.allSettled([<value>, <value>])',
          'Promise.race([<value>, <value>])',
          'Promise.any([<value>, <value>])',
          '(async () => { <body>; return <value>; })()',
          '(async () => { <body>; })()',
          '(async () => { <body>; throw @; })()',
          'promisify((done) => queueMicrotask(() => done(null, @)))()',
        ],
      ),
      statement: oneOf(
        ['print(@)', 'count(@)'],
        [
          'watch(<value>, @)',
          'watch(<value>, @)',
          'process.nextTick(() => { <statements> })',
          'queueMicrotask(() => { <statements> })',
          'later(() => { <statements> })',
          '{ const each = (async function* () { <item> })(); watch(each.next(), @); watch(each.next(), @); watch(each.return(@), @); }',
          '{ const each = (async function* () { <item> })(); watch(each.next(), @); watch(each.throw(@), @); watch(each.next(), @); }',
        ],
      ),
      statements: listOf(tie('statement')),
      body: listOf(
        oneOf(
          ['print(@)', 'await @'],
          [
            '<statement>',
            'print(await <value>)',
            'try { <body> } catch (error) { print(error) }',
            'try { <body> } finally { <body> }',
            'for await (const item of <iterable>) { print(item); <body> }',
            'for await (const item of <iterable>) { print(item); break; }',
          ],
        ),
      ),
      iterable: oneOf(
        ['[@, @]'],
        ['(function* () { yield <value>; yield <value>; })()', '(async function* () { <item> })()'],
      ),
      item: listOf(
        oneOf(
          ['yield @'],
          ['yield <value>', '<body>', 'yield* <iterable>', 'try { <item> } finally { <body> }', 'return @'],
        ),
      ),
    };
  },
);

/** Real timers of different kinds or delays race each other, so the programs of one module all have the same kind. */
function moduleOf(programs: readonly string[], setTimer: string): string {
  let count = 0;
  const functions = programs.map((program) => `() => { ${program.replaceAll('@', () => String(++count))} }`);
  return `import { promisify } from 'node:util';
    const programs = [${functions.join(',\n')}];
    const outputs = [];
    class Subclass extends Promise {}
    const print = (value) => void outputs.at(-1).push(value instanceof Error ? value.name : JSON.stringify(value));
    const watch = (value, name) => Promise.resolve(value).then((each) => print([name, each]), (each) => print([-name, each]));
    // Shows how many microtasks the other statements take.
    const count = (name, left = 12) => left > 0 && queueMicrotask(() => (print(name), count(name, left - 1)));
    let pending = 0;
    const later = (callback) => void (pending++, ${setTimer}(() => (pending--, callback())));
    export default function next(done) {
      if (pending === 0 && outputs.length === programs.length) return done(outputs);
      if (pending === 0) programs[outputs.push([]) - 1](count(0));
      ${setTimer}(next.bind(null, done));
    }`;
}

it.each(['setImmediate', 'setTimeout'])('with %s', async (setTimer) => {
  const programs = await fc.sample(statements, { numRuns: 600 });
  const { real, simulated } = resultsOf(moduleOf(programs, setTimer)) as Record<string, string[][]>;
  expect(real?.flat().length).toBeGreaterThan(20 * programs.length);
  const differing = programs.filter((_, nth) => String(simulated?.[nth]) !== String(real?.[nth]));
  const shortest = programs.indexOf(differing.toSorted((one, other) => one.length - other.length)[0] ?? '');
  expect(simulated?.[shortest], programs[shortest]).toEqual(real?.[shortest]);
  expect(simulated).toHaveLength(programs.length);
});
