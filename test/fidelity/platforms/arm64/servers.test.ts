/** Short runs of real servers, because emulation is slow. On x86-64, `test/fidelity/servers` has longer ones. */
import { execFileSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { replay, simulate } from '../../../../src/api/index.ts';
import { findBinary } from '../../../../src/programs/binaries.ts';
import { craftedImage } from '../../../support/images.ts';
import { runAlone } from '../../../support/single-program.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { describeLinux } from '../../linux/compare.ts';

const powerLoss = (node: string, at = '300ms') => `faults=[{ at: ${at}, power-loss: ${node}, restart: 100ms }]`;
/** Under emulation, the boot of a program can exceed the default limit of CPU time for one event. */
const slowHandlers = 'limits.handler=300s';
const short = ['workload={ broadcasts: 6, every: 100ms }', 'heal.within=15s', slowHandlers];

const servers = {
  Redis: ['test/fidelity/servers/redis/tutti.yaml', powerLoss('redis')],
  Postgres: ['test/fidelity/servers/postgres/tutti.yaml', powerLoss('db')],
  'NATS, in Go,': ['test/fidelity/platforms/arm64/nats.yaml'],
  'a Python server with Python clients': ['scenarios/examples/linux/sqlite/sqlite-full.yaml', powerLoss('server')],
} as const;

describe.runIf(process.arch === 'arm64')('on arm64', () => {
  describeLinux('with real servers', ['redis-server', 'postgres', 'nats-server', 'python3', 'busybox'], () => {
    for (const [name, [file, ...set]] of Object.entries(servers)) {
      it.each([1, 2, 3])(`${name} delivers through a power loss, and repeats its digest with seed %i`, (seed) => {
        const run = () => simulate(file, { seed, set: [...short, ...set] });
        const { verdict, questions, findings, faults, digest } = run();
        expect({ verdict, questions, findings }).toMatchObject({ verdict: 'passed' });
        expect(faults.get('power-loss')).toBe(1);
        expect(run().digest).toBe(digest);
      });
    }

    it('Redis loses a message with `everysec`, and the failure replays', () => {
      const result = simulate('scenarios/examples/linux/redis/redis-everysec.yaml', { set: [slowHandlers] });
      const failure = result.failure()!;
      expect(failure).toMatchObject({ architecture: 'arm64', finding: { kind: 'lost' } });
      expect(replay(failure)).toMatchObject({ answer: 'occurs', result: { digest: failure.digest } });
    });

    it('a failure of x86-64 replays with the same finding', () => {
      const replayed = replay('test/support/fixtures/failures/redis-everysec.json');
      expect(replayed).toMatchObject({ answer: 'occurs', changes: { otherMachine: expect.anything() } });
    });

    it('an image runs', () => {
      const root = temporaryFolder();
      copyFileSync(findBinary('busybox', '.')!, join(root, 'busybox'));
      const layer = execFileSync('tar', ['-c', '-C', root, '.'], { maxBuffer: 2 ** 26 });
      const main = { image: craftedImage([layer], { config: { Cmd: ['/busybox', 'uname', '-m'] } }) };
      expect(runAlone(root, '', { scenario: { programs: { main } } }).lines).toEqual(['aarch64']);
    });
  });
});
