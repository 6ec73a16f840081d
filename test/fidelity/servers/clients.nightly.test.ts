/**
 * The clients of `scenarios/clients` against their servers. Each scenario in `clients` has the server's safest
 * settings, and the classes of faults that it claims to survive.
 */

import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { findBinary } from '../../../src/programs/binaries.ts';
import { findingsOfTests } from '../../support/exploration.ts';
import { describeLinux, type Requirement } from '../linux/compare.ts';
import { whyNotInstalled } from './catalogue.ts';

interface Client {
  readonly name: string;
  readonly needs: readonly Requirement[];
  /** Fewer for a costly server: one seed takes ten seconds with Mosquitto, and minutes with Kafka. */
  readonly seeds: number;
  /** The setting, and the class of faults, with which the server loses a message. */
  readonly unsafe: readonly [setting: string, faults: string];
}

const clients: readonly Client[] = [
  { name: 'redis', needs: ['redis-server'], seeds: 5, unsafe: ['redis.env.FSYNC=everysec', 'power-loss'] },
  { name: 'mqtt', needs: ['mosquitto'], seeds: 5, unsafe: ['broker.env.PERSISTENCE="false"', 'deploys'] },
  { name: 'postgres', needs: ['postgres'], seeds: 3, unsafe: ['db.env.SYNC="off"', 'power-loss'] },
  { name: 'nats', needs: ['nats-server', whyNatsIsTooOld], seeds: 3, unsafe: ['nats.env.SYNC="2m"', 'power-loss'] },
  { name: 'mongodb', needs: ['mongod'], seeds: 2, unsafe: ['init.env.JOURNAL="no"', 'power-loss'] },
  {
    name: 'kafka',
    needs: ['java', () => whyNotInstalled('kafka')],
    seeds: 1,
    unsafe: ['kafka.env.FLUSH="1000000"', 'power-loss'],
  },
  {
    name: 'rabbitmq',
    needs: ['rabbitmq-server'],
    seeds: 1,
    unsafe: ['rabbit.tmpfs=[/var/lib/rabbitmq/mnesia]', 'power-loss'],
  },
];
const options = { timeout: 3_600_000 };

function whyNatsIsTooOld(): string | undefined {
  const version = execFileSync(findBinary('nats-server', '.')!, ['--version'], { encoding: 'utf8' }).trim();
  return /\bv(1\.|2\.\d\.)/.test(version) ? `sync_interval needs NATS 2.10 or newer, found ${version}` : undefined;
}

async function findsLoss(file: string, set: readonly string[], test: string): Promise<boolean> {
  const findings = await findingsOfTests(file, [test], set);
  return findings.some(({ kind }) => kind === 'lost' || kind === 'not-delivered');
}

describe('the shipped client', () => {
  for (const { name, needs, seeds: count, unsafe } of clients) {
    const file = join(import.meta.dirname, 'clients', `${name}.yaml`);
    const seeds = Array.from({ length: count }, (_, nth) => nth + 1);

    describeLinux(name, needs, () => {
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
