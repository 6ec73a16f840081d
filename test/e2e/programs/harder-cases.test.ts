/** `keep` on programs: a burst fails a partial fix, and neither a burst nor a removed connection fails a true one. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { scenarioFolder, tuttiIn } from '../../support/scenario-folder.ts';

const fixture = (name: string) => readFileSync(`test/support/fixtures/evidence/unsynced-file/${name}.mjs`, 'utf8');
const client = { run: './client.mjs', role: 'client', count: 2, after: ['server'] };
const common = { topology: { rooms: ['general'] }, heal: { within: '15s' } };

/** Finds a failure with the search `options`. The returned function edits the server, and runs a command. */
async function failureOf(scenario: object, files: Record<string, string>, options: readonly string[]) {
  const { folder } = scenarioFolder({ ...common, ...scenario }, files);
  const { entries } = scenarioOf(await reportOf(folder, 'explore', '-w', '0', '--stop-on-first', ...options));
  return {
    file: entries[0]!.file!,
    tutti: (...words: string[]) => tuttiIn(folder, words),
    write: (server: string) => writeFileSync(join(folder, 'server.mjs'), server),
  };
}

describe('a server that has never synced', () => {
  const scenario = {
    programs: { server: { run: './server.mjs', restart: '200ms' }, client },
    workload: { broadcasts: 3, every: '200ms' },
    faults: [{ at: '500ms', 'power-loss': 'server', restart: '200ms', loses: 'all' }],
  };
  const files = {
    'server.mjs': fixture('server'),
    'client.mjs': fixture('client').replace("=== 'ok') return;", "=== 'ok') return; else throw new Error(answer);"),
  };
  const serverWith = (before: string, after: string) =>
    `import { fsyncSync } from 'node:fs';\nlet lastMs = -Infinity;\n${fixture('server')}`
      .replace('  writeSync(file', `${before} $&`)
      .replace('messages.push(text);', `${after} $&`);
  const isEarly = 'performance.now() - lastMs < 20';

  it('is not fixed by a throttled sync, but by a sync behind a rate limit', async () => {
    const { file, tutti, write } = await failureOf(scenario, files, ['--seeds', '1', '--no-shrink']);
    const keep = async () => JSON.parse((await tutti('keep', file, '--json')).out).files[0];
    const change = 'power-loss-server after messages back to back';

    write(serverWith('', `if (!(${isEarly})) { fsyncSync(file); lastMs = performance.now(); }`));
    const throttled = await keep();
    expect([throttled.exitCode, throttled.variations.at(-1)]).toEqual([1, { change, verdict: 'failed' }]);

    write(
      serverWith(`if (${isEarly}) return socket.write('busy\\n');`, 'fsyncSync(file); lastMs = performance.now();'),
    );
    const limited = await keep();
    expect(limited.variations).toContainEqual({ change, verdict: 'passed' });
    expect(limited.exitCode).toBe(0);
  });
});

describe('a server that leaks a connection, and exits if that is reset', () => {
  const programs = {
    registry: { run: './registry.mjs' },
    server: { run: './server.mjs', after: ['registry'] },
    client,
  };
  const serverWith = (afterAnswer: string) => `import { connect } from 'node:net';
    const registry = connect(4000, 'registry').on('data', () => { ${afterAnswer} });
    registry.write('register');
    ${fixture('server')}`;
  const files = {
    'registry.mjs': `import { createServer } from 'node:net';
      createServer((socket) => socket.on('error', () => {}).on('data', () => socket.write('ok'))).listen(4000);`,
    'server.mjs': serverWith(''),
    'client.mjs': fixture('client'),
  };
  const written = {
    workload: { broadcasts: 3, every: '200ms' },
    faults: [{ at: '500ms', reset: { from: 'registry', to: 'server' } }],
  };
  const skipped = /Warning +fault "reset-\S+" was skipped, because its connection no longer\s+exists/;

  it.each([
    ['a written fault', written, ['--seeds', '1']],
    ['a test of the plan', { chaos: ['network'] }, ['--test', 'connection-is-reset', '--no-shrink']],
  ])('is fixed by closing it, after %s', async (_, keys, options) => {
    const { file, tutti, write } = await failureOf({ programs, ...keys }, files, options);
    write(serverWith('console.log("registered");'));
    expect((await tutti('keep', file)).code).toBe(1);

    write(serverWith('registry.end();'));
    expect(await tutti('replay', file)).toMatchObject({ code: 0, out: expect.stringMatching(skipped) });
    expect(await tutti('keep', file)).toMatchObject({ code: 0, out: expect.stringMatching(skipped) });
  });
});
