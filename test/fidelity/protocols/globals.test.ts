/** The simulated globals and modules behave as those of real Node, in UTC and with the locale en-US. */
import { expect, it } from 'vitest';
import { resultsOf } from './in-both.ts';

const head = `import { EventEmitter, on, once } from 'node:events';
import { Readable, Transform, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import * as timers from 'node:timers/promises';
import { promisify } from 'node:util';
import crypto from 'node:crypto';
const errorOf = (promise) => promise.then(() => 'no error', ({ name, code }) => [name, code]);`;

it.each(
  Object.entries({
    'timers of one delay keep their order': `
      for (const name of 'abcdefgh') setTimeout(print, 20, name);
      clearTimeout(setTimeout(print, 20, 'cleared'));
      clearTimeout(Number(setTimeout(print, 20, 'cleared by its number')));
      await timers.setTimeout(20);`,
    'an immediate precedes a timer that a timer has set': `
      await timers.setTimeout(1);
      setTimeout(print, 50, 'timer');
      setImmediate(print, 'immediate');
      await promisify(setTimeout)(100);`,
    'an interval repeats until it is cleared': `
      let count = 0;
      await new Promise((resolve) => setInterval(function () { if (++count === 3) resolve(clearInterval(this)); }, 1));
      await timers.setTimeout(20);
      print(count);
      for await (const value of timers.setInterval(1, 'tick')) if (print(value) === 4) break;`,
    'refresh starts a timer again, but not a cleared one': `
      const timer = setTimeout(print, 1, 'fired');
      await timers.setTimeout(20);
      print(timer.refresh().unref().hasRef());
      await timers.setTimeout(20);
      const cleared = setTimeout(print, 1, 'cleared');
      clearTimeout(cleared);
      cleared.refresh();
      await timers.setTimeout(20);`,
    'a signal aborts a wait': `
      print(await errorOf(timers.setTimeout(60_000, 1, { signal: AbortSignal.timeout(1) })));
      print(await errorOf(once(new EventEmitter(), 'never', { signal: AbortSignal.abort() })));
      const signal = AbortSignal.timeout(1);
      await Promise.all([once(signal, 'abort'), timers.scheduler.wait(20)]);
      print(signal.reason.name);`,
    'events can be awaited': `
      const emitter = new EventEmitter();
      const first = once(emitter, 'data').then(print);
      const all = on(emitter, 'data');
      emitter.emit('data', 1, 2);
      emitter.emit('data', 3);
      emitter.emit('error', new RangeError('the end'));
      for (let job = 0; job < 5; job++) print(await job);
      try { for await (const values of all) print(values); } catch ({ name }) { print(name); }
      print([await first, emitter.listenerCount('data'), emitter.listenerCount('error')]);`,
    'an event closes an iterator of events': `
      const emitter = new EventEmitter();
      const all = on(emitter, 'data', { close: ['end'] });
      for (const name of ['data', 'end', 'data']) emitter.emit(name, name);
      for await (const values of all) print(values);`,
    'an async arrow may use super, and rejects for a wrong argument': `
      class Base { name() { return 'base'; } }
      class Derived extends Base { field = async () => super.name(); name() { return (async ({ length }) => super.name() + length)('ab'); } }
      const parse = async ({ text }, other = text.length) => other;
      print([await new Derived().name(), await new Derived().field(), await errorOf(parse()), await errorOf(parse({})), parse.length]);`,
    'streams flow': `
      const double = new Transform({ objectMode: true, transform: (item, _, done) => setTimeout(done, 1, null, 2 * item) });
      const sink = new Writable({ objectMode: true, write: (item, _, done) => done(void print(item)) });
      await pipeline(Readable.from([1, 2, 3]), double, sink);
      for await (const item of Readable.from(['a', 'b']).map(async (each) => each.toUpperCase())) print(item);`,
    'dates are in UTC': `
      const date = new Date(2027, 0, 31, 23, 59, 58, 7);
      print([date, date.getHours(), date.getDay(), date.getTimezoneOffset(), String(date), date.toDateString()]);
      print([date.setMonth(5), new Date(String(date)), date.toLocaleString(), String(new Date(Number.NaN))]);
      print(['2027-03-01T10:00', '2027-03-01', 'March 1, 2027 10:00', '2027-03-01T10:00+02:00'].map(Date.parse));
      print([new Date() instanceof Date, typeof Date(), Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 50]);`,
    'the locale is en-US': `print([['b', 'A', 'ä'].sort((a, b) => a.localeCompare(b)), (1234.5).toLocaleString(), new Intl.NumberFormat().format(1e6)]);`,
    'random values have their shapes': `
      print([crypto.randomUUID(), globalThis.crypto.randomUUID()].map((id) => /^[\\da-f]{8}-[\\da-f]{4}-4[\\da-f]{3}-[89ab][\\da-f]{3}-[\\da-f]{12}$/.test(id)));
      print([crypto.randomBytes(5).length, (await promisify(crypto.randomBytes)(6)).length, crypto.randomInt(7, 8)]);
      print([...crypto.randomFillSync(new Uint32Array(4), 1, 2)].map(Boolean));
      print(new Set(Array.from({ length: 1000 }, Math.random)).size);
      print(crypto.createHash('sha1').update('tutti').digest('hex'));`,
    'a resource is disposed after its awaits': `
      { await using resource = { async [Symbol.asyncDispose]() { print(await 'disposed'); } }; print('used'); }
      print(Object.prototype.toString.call((async () => {})()));`,
  }),
)('%s', (_, body) => {
  const main = `${head}\nexport default async (done) => {
    const printed = [];
    const print = (value) => printed.push(value);
    ${body}
    done(printed);
  };`;
  const { real, simulated } = resultsOf(main);
  expect(real).not.toEqual([]);
  expect(simulated).toEqual(real);
});
