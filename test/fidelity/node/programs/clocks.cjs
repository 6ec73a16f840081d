/** The parts of Node that read a clock in C++, or through a reference from Node's start. No result is an exact time. */
const fs = require('node:fs');
const { createHistogram, createSlidingWindowHistogram } = require('node:perf_hooks');
const { setTimeout: sleep } = require('node:timers/promises');
const { inspect } = require('node:util');

const summaryOf = ({ count, min, max, exceeds }) => ({ count, min, max, exceeds });
const isRecent = (path) => Math.abs(fs.lstatSync(path).mtimeMs - Date.now()) < 60_000;

require('./checks.cjs')({
  'a window keeps recent records': () => {
    const window = createSlidingWindowHistogram({ chunks: 2, chunkDuration: 3_600_000, highest: 100 });
    for (const value of [1, 7n, 1e6]) window.record(value);
    const before = window.snapshot();
    window.reset();
    window.record(3);
    return [before, window.snapshot()].map(summaryOf);
  },
  'a window drops old records': async () => {
    const window = createSlidingWindowHistogram({ chunks: 2, chunkDuration: 100 });
    window.record(1);
    await sleep(250);
    return window.snapshot().count;
  },
  'a window of a number of records': () => {
    const window = createSlidingWindowHistogram({ chunks: 2, recordsPerChunk: 2 });
    for (const value of [1, 2, 3, 4, 5]) window.record(value);
    return summaryOf(window.snapshot());
  },
  'a negative record': () => createSlidingWindowHistogram({ chunks: 1, chunkDuration: 1 }).record(-1n),
  'the time between two calls': async () => {
    const histogram = createHistogram();
    histogram.recordDelta();
    await sleep(100);
    histogram.recordDelta();
    const first = [histogram.count, histogram.min > 90e6];
    histogram.reset();
    histogram.recordDelta();
    return [first, histogram.count];
  },
  'a printed event': () => {
    const event = new CustomEvent('tick', { cancelable: true });
    return [0, -1, null].map((depth) =>
      inspect([event], { depth, breakLength: Infinity }).replace(`timeStamp: ${event.timeStamp} `, 'its time '),
    );
  },
  'a negative time of a file': async () => {
    for (const path of ['a', 'b', 'c', 'd']) fs.writeFileSync(path, '');
    fs.utimesSync('a', -1, -1);
    fs.lutimesSync('b', -1, -1);
    fs.futimesSync(fs.openSync('c'), -1, -1);
    await fs.promises.utimes('d', -1, -1);
    return ['a', 'b', 'c', 'd'].map(isRecent);
  },
});
