/**
 * The clients of `scenarios/clients` against their servers. Each scenario in `clients` has the server's safest
 * settings, and the classes of faults that it claims to survive. Only `npm run test:servers` runs these tests.
 */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { explore, simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../compare.ts';

interface Client {
  readonly name: string;
  readonly binary: string;
  readonly seeds: number;
  /** The setting, and the class of faults, with which the server loses a message. */
  readonly unsafe: readonly [setting: string, faults: string];
}

const clients: readonly Client[] = [
  { name: 'redis', binary: 'redis-server', seeds: 20, unsafe: ['redis.env.FSYNC=everysec', 'power-loss'] },
  { name: 'mqtt', binary: 'mosquitto', seeds: 20, unsafe: ['broker.env.PERSISTENCE="false"', 'deploys'] },
  { name: 'postgres', binary: 'postgres', seeds: 20, unsafe: ['db.env.SYNC="off"', 'power-loss'] },
  { name: 'nats', binary: 'nats-server', seeds: 20, unsafe: ['nats.env.SYNC="2m"', 'power-loss'] },
  { name: 'mongodb', binary: 'mongod', seeds: 20, unsafe: ['init.env.JOURNAL="no"', 'power-loss'] },
  { name: 'kafka', binary: 'java', seeds: 8, unsafe: ['kafka.env.FLUSH="1000000"', 'power-loss'] },
  {
    name: 'rabbitmq',
    binary: 'rabbitmq-server',
    seeds: 8,
    unsafe: ['rabbit.tmpfs=[/var/lib/rabbitmq/mnesia]', 'power-loss'],
  },
];
const options = { timeout: 3_600_000 };

async function findsLoss(file: string, set: readonly string[], test: string): Promise<boolean> {
  const { batches } = await explore(file, { set, tests: [test] });
  const findings = batches.flatMap(({ runs }) => runs.flatMap((run) => run.findings));
  return findings.some(({ kind }) => kind === 'lost' || kind === 'not-delivered');
}

describe.runIf(process.env.TUTTI_ALL_SERVERS)('the shipped client', () => {
  for (const { name, binary, seeds: count, unsafe } of clients) {
    const file = join(import.meta.dirname, 'clients', `${name}.yaml`);
    const seeds = Array.from({ length: count }, (_, nth) => nth + 1);

    describeLinux(name, [binary], () => {
      it.for(seeds)('passes with seed %i', options, (seed) => {
        const { verdict, questions, findings } = simulate(file, { seed });
        expect({ verdict, questions, findings }).toEqual({ verdict: 'passed', questions: [], findings: [] });
      });

      it('catches a loss under unsafe settings', options, async () => {
        const [setting, faultClass] = unsafe;
        const set = [`programs.${setting}`, `chaos=[${faultClass}, disconnects]`];
        const fault = faultClass === 'deploys' ? 'is-deployed' : 'loses-power';
        // Some losses show only while a reader is away. Others need a fault right after an acknowledgement, and the
        // pair hits that moment only with some seeds.
        const isCaught = (await findsLoss(file, set, `is-away+${fault}`)) || (await findsLoss(file, set, fault));
        expect(isCaught).toBe(true);
      });
    });
  }
});
