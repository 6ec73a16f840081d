import { expect, it } from 'vitest';
import { expectSameOutput } from './compare.ts';

it('runs callbacks in the order and context of real Node, and exits when nothing is left', () => {
  expect(expectSameOutput('event-loop.cjs', { seeds: [1, 2] }).at(-3)).toMatch(/^main thread/);
});

it('reads its own clocks in histograms, events and the times of files', () => {
  expectSameOutput('clocks.cjs');
});

it('fails to start a child process as real Node does without the command', () => {
  expectSameOutput('child-processes.cjs');
});

it('treats standard output as a stream of bytes that stays open', () => {
  const source = `process.stdout.write('6869', 'hex');
    for (const byte of Buffer.from('é')) process.stdout.write(Buffer.of(byte));
    process.stdout.destroy();
    setTimeout(() => console.log('open'), 1);`;
  expectSameOutput('main.cjs', { files: { 'main.cjs': source } });
});

it('keeps the messages of a referenced port until it has a listener', () => {
  const source = `const { port1, port2 } = new MessageChannel();
    port1.postMessage('kept');
    port2.ref();
    setTimeout(() => port2.on('message', console.log), 5);
    setTimeout(() => port1.close(), 50);`;
  expectSameOutput('main.cjs', { files: { 'main.cjs': source } });
});

it('runs a BroadcastChannel as real Node does', () => {
  expect(expectSameOutput('channels.cjs', { seeds: [1, 2] }).at(-1)).toBe('unreferenced:while alive');
});

it('fires later timers after a callback has set and cleared the last one', () => {
  const source = `setTimeout(() => {
      clearTimeout(setTimeout(() => {}, 10));
      setImmediate(() => setTimeout(() => console.log('fired'), 50));
    }, 1);`;
  expectSameOutput('main.cjs', { files: { 'main.cjs': source } });
});
