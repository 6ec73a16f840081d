import { it } from 'vitest';
import { expectSameOutput } from './compare.ts';

it.each(['sockets.cjs', 'datagrams.cjs', 'http.cjs'])('%s behaves as on real Node', (file) => {
  expectSameOutput(file, { seeds: [1, 2] });
});

it('refuses to change the mode of a pipe that is not bound', () => {
  const source = `const server = require('node:net').createServer().listen('socket');
    console.log(new server._handle.constructor(0).fchmod(1));
    server.close();`;
  expectSameOutput('main.cjs', { files: { 'main.cjs': source } });
});
