/** The other servers, and the clients of `scenarios/clients` under random faults. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { simulate } from '../../../src/api/index.ts';
import { findBinary } from '../../../src/programs/binaries.ts';
import { type Case, faultsOf } from '../../../src/scenario/index.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import type { PreparedScenario } from '../../../src/search/load/prepare.ts';
import { prepareText } from '../../support/failures.ts';
import { inRotation } from '../../support/rotation.ts';
import { run } from '../../support/run.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from '../linux/compare.ts';
import { describeServer, type Server, scenarioOf } from './suite.ts';

/**
 * Before 2.11, NATS loses a message if its leader wakes from a pause. The deposed leader acknowledges a retry as a
 * duplicate, and then truncates the uncommitted original.
 */
function whyNatsIsTooOld(): string | undefined {
  const version = execFileSync(findBinary('nats-server', '.')!, ['--version'], { encoding: 'utf8' }).trim();
  return /\bv(1|2\.\d|2\.10)\./.test(version) ? `needs NATS 2.11 or newer, found ${version}` : undefined;
}

function whyKafkaIsMissing(): string | undefined {
  return existsSync(join(import.meta.dirname, 'kafka/libs')) ? undefined : 'Kafka is not installed';
}

const nats = ['nats-server', whyNatsIsTooOld];
const kafka = ['java', whyKafkaIsMissing];

/** MongoDB syncs its journal every 100 ms even with this setting, so the power loss must come in a burst. */
const unsafeMongodb = [
  'programs.init.env.JOURNAL="no"',
  'workload={ broadcasts: 60, every: 10ms }',
  'faults=[{ at: 550ms, power-loss: db, restart: 200ms }]',
];

const servers: readonly Server[] = [
  { name: 'kafka', needs: kafka, unsafe: ['programs.kafka.env.FLUSH="1000000"'] },
  { name: 'rabbitmq', needs: ['rabbitmq-server'], unsafe: ['programs.rabbit.tmpfs=[/var/lib/rabbitmq/mnesia]'] },
  { name: 'mongodb', needs: ['mongod'], unsafe: unsafeMongodb },
  { name: 'mosquitto', needs: ['mosquitto'], unsafe: ['programs.broker.tmpfs=[/var/lib/mosquitto]'] },
  { name: 'nats', needs: nats, unsafe: ['programs.nats.env.SYNC=2m', 'heal.within=15s'] },
  { name: 'etcd', needs: ['etcd'] },
  { name: 'nginx', needs: ['nginx'] },
  { name: 'sqlite', needs: ['python3'], unsafe: ['programs.server.env.SYNCHRONOUS=normal', 'heal.within=8s'] },
  { name: 'python', needs: ['python3'], unsafe: ['programs.server.env.SYNC="false"', 'heal.within=3s'] },
  { name: 'java', needs: ['javac'], unsafe: ['programs.server.env.SYNC="false"', 'heal.within=3s'] },
  { name: 'node-cluster', needs: ['node'] },
  { name: 'bun', needs: ['bun'] },
  { name: 'deno', needs: ['deno'] },
  { name: 'rails', needs: ['puma'] },
];

for (const server of inRotation(5, servers)) describeServer(server);

const withoutDiskErrors = '[network, disconnects, deploys, crashes, power-loss, clocks]';

/** `chaos` has the fault classes that the server claims to survive. RabbitMQ boots too slowly for a test plan. */
const clients = [
  { name: 'mongodb', needs: ['mongod'], chaos: 'everything' },
  { name: 'nats', needs: nats, chaos: withoutDiskErrors },
  { name: 'postgres', needs: ['postgres'], chaos: 'everything' },
  { name: 'kafka', needs: kafka, chaos: withoutDiskErrors },
  { name: 'mosquitto', needs: ['mosquitto'], chaos: '[network, disconnects, deploys, clocks]' },
  { name: 'redis', needs: ['redis-server'], chaos: withoutDiskErrors },
];

/** Leaves out the scenario's own faults and workload, which each profiling run would repeat. */
function systemUnder(chaos: string, file: string): PreparedScenario {
  const { programs, topology, guarantees } = parse(readFileSync(file, 'utf8'));
  return prepareText({ file, text: JSON.stringify({ programs, topology, guarantees, chaos: parse(chaos) }) }).prepared;
}

/** A random run of a costly server has few tests, and these may all be without faults. */
function firstCaseWithDrawnFaults(system: PreparedScenario): Case {
  for (let seed = 2; seed < 20; seed++) {
    const drawn = caseOfSeed(system, String(seed));
    if (faultsOf(drawn).length > 0) return drawn;
  }
  return expect.fail('no seed draws a fault');
}

for (const { name, needs, chaos } of inRotation(6, clients)) {
  describeLinux(`the shipped client of ${name}`, needs, () => {
    it('passes under random faults', () => {
      const system = systemUnder(chaos, scenarioOf(name));
      const { verdict, questions, findings } = run({ system, case: firstCaseWithDrawnFaults(system) });
      expect({ verdict, questions, findings }).toEqual({ verdict: 'passed', questions: [], findings: [] });
    });
  });
}

for (const { name, needs } of inRotation(6, [...clients, { name: 'rabbitmq', needs: ['rabbitmq-server'] }])) {
  describeLinux(`the shipped client of ${name}`, needs, () => {
    it('runs two users with two devices each in one process', () => {
      const set = [
        ...['count=1', 'users=2', 'devices=2'].map((key) => `programs.client.${key}`),
        'workload={ broadcasts: 6, every: 200ms }',
        'faults=[{ at: 500ms, disconnect: c2, for: 500ms }]',
      ];
      const { verdict, questions, findings, deliveries } = simulate(scenarioOf(name), { set });
      expect({ verdict, questions, findings }).toEqual({ verdict: 'passed', questions: [], findings: [] });
      expect(deliveries).toBeGreaterThanOrEqual(4 * 5);
    });
  });
}

describeLinux('a package whose configuration has a password', ['ejabberdctl'], () => {
  it('gets the template, and no private file of the real machine', () => {
    const exec = 'true || ejabberdctl; cd /etc/ejabberd; cmp ejabberd.yml /usr/share/ejabberd/ejabberd.yml.example; ls';
    const { lines } = runAlone(temporaryFolder({ 'package.json': '{}' }), '', { key: 'exec', program: { exec } });
    expect(lines).toEqual(['ejabberd.yml', 'ejabberdctl.cfg', 'inetrc', 'modules.d']);
  });
});
