/** A program's `capacity`. `examples.nightly.test.ts` runs both shipped storms as they are. */

import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { reportText, simulate } from '../../../src/api/index.ts';
import { countersOf } from '../../../src/search/totals/of-run.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const program = (path: string) => ({ run: resolve(`scenarios/${path}.mjs`) });
const server = program('examples/node/http-chat/server-with-log');

describe('a small capacity', () => {
  /** Each of three clients sends a message at the same moment. */
  function burst(keys: object, others: object = {}) {
    return simulate({
      programs: {
        server: { ...server, capacity: 2 },
        client: { ...program('examples/node/http-chat/client'), role: 'client', count: 3, after: ['server'] },
        ...others,
      },
      topology: { rooms: ['general'] },
      workload: { broadcasts: 0 },
      operations: ['c1', 'c2', 'c3'].map((client) => ({ at: '20s', client, broadcast: 'general' })),
      ...keys,
    });
  }

  it('is no fault, and exempts no delay', () => {
    const run = burst({ deadlines: { delivery: '500ms' } });
    expect(outcomeOf(run)).toBe('late');
    expect(run.faults.size).toBe(0);
    expect(reportText(run)).toContain('events waiting for server');
    expect(run.busiestNode).toEqual({ node: 'server', busyPpm: 1_000_000 });
    expect(run.series?.load.tiers).toMatchObject([
      { name: 'server', unit: 'busy-ppm' },
      { name: 'client', unit: 'packets' },
    ]);
    expect(reportText(run)).toContain('the busiest node is server, at 100%');
  });

  it.each([
    { crash: 'server' },
    { 'power-loss': 'server' },
    { slow: 'server', cost: '1ms', for: '1s' },
    { slow: 'server', cost: '1ms', for: '30s' },
  ])('still applies with %j', (fault) => {
    const run = burst({ faults: [{ at: '1s', ...fault }] });
    expect(outcomeOf(run), reportText(run)).toBe('passed');
    expect(run.latencyUs.max).toBeGreaterThan(1_000_000);
  });

  it('leaves a server that works off its backlog more time than heal.within', () => {
    const folder = temporaryFolder({
      'job.mjs': `import { connect } from 'node:net';
        setTimeout(() => Array.from({ length: 400 }, () => connect(3000, 'server')), 19_000);`,
    });
    const programs = { server: { ...server, capacity: 8 }, job: { run: resolve(folder, 'job.mjs') } };
    const run = burst({ workload: { broadcasts: 1 }, heal: { within: '15s' } }, programs);
    expect(outcomeOf(run), reportText(run)).toBe('passed');
    expect(run.backlogs[0]!.busyUs).toBeGreaterThan(45_000_000);
  });

  it('is `stuck` if the backlog of a program grows without end, although all messages arrive', () => {
    const folder = temporaryFolder({
      'sink.mjs': `import { createServer } from 'node:net';
        createServer((socket) => socket.resume()).listen(4000);`,
      'job.mjs': `import { connect } from 'node:net';
        setInterval(() => connect(4000, 'sink').on('error', () => {}), 500);`,
    });
    const sink = { run: resolve(folder, 'sink.mjs'), capacity: 1 };
    const programs = { server, sink, job: { run: resolve(folder, 'job.mjs'), after: ['sink'] } };
    const run = burst({ heal: { within: '10s' } }, programs);
    expect(run.findings, reportText(run)).toMatchObject([{ kind: 'stuck', check: 'overloaded' }]);
  });
});

describe('after the crash of a server', () => {
  const crash = (name: string, ...set: string[]) =>
    simulate(`scenarios/examples/node/${name}.yaml`, {
      set: ['faults=[{ at: 500ms, crash: chat }]', 'expect=passed', ...set],
    });

  it('virtual users that do not return are stuck, and the finding shows the backlog', () => {
    const run = crash('storm-never-ends', 'heal.within=12s');
    expect(run.findings[0]).toMatchObject({ kind: 'stuck', check: 'overloaded' });
    const { samples } = run.backlogs[0]!;
    expect(samples.at(-1)!.waiting).toBeGreaterThan(2 * samples[0]!.waiting);
    expect(samples.at(-1)!.unsubscribed).toBeGreaterThan(20);
    expect(countersOf(run).busiest?.backlog).toEqual(run.backlogs[0]);
    expect(reportText(run)).toMatch(/events waiting for accounts( +\d+){5}\n +clients subscribed, of 50( +\d+){5}\n/);
  });

  it('virtual users that return slowly are not overdue while the backlog drains', () => {
    const run = crash('storm-ends', 'heal.within=4s', 'workload.broadcasts=2');
    expect(outcomeOf(run)).toBe('passed');
    expect(run.latencyUs.max).toBeGreaterThan(4e6);
    expect(run.counts.ledger.undecided).toBe(0);
  });

  it('admission control lets all users return', () => {
    expect(outcomeOf(crash('storm-ends'))).toBe('passed');
  });
});
