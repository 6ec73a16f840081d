/** A crash inside a step of a program, in both guests. One system call is one effect. */
import { describe, expect, it } from 'vitest';
import { runCase, traceOf } from '../../../src/run/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { recordedCase } from '../../support/run-options.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const files = {
  'package.json': '{}',
  'sink.cjs': `const print = (bytes) => console.log('got ' + bytes);
    require('net').createServer((socket) => socket.on('data', print).on('error', () => {})).listen(1);
    require('dgram').createSocket('udp4', print).bind(2);`,
  'main.cjs': `const fs = require('fs');
    const sockets = [1, 2].map(() => require('net').connect(1, 'sink'));
    const datagrams = require('dgram').createSocket('udp4');
    datagrams.connect(2, 'sink');
    if (fs.existsSync('made')) console.log('found the directory');
    setTimeout(() => {
      try {
        sockets[0].cork();
        sockets[0].write('a');
        sockets[0].write('b');
        sockets[0].uncork();
        console.log('between');
        sockets[1].write('c');
        datagrams.send('d');
        fs.mkdirSync('made');
      } finally {
        console.log('finally');
      }
    }, 2000);`,
};

/** A preemption ends a step early, and where it falls depends on the machine's binaries. */
function testGuest(main: object, ifPreempted: readonly string[] = []): void {
  const runWith = (fault: object, seed = 1) => {
    const programs = { sink: { run: './sink.cjs' }, main: { ...main, after: ['sink'] } };
    const faults = [{ ...fault, from: '1s', restart: '100ms' }];
    const ran = runAlone(temporaryFolder(files), '', { seed, within: '3s', faults, scenario: { programs } });
    return { ...ran, lines: ran.lines.toSorted() };
  };

  // The seed decides whether the kernel holds the segments until the step has ended.
  it('comes before the next write', () => {
    const outputs = [1, 2, 3].map((seed) => runWith({ after: { sent: 'data' }, crash: 'it' }, seed).lines.join());
    expect(outputs).toContain('between,got ab');
    for (const output of outputs) expect(['between,got ab', ...ifPreempted]).toContain(output);
  });

  it('comes before a disk call, also in a replay', () => {
    const { lines, result, runOptions } = runWith({ after: { 'crash-point': 'main' }, nth: 4, 'power-loss': 'it' });
    expect(lines).toEqual(['between', 'got ab', 'got c', 'got d']);
    const replayed = runCase({ ...runOptions, case: recordedCase(runOptions), keepsTrace: true });
    const powerLoss = traceOf(replayed.details).entries.find(({ what }) => what === 'power-loss');
    expect(powerLoss).toMatchObject({ interruption: { before: 'disk call' } });
    expect(replayed.result.digest).toBe(result.digest);
  });
}

describe('a crash under run', () => testGuest({ run: './main.cjs' }));

describeLinux('a crash under exec', ['node'], () => testGuest({ exec: 'node main.cjs' }, ['got ab']));
