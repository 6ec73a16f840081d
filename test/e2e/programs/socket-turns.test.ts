import { expect, it, onTestFinished, vi } from 'vitest';
import { Channel } from '../../../src/programs/node/channel.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** The output of two programs on different machines. Both sources see their end of one connection as `socket`. */
function outputOf(server: string, client: string): readonly string[] {
  const folder = temporaryFolder({
    'server.cjs': `require('net').createServer((socket) => { ${server} }).listen(80);`,
    'main.cjs': `const socket = require('net').connect(80, 'server', () => { ${client} });`,
  });
  const programs = { server: { run: './server.cjs' }, main: { run: './main.cjs', after: ['server'] } };
  return runAlone(folder, 'main.cjs', { within: '5s', scenario: { programs } }).lines;
}

it('a write costs no turn between threads, and an arrival one', () => {
  const passTurn = vi.spyOn(Channel.prototype, 'passTurn');
  onTestFinished(() => passTurn.mockRestore());
  const server = `let count = 0;
    socket.on('data', () => {
      if (++count === 500) console.log('done');
      else socket.write('pong');
    });`;
  expect(outputOf(server, `socket.on('data', () => socket.write('ping')).write('ping');`)).toEqual(['done']);
  expect(passTurn.mock.calls.length).toBeGreaterThan(1_000);
  expect(passTurn.mock.calls.length).toBeLessThan(1_300);
});

it('a write fails after a reset that the process has not read yet', () => {
  // The process blocks, so the event of the reset still waits when it writes.
  const client = `socket.on('error', (error) => console.log(error.syscall, error.code)).write('a');
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);
    socket.write('b');`;
  expect(outputOf(`socket.on('data', () => socket.resetAndDestroy());`, client)).toEqual(['write ECONNRESET']);
});

it('small writes meet backpressure when the buffer is full, and lose nothing', () => {
  const server = `let count = 0;
    socket.on('data', (bytes) => (count += bytes.length)).on('end', () => console.log(count));`;
  const client = `let count = 0;
    for (; socket.writableLength === 0; count++) socket.write(Buffer.alloc(1000));
    console.log(count);
    socket.end();`;
  expect(outputOf(server, client)).toEqual(['88', '88000']);
});
