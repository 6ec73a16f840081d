/** Working directories, start order, signals and rolling deploys, from the scenario file to the result. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { runOptionsOf, runPrepared } from '../../../src/scenario/loader/prepare.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { materialize } from '../../support/schedules.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { outputOf } from '../../support/trace.ts';

const sources = {
  'late.cjs': `setTimeout(() => require('net').createServer().listen(80, () => console.log('listens')), 2000);
    if (process.env.HANDLES) process.on(process.env.HANDLES, (name) => console.log('handles', name));`,
  'idle.cjs': `console.log('starts'); setInterval(() => {}, 1e6);`,
  'eager.cjs': `require('net').connect(80, 'a');`,
  'local.cjs': `require('net').createServer().listen(80, 'localhost');`,
  'job.cjs': 'setTimeout(() => {}, 1000);',
  'client.cjs': `const { user } = require('tutti/user');
    setTimeout(() => user.on('broadcast', ({ room, text }) => (user.accepted(text), user.delivered(room, text))), 1000);`,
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
  return { ...runPrepared(prepare(keys), scheduleOfSeed('1'), { tracer: { record } }), lines };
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

  it('gives the same run from a recorded schedule', () => {
    const prepared = prepare(chain);
    const recorded = materialize(runOptionsOf(prepared, scheduleOfSeed('1')));
    expect(runPrepared(prepared, recorded).digest).toBe(run(chain).digest);
  });

  it('delays the workload, which then waits for the listener of the client', () => {
    const programs = { a: late, client: { run: 'client.cjs', role: 'client', after: ['a'] } };
    const result = run({ programs, topology: { rooms: ['general'] }, workload: { broadcasts: 3, every: '100ms' } });
    expect(result).toMatchObject({ verdict: 'held', counts: { sent: 3, confirmed: 3 } });
  });

  it('is suggested to a program that fails because it starts too early', () => {
    const { warnings } = run({ programs: { a: late, b: { run: 'eager.cjs' } } });
    expect(warnings).toEqual(['b connects to a before a listens; `after` sets the order of starts']);
  });

  it('does not wait long for a program in a crash loop', () => {
    const { reason } = run({ programs: { a: idleAfter('b'), b: { run: 'job.cjs', restart: '1s' } } });
    expect(reason).toContain('b is in a crash loop: it exited 5 times');
  });

  it('names the program that never listens', () => {
    const result = run({ programs: { a: idleAfter('b'), b: idleAfter('c'), c: idleAfter() } });
    expect(result).toMatchObject({ verdict: 'stuck', stuck: { cause: 'not-ready', nodes: ['c'] } });
  });

  it('says that a port on localhost does not count', () => {
    const { reason } = run({ programs: { a: idleAfter('b'), b: { run: 'local.cjs' } } });
    expect(reason).toContain('listen on 0.0.0.0, not on localhost');
  });
});

it('a client without a listener for broadcasts is reported', () => {
  const keys = { programs: { client: { run: 'job.cjs', role: 'client' } }, workload: { broadcasts: 1 } };
  expect(() => run(keys)).toThrow("call user.on('broadcast'");
});

it('a signal runs its handler, or ends the process until the restart', () => {
  const faults = [
    { at: '3s', signal: 'a', name: 'SIGHUP' },
    { at: '4s', signal: 'a', restart: '1s' },
    lastsUntil('8s'),
  ];
  const { lines, violations } = run({ programs: { a: { ...late, env: { HANDLES: 'SIGHUP' } } }, faults });
  expect(lines).toEqual(['2s 1 listens', '3s 1 handles SIGHUP', '4s 1 ends with SIGTERM', '7s 1 listens']);
  expect(violations).toEqual([]);
});

it('a deploy kills a copy after the grace period, and goes on when its successor listens', () => {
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

it.each([
  ['a can never start: a after b after a', { programs: { a: idleAfter('b'), b: idleAfter('a') } }],
  ['there is no server "redsi"; did you mean "redis"?', { programs: { a: idleAfter('redsi'), redis: late } }],
  ['there is no folder web', { programs: { a: { ...late, cwd: 'web' } } }],
  ['only programs get signals', { protocol: 'rooms', faults: [{ at: '1s', deploy: 'gateways' }] }],
])('rejects a scenario with: %s', (message, keys) => {
  expect(() => prepare(keys)).toThrow(message);
});
