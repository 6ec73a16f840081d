/** Working directories, start order, readiness, host names, signals and rolling deploys, from the scenario file to the result. */

import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { explainableRun, withEvidence } from '../../../src/search/load/explainable-run.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { reasonOf } from '../../support/results.ts';
import { recordedCase } from '../../support/run-options.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { outputOf } from '../../support/trace.ts';

const countsStarts = `const fs = require('fs');
  fs.appendFileSync('starts', '.', { flush: true });
  const version = require('path').basename(__dirname);
  console.log('start', fs.statSync('starts').size, 'of', version, process.argv[2], process.env.A, process.env.B);
  setInterval(() => {}, 1e6);`;

const sources = {
  'v1/package.json': '{}',
  'v1/main.cjs': countsStarts,
  'v2/package.json': '{}',
  'v2/main.cjs': countsStarts,
  'late.cjs': `setTimeout(() => require('net').createServer().listen(80, () => console.log('listens')), 2000);
    if (process.env.HANDLES) process.on(process.env.HANDLES, (name) => console.log('handles', name));`,
  'idle.cjs': `console.log('starts'); setInterval(() => {}, 1e6);`,
  'eager.cjs': `require('net').connect(80, 'a');`,
  'local.cjs': `require('net').createServer().listen(80, 'localhost');`,
  'job.cjs': 'setTimeout(() => {}, 1000);',
  'phases.cjs': `require('net').createServer().listen(9093);
    let status = 503;
    const answer = (_, response) => response.writeHead(status).end('no leader');
    setTimeout(() => require('http').createServer(answer).listen(80), 2000);
    if (process.env.EXIT) setTimeout(() => process.exit(), 3000);
    if (process.env.ELECTS) setTimeout(() => (status = 200), 3000);`,
  'names.cjs': `const lookUp = async (name) => (await require('dns').promises.lookup(name)).address;
    Promise.all(['a', 'store', 'DB.internal'].map(lookUp)).then((all) => console.log(require('os').hostname(), new Set(all).size));
    setInterval(() => {}, 1e6);`,
  'client.cjs': `const { user } = require('tutti/user');
    const logIn = () => process.env.CONSUMES ? user.subscribed('general') : user.on('broadcast', () => console.log('sends'));
    setTimeout(logIn, Number(process.env.LOGIN_MS));
    setInterval(() => {}, 1e6);`,
  'echo.cjs': `setTimeout(() => require('net').createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(80), 1000);`,
  'never-reconnects.cjs': `const { user } = require('tutti/user');
    const socket = require('net').connect(80, 'a', () => user.on('broadcast', ({ text }) => socket.write(text)));
    socket.setEncoding('utf8').on('data', (text) => (user.acknowledged(text), user.delivered('general', text))).on('error', () => {});`,
  'api/package.json': '{}',
  'api/name.txt': 'package',
  'api/src/name.txt': 'source',
  'api/src/main.cjs': `console.log(require('fs').readFileSync('name.txt', 'utf8'));`,
};

function prepare(keys: object) {
  const scenario = JSON.stringify({ workload: { broadcasts: 0 }, ...keys });
  return prepareScenario(join(temporaryFolder({ ...sources, 'tutti.yaml': scenario }), 'tutti.yaml'), {});
}

/** The result, and each printed line and SIGKILL with its whole second and its node id. */
function run(keys: object) {
  const lines: string[] = [];
  const record = (entry: TraceEntry) => {
    const text = entry.name === 'SIGKILL' ? entry.name : outputOf(entry)?.trim();
    if (text !== undefined) lines.push(`${Math.floor(entry.atUs / 1e6)}s ${entry.node} ${text}`);
  };
  const prepared = prepare(keys);
  return {
    ...withEvidence(explainableRun({ system: prepared, case: caseOf(prepared.scenario, '1'), tracer: { record } })),
    lines,
  };
}

const late = { run: 'late.cjs' };
const idleAfter = (...after: string[]) => ({ run: 'idle.cjs', after });
const lastsUntil = (at: string) => ({ at, 'clock-step': 'server' });

it('the working directory is the root of the package, unless cwd is given', () => {
  const main = { run: 'api/src/main.cjs' };
  const { lines } = run({ programs: { a: main, b: { ...main, cwd: 'api/src' } }, faults: [lastsUntil('1s')] });
  expect(lines).toEqual(expect.arrayContaining(['0s 1 package', '0s 2 source']));
});

describe('after', () => {
  const chain = {
    programs: { a: { run: 'job.cjs' }, b: { ...late, after: ['a'] }, c: idleAfter('b') },
    faults: [{ at: '1s', crash: ['b', 'c'], restart: '100ms' }],
  };

  it('waits for jobs and listeners, also at a restart, and delays the faults', () => {
    expect(run(chain).lines).toEqual([
      '1s 1 ends with exit code 0',
      '3s 2 listens',
      '3s 3 starts',
      '6s 2 listens',
      '6s 3 starts',
    ]);
  });

  it('gives the same run from its recorded case', () => {
    const prepared = prepare(chain);
    const recorded = recordedCase({ system: prepared, case: caseOf(prepared.scenario, '1') });
    expect(withEvidence(explainableRun({ system: prepared, case: recorded })).digest).toBe(run(chain).digest);
  });

  it.each([
    ['started', '0s 2 starts'],
    ['ready', '2s 2 starts'],
    ['completed', '3s 2 starts'],
  ])('waits until a program is %s', (condition, line) => {
    const a = { run: 'phases.cjs', env: { EXIT: 'yes' }, ready: 80 };
    expect(run({ programs: { a, b: { run: 'idle.cjs', after: { a: condition } } } }).lines).toContain(line);
  });

  it('is suggested to a program that fails because it starts too early', () => {
    const { warnings } = run({ programs: { a: late, b: { run: 'eager.cjs' } } });
    expect(warnings).toContain('b connects to a before a listens; use `after` to set the start order');
  });

  it('does not wait long for a program in a crash loop', () => {
    const reason = reasonOf(run({ programs: { a: idleAfter('b'), b: { run: 'job.cjs', restart: '1s' } } }));
    expect(reason).toContain('b is in a crash loop: it exited 5 times');
  });

  it('names the program that never listens', () => {
    const result = run({ programs: { a: idleAfter('b'), b: idleAfter('c'), c: idleAfter() } });
    expect(result).toMatchObject({ verdict: 'failed', stuck: { cause: 'not-ready', nodes: ['c'] } });
  });

  it('says that a port on localhost does not count', () => {
    const reason = reasonOf(run({ programs: { a: idleAfter('b'), b: { run: 'local.cjs' } } }));
    expect(reason).toContain('listening on localhost does not count');
  });
});

describe('ready', () => {
  const url = 'http://localhost/health';

  it.each([
    [undefined, '0s 2 starts'],
    [80, '2s 2 starts'],
    [url, '3s 2 starts'],
  ])('as %s decides when the next program starts', (ready, line) => {
    const a = { run: 'phases.cjs', env: { ELECTS: 'yes' }, ready };
    expect(run({ programs: { a, b: idleAfter('a') } }).lines).toEqual([line]);
  });

  it('must pass again after a restart', () => {
    const programs = { a: { run: 'phases.cjs', env: { ELECTS: 'yes' }, ready: url }, b: idleAfter('a') };
    const faults = [{ at: '1s', 'power-loss': ['a', 'b'], restart: '100ms' }];
    expect(run({ programs, faults }).lines).toEqual(['3s 2 starts', '7s 2 starts']);
  });

  it.each([
    [81, /^a is not ready.*port 81/],
    [url, /^a is not ready.*localhost\/health.*503.*no leader/],
    ['http://$HOSTNAME:81', /^a is not ready.*http:\/\/a:81.*ECONNREFUSED/],
    ['http://localhost:9093', /^a is not ready.*9093.*no answer/],
  ])('as %s is reported if it never passes, also if no program waits', (ready, reason) => {
    const result = run({ programs: { a: { run: 'phases.cjs', ready } } });
    expect(result).toMatchObject({ verdict: 'failed', stuck: { cause: 'not-ready', nodes: ['a'] } });
    expect(reasonOf(result)).toMatch(reason);
  });
});

it('a program has its hostname, and others find it by all its names', () => {
  const a = { run: 'names.cjs', hostname: 'store', aliases: ['db.internal'] };
  expect(run({ programs: { a, b: { run: 'names.cjs' } }, faults: [lastsUntil('1s')] }).lines.sort()).toEqual([
    '0s 1 store 1',
    '0s 2 b 1',
  ]);
});

describe('the workload and the faults', () => {
  const client = (loginMs: number, env = {}) => ({
    run: 'client.cjs',
    role: 'client',
    env: { LOGIN_MS: `${loginMs}`, ...env },
  });

  it.each([
    ['has a listener', client(4000), 4],
    ['has subscribed', client(4000, { CONSUMES: 'yes' }), 4],
    ['has had its time', client(1e9), 30],
  ])('begin when the last client %s', (_, slow, second) => {
    const { lines } = run({
      programs: { a: { ...late, env: { HANDLES: 'SIGHUP' } }, fast: client(1000), slow },
      topology: { rooms: ['general'] },
      operations: [{ at: '0s', client: 'fast1', broadcast: 'general' }],
      faults: [{ at: '100ms', signal: 'a', name: 'SIGHUP' }],
      heal: { within: '1s' },
    });
    expect(lines.slice(1, 3)).toEqual([`${second}s 2 sends`, `${second}s 1 handles SIGHUP`]);
  });
});

it.each([
  ['job.cjs', "call user.on('broadcast'"],
  ['idle.cjs', 'last printed "starts"'],
])('%s, a client without a listener for broadcasts, is reported', (file, message) => {
  const keys = { programs: { client: { run: file, role: 'client' } }, workload: { broadcasts: 1 } };
  expect(() => run(keys)).toThrow(message);
});

it('a signal runs its handler, or ends the process until the restart', () => {
  const faults = [
    { at: '3s', signal: 'a', name: 'SIGHUP' },
    { at: '4s', signal: 'a', restart: '1s' },
    lastsUntil('8s'),
  ];
  const { lines, findings } = run({ programs: { a: { ...late, env: { HANDLES: 'SIGHUP' } } }, faults });
  expect(lines).toEqual(['2s 1 listens', '3s 1 handles SIGHUP', '4s 1 ends with SIGTERM', '7s 1 listens']);
  expect(findings).toEqual([]);
});

it('a deploy kills an instance after the grace period, and goes on when its successor listens', () => {
  const faults = [{ at: '3s', deploy: 'a', grace: '1s', restart: '100ms' }];
  const { lines } = run({ programs: { a: { ...late, count: 2, env: { HANDLES: 'SIGTERM' } } }, faults });
  expect(lines.slice(2, 7)).toEqual([
    '3s 1 handles SIGTERM',
    '4s 1 SIGKILL',
    '6s 1 listens',
    '6s 2 handles SIGTERM',
    '7s 2 SIGKILL',
  ]);
});

it("a deploy uses the program's stop-signal and stop-grace", () => {
  const a = { ...late, env: { HANDLES: 'SIGUSR2' }, 'stop-signal': 'SIGUSR2', 'stop-grace': '20s' };
  const { lines } = run({ programs: { a }, faults: [{ at: '3s', deploy: 'a', restart: '100ms' }] });
  expect(lines.slice(1, 3)).toEqual(['3s 1 handles SIGUSR2', '23s 1 SIGKILL']);
});

describe('an upgrade', () => {
  const upgrade = { run: 'v2/main.cjs', args: ['new'], env: { B: 'new' } };
  const a = { run: 'v1/main.cjs', args: ['old'], env: { A: 'old', B: 'old' }, upgrade };
  const startsIn = (keys: object) => run(keys).lines.filter((line) => line.includes(' start '));

  it('keeps the disk, and lasts through a crash, a power loss and a deploy', () => {
    const verbs = ['deploy', 'upgrade', 'crash', 'power-loss', 'deploy'];
    const faults = verbs.map((verb, index) => ({ at: `${index + 1}s`, [verb]: 'a', restart: '100ms' }));
    expect(startsIn({ programs: { a }, faults })).toEqual([
      '0s 1 start 1 of v1 old old old',
      '1s 1 start 2 of v1 old old old',
      ...[2, 3, 4, 5].map((second) => `${second}s 1 start ${second + 1} of v2 new old new`),
    ]);
  });

  it.each([
    ['a', ['2s 1', '3s 2']],
    ['a2', ['2s 2']],
  ])('of %s reaches these instances in turn', (target, starts) => {
    const faults = [{ at: '1s', upgrade: target, restart: '1s' }];
    const lines = startsIn({ programs: { a: { ...a, count: 2 } }, faults });
    expect(lines.slice(2)).toEqual(starts.map((start) => `${start} start 2 of v2 new old new`));
  });

  it('counts in the fingerprint', () => {
    expect(prepare({ programs: { a } }).fingerprint).not.toBe(
      prepare({ programs: { a: { ...a, upgrade: undefined } } }).fingerprint,
    );
  });
});

it.each([
  ['a has no next version', { programs: { a: late }, faults: [{ at: '1s', upgrade: 'a' }] }],
  ['upgrade takes a program or its instances', { programs: { a: late }, faults: [{ at: '1s', upgrade: 'servers' }] }],
  ['there is no file v3.cjs', { programs: { a: { ...late, upgrade: { run: 'v3.cjs' } } } }],
  ['its next version cannot have exec', { programs: { a: { ...late, upgrade: { exec: 'true' } } } }],
  ['a command in ready needs exec', { programs: { a: { ...late, ready: 'true' } } }],
  ['give its port or a command', { programs: { a: { ...late, ready: 'redis://a' } } }],
  ['a can never start: a after b after a', { programs: { a: idleAfter('b'), b: idleAfter('a') } }],
  ['there is no server "redsi"; did you mean "redis"?', { programs: { a: idleAfter('redsi'), redis: late } }],
  ['there is no folder web', { programs: { a: { ...late, cwd: 'web' } } }],
  ['`deploy` has no effect on protocols', { protocol: 'raft-chat', faults: [{ at: '1s', deploy: 'gateways' }] }],
])('rejects a scenario with: %s', (message, keys) => {
  expect(() => prepare(keys)).toThrow(message);
});
