/** A client's `setup` makes the first request of a run, so its error must show why the service did not answer. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('names an unknown host, and quotes what the server has printed', () => {
  const server = `require('http').createServer((_, response) => {
    fetch('http://mail.example').catch(() => {
      console.error('cannot send the welcome mail');
      response.writeHead(500).end();
    });
  }).listen(3000);`;
  const client = `import { defineClient } from 'tutti/user';
    defineClient({
      async setup() { throw new Error('status ' + (await fetch('http://server:3000/signup')).status); },
      async send() {},
    });`;
  const programs = {
    server: { run: './server.cjs' },
    client: { run: './client.mjs', role: 'client', after: ['server'] },
  };
  const scenario = JSON.stringify({ programs, topology: { rooms: ['general'] } });
  const folder = temporaryFolder({ 'server.cjs': server, 'client.mjs': client, 'chat.yaml': scenario });
  expect(() => simulate(join(folder, 'chat.yaml'))).toThrow(
    /failed: status 500.*last output of server:\s+cannot send the welcome mail.*"mail\.example"/s,
  );
});
