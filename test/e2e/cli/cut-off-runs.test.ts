/** A run that wall time or memory cuts off keeps its findings, and their failures replay. */

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defined } from '../../../src/base/assert.ts';
import { itemAt } from '../../../src/base/lists.ts';
import type { Progress } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { failureOfRun } from '../../../src/search/failures/failure.ts';
import { replay } from '../../../src/search/failures/replay.ts';
import { shrink } from '../../../src/search/failures/shrink/index.ts';
import { Deadline, unlessAborted } from '../../../src/search/load/deadline.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import type { PreparedScenario } from '../../../src/search/load/prepare.ts';
import { checkDeterminism } from '../../../src/search/load/self-check.ts';
import { TimeLimit } from '../../../src/search/workers/time-limit.ts';
import { realNowMs } from '../../../src/simulator/sandbox/time-limit.ts';
import { tutti } from '../../support/command.ts';
import { preparedOf } from '../../support/failures.ts';
import { statedOptions } from '../../support/run-options.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** `onReceive` runs before each delivery. `count` is the number of that delivery at its peer. */
function protocolWith(onReceive: string): string {
  return `import { defineProtocol } from 'tutti/contract';
    const kept = [];
    export default defineProtocol({
      name: 'send',
      model: { links: 'reliable', failures: 'none' },
      guarantees: { order: 'none', persisted: false },
      peer(host) {
        let count = 0;
        return {
          broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: 'data', message })),
          receive(_from, { message }) { count++; ${onReceive}; host.deliver(message); },
        };
      },
    });`;
}

function folderWith(onReceive: string): string {
  const scenario = { protocol: './send.mjs', topology: { clients: 3, rooms: 1 }, workload: { broadcasts: 100 } };
  return temporaryFolder({ 'send.mjs': protocolWith(onReceive), 'tutti.yaml': JSON.stringify(scenario) });
}

function preparedIn(folder: string): PreparedScenario {
  return prepareScenario(join(folder, 'tutti.yaml'), {});
}

const repeatsAt = (count: number) => `if (count === ${count}) host.deliver(message)`;

function cutOffRun(prepared: PreparedScenario, onProgress: (progress: Progress) => void, tracer?: { record(): void }) {
  const ran = explainableRun({ system: prepared, case: caseOf(prepared.scenario), onProgress, tracer });
  const failure = failureOfRun(prepared, ran.case, ran, itemAt(ran.result.findings, 0));
  return { ...ran, prepared, failure };
}

describe('at the timeout', () => {
  function timedOutRun() {
    const folder = folderWith(repeatsAt(1));
    const prepared = preparedIn(folder);
    let entries = 0;
    // A run reads the clock only between batches of events, so one batch must take long.
    const record = () => {
      const untilMs = ++entries === 100 ? realNowMs() + 60 : 0;
      while (realNowMs() < untilMs);
    };
    const limit = new TimeLimit({ deadline: new Deadline(), timeoutMs: 0 }, () => {});
    const onProgress = (progress: Progress) => entries >= 100 && limit.onProgress(progress);
    return { folder, limit, ...cutOffRun(prepared, onProgress, { record }) };
  }

  it('a run keeps its finding, which replays with the same digest, and shrinks', () => {
    const { prepared, limit, result, failure } = timedOutRun();
    expect(limit.reached?.by).toBe('timeout');
    expect(result).toMatchObject({ verdict: 'failed', limit: { key: 'cut-off' }, findings: [{ kind: 'duplicated' }] });
    expect(replay(failure, prepared)).toMatchObject({ answer: 'occurs', result: { digest: result.digest } });
    expect(checkDeterminism(statedOptions(prepared), result)).toBeUndefined();
    const shrunk = defined(shrink(prepared, failure), 'the shrunk failure');
    expect(replay(shrunk, prepared).answer).toBe('occurs');
  });

  it.each([
    ['stops at the old event if the finding remains', `${repeatsAt(1)}; count += 0`, 'failed', 'cut-off'],
    ['finds the bug after the old event', repeatsAt(99), 'failed', undefined],
    ['passes only at the end of the run', '', 'passed', undefined],
  ])('a replay of changed code %s', (_, onReceive, verdict, limit) => {
    const { folder, failure } = timedOutRun();
    writeFileSync(join(folder, 'send.mjs'), protocolWith(onReceive));
    const replayed = replay(failure, preparedIn(folder));
    expect([replayed.verdict, replayed.result.limit?.key]).toEqual([verdict, limit]);
  });

  it('a profiling run is aborted, so that no case is drawn from half a profile', () => {
    const limit = new TimeLimit({ deadline: new Deadline(), timeoutMs: 0 }, () => {});
    expect(unlessAborted(() => caseOfSeed(preparedOf('everything'), '1', limit))).toBeUndefined();
  });
});

describe('with a small heap', () => {
  const options = { environment: { NODE_OPTIONS: '--max-old-space-size=200' } };
  const leak = 'kept.push(new Array(500_000).fill(1))';

  it.each([
    ['run', leak],
    ['explore -n 2 -w 1', leak],
    ['explore -n 2 -w 0', 'kept.push(new Uint8Array(4_000_000))'],
  ])('%s is inconclusive for %s', async (command, onReceive) => {
    const { code, out } = await tutti(folderWith(onReceive), command.split(' '), options);
    expect([code, out]).toEqual([3, expect.stringContaining('the run ran out of memory (the heap has 200 MB)')]);
  });

  it('a finding before the end replays', async () => {
    const folder = folderWith(`${repeatsAt(1)}; ${leak}`);
    expect((await tutti(folder, ['run'], options)).code).toBe(1);
    const file = readdirSync(join(folder, 'failures')).find((name) => name.includes('duplicated'));
    expect((await tutti(folder, ['replay', `failures/${file}`], options)).out).toContain('reproduced');
  });

  it('the garbage of a run does not cut off the next one', async () => {
    const folder = folderWith(`if (count <= 7) ${leak}`);
    expect((await tutti(folder, ['explore', '-n', '5', '-w', '0'], options)).code).toBe(0);
  });
});
