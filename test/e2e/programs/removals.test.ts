import { describe, expect, it } from 'vitest';
import { causesOf } from '../../../src/report/timeline/causes.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const client = `
  import { user } from 'tutti/user';
  user.on('broadcast', async ({ text }) => {
    await fetch('http://server:3000', { method: 'POST', body: text });
    user.accepted(text);
  });`;

/** The server stores the first message, runs `code`, and never delivers anything. */
function timelineAfter(code: string): string {
  const server = `
    const fs = require('node:fs');
    fs.mkdirSync('data', { recursive: true });
    require('node:http').createServer((request, response) => request.on('data', (text) => {
      if (text.includes('c1-1')) {
        fs.writeFileSync('data/log', 'header ' + text);
        ${code};
      }
      response.end();
    })).listen(3000);`;
  const programs = {
    server: { run: './server.cjs' },
    client: { run: './client.mjs', role: 'client', after: ['server'] },
  };
  const scenario = { programs, workload: { broadcasts: 1 }, operations: [], heal: { within: '2s' } };
  const { result, runOptions } = runAlone(temporaryFolder({ 'server.cjs': server, 'client.mjs': client }), '', {
    scenario,
  });
  return causesOf(runOptions, result)
    .timeline.map(({ text }) => text)
    .join('\n');
}

describe('the timeline of a message that a program destroys', () => {
  it.each([
    ['truncates data/log to 3 bytes', `fs.truncateSync('data/log', 3)`],
    ['truncates data/log to 0 bytes', `fs.writeFileSync('data/log', 'empty')`],
    ['deletes data/log', `fs.unlinkSync('data/log')`],
    ['deletes old/log', `fs.renameSync('data', 'old'); fs.unlinkSync('old/log'); fs.mkdirSync('data')`],
    ['renames new to data/log', `fs.writeFileSync('new', 'empty'); fs.renameSync('new', 'data/log')`],
    ['overwrites a part of data/log', `fs.writeSync(fs.openSync('data/log', 'r+'), 'xx', 8)`],
  ])('says that it %s', (operation, code) => {
    expect(timelineAfter(code).match(/.*destroys.*/g)).toEqual([
      `server ${operation}, which destroys its last copy of c1-1`,
    ]);
  });

  it('names another file that still has a copy', () => {
    const code = `fs.writeFileSync('dump', text); fs.unlinkSync('data/log'); fs.unlinkSync('dump')`;
    expect(timelineAfter(code).match(/.*destroys.*/g)).toEqual([
      'server deletes data/log, which destroys c1-1 there (dump has a copy)',
      'server deletes dump, which destroys its last copy of c1-1',
    ]);
  });

  it.each([
    ['the file is renamed', `fs.renameSync('data/log', 'data/old')`],
    ['the file is replaced by a copy', `fs.writeFileSync('new', text); fs.renameSync('new', 'data/log')`],
    ['the file is rewritten with the message', `fs.writeFileSync('data/log', text)`],
  ])('blames no operation if %s', (_, code) => {
    const timeline = timelineAfter(code);
    expect(timeline).toContain('server writes c1-1 to data/log');
    expect(timeline).not.toContain('destroys');
  });

  it('has the output about the file, and no later output', () => {
    const code = `
      fs.truncateSync('data/log');
      console.log('checking\\nrepaired log.\\nlogin is open');
      setTimeout(() => console.log('something else'), 10)`;
    expect(timelineAfter(code).match(/prints: .*/g)).toEqual(['prints: repaired log.']);
  });
});
