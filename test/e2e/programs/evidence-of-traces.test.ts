/** The evidence of real programs: the trace must show what each program did, whatever the kernel did meanwhile. */

import { describe, expect, it } from 'vitest';
import { explainFinding } from '../../../src/explain/index.ts';
import { runCase, traceOf } from '../../../src/run/index.ts';
import { isTcpPacket } from '../../../src/simulator/network/tcp-packet.ts';
import { factsOf } from '../../support/block.ts';
import { withCode } from '../../support/run-options.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function failure(files: Record<string, string>, keys: object, seed = 1) {
  const programs = {
    server: { run: './server.cjs' },
    client: { run: './client.cjs', role: 'client', count: 2, after: ['server'] },
  };
  const scenario = { programs, topology: { rooms: ['general'] }, heal: { within: '2s' }, ...keys };
  const { runOptions } = runAlone(temporaryFolder(files), '', { scenario, seed });
  const { result, details } = runCase({ ...runOptions, keepsTrace: true });
  const trace = traceOf(details);
  const { evidence } = explainFinding(trace, result, result.findings[0]!);
  return { text: factsOf(evidence), trace, result, runOptions };
}

describe('a client that writes its messages in the wrong order', () => {
  const files = {
    'client.cjs': `const { user } = require('tutti/user');
      const socket = require('net').connect(3000, 'server').setNoDelay();
      const outbox = [], mine = new Set();
      user.on('broadcast', ({ text }) => {
        mine.add(text);
        if (outbox.unshift(text + '\\n') === 1) setTimeout(() => outbox.splice(0).forEach((line) => socket.write(line)), 100);
      });
      require('readline').createInterface({ input: socket }).on('line', (text) => {
        if (mine.has(text)) user.acknowledged(text);
        user.delivered('general', text);
      });`,
    'server.cjs': `const sockets = new Set();
      require('net').createServer((socket) => {
        sockets.add(socket);
        require('readline').createInterface({ input: socket }).on('line', (line) => sockets.forEach((each) => each.write(line + '\\n')));
      }).listen(3000);`,
  };
  const operations = [{ at: '1s', client: 'c1', broadcast: 'general', count: 2, every: '10ms', size: '16B' }];
  const keys = { operations, guarantees: { persisted: false }, network: { latency: 'wan' } };

  it('shows that, also if the segments arrive in the right order', () => {
    let hasSwappedSegments = false;
    for (let seed = 1; seed <= 12 && !hasSwappedSegments; seed++) {
      const { text, trace } = failure(files, keys, seed);
      const arrival = trace.entries.find(({ what, detail }) => what === 'receive' && detail.kind === 'data');
      hasSwappedSegments = arrival?.what === 'receive' && isTcpPacket(arrival.detail) && arrival.detail.sequence !== 0;
      expect(text).toMatch(/^c1 → server .*c1-2 first/m);
    }
    expect(hasSwappedSegments).toBe(true);
  });

  it('has the same digest without a trace', () => {
    const { result, runOptions } = failure(files, keys);
    const { code } = runOptions.system;
    const untraced = { ...code, cost: { ...code.cost, keepsTrace: false } };
    expect(runCase(withCode(runOptions, untraced)).result.digest).toBe(result.digest);
  });
});

it('shows the frame of an error that ends a supervised server', () => {
  const files = {
    'client.cjs': `require('tutti/user').user.on('broadcast', () => fetch('http://server:3000').catch(() => {}));`,
    'server.cjs': `require('http').createServer(() =>
      JSON.parse('')).listen(3000);`,
  };
  const programs = {
    server: { run: './server.cjs', restart: '1s' },
    client: { run: './client.cjs', role: 'client', after: ['server'] },
  };
  const operations = [{ at: '1s', client: 'c1', broadcast: 'general' }];
  expect(failure(files, { programs, operations }).text).toMatch(/server ends with SyntaxError.*server\.cjs:2:\d+\)/);
});

describe('a message that leaves the disk', () => {
  /** The server stores the first message, runs `code`, and never delivers anything. */
  const filesWith = (code: string) => ({
    'client.cjs': `const { user } = require('tutti/user');
      user.on('broadcast', ({ text }) => fetch('http://server:3000', { method: 'POST', body: text }).then(() => user.acknowledged(text), () => {}));`,
    'server.cjs': `const fs = require('fs');
      fs.mkdirSync('data', { recursive: true });
      require('http').createServer((request, response) => request.on('data', (text) => {
        if (/^c1-1\\b/.test(text)) {
          fs.writeFileSync('data/log', 'header ' + text);
          ${code};
        }
        response.end();
      })).listen(3000);`,
  });
  const operations = [{ at: '1s', client: 'c1', broadcast: 'general' }];

  it.each([
    ['the file was truncated', `fs.truncateSync('data/log', 3)`],
    ['the file was deleted', `fs.renameSync('data', 'old'); fs.unlinkSync('old/log')`],
    ['the file was replaced', `fs.writeFileSync('new', 'empty'); fs.renameSync('new', 'data/log')`],
    ['they were overwritten', `fs.writeSync(fs.openSync('data/log', 'r+'), 'xx', 7)`],
  ])('shows when %s', (ending, code) => {
    expect(failure(filesWith(code), { operations }).text).toMatch(new RegExp(`server had c1-1 .* when ${ending}`));
  });

  it('stays there if a snapshot replaces the file with another copy', () => {
    const code = `fs.writeFileSync('new', text); fs.renameSync('new', 'data/log')`;
    expect(failure(filesWith(code), { operations }).text).toMatch(/^server had c1-1 .*\(not synced\)$/m);
  });

  it('stays there if a truncation makes the file longer', () => {
    const { text } = failure(filesWith(`fs.truncateSync('data/log', 4096)`), { operations });
    expect(text).toMatch(/^server had c1-1 as bytes in data\/log from \S+ \(not synced\)$/m);
  });
});

describe('a connection whose first bytes decide no protocol', () => {
  const clientWith = (frame: string, onData: string) => `const { user } = require('tutti/user');
    const socket = require('net').connect(3000, 'server');
    let last;
    user.on('broadcast', ({ text }) => socket.write(Buffer.from(${frame}, 'latin1'), () => (last = text)));
    socket.on('data', (data) => { ${onData} });`;
  const keys = { operations: [{ at: '1s', client: 'c1', broadcast: 'general', size: '16B' }] };

  it('shows a query to MySQL as bytes, although its length looks like a WebSocket close', () => {
    const files = {
      'client.cjs': clientWith(
        String.raw`'\x88\0\0\0\x03' + ('INSERT ' + text).padEnd(135)`,
        'user.acknowledged(last)',
      ),
      'server.cjs': `require('net').createServer((socket) =>
        socket.on('data', () => socket.write(Buffer.of(7, 0, 0, 1, 0, 1, 0, 2, 0, 0, 0)))).listen(3000);`,
    };
    expect(failure(files, keys).text).toMatch(/c1 → server .*140 bytes \(c1-1\)/);
  });

  it('shows frames that end with a NUL as text', () => {
    const deliver = String.raw`for (const frame of String(data).split('\0').slice(0, -1)) user.delivered('general', frame.split('\n\n')[1])`;
    const files = {
      'client.cjs': clientWith(String.raw`'SEND\ndestination:general\n\n' + text + '\0'`, deliver),
      'server.cjs': `require('net').createServer((socket) =>
        socket.on('data', (frame) => [1, 2].forEach(() => socket.write(frame)))).listen(3000);`,
    };
    expect(failure(files, keys).text).toMatch(/c1 → server .*SEND destination:general c1-1/);
  });
});
