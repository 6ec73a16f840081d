/** A protocol with a next version: the fault `upgrade`, the search, and the errors. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { execute } from '../../../src/run/execution.ts';
import { recordedAttackOf, recordedCaseOf } from '../../../src/run/recorded-case.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import type { PreparedScenario } from '../../../src/search/load/prepare.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const example = (file: string) => readFileSync(`scenarios/examples/protocol/rollout/${file}`, 'utf8');
const versions = 'protocol: ./v1.ts\nupgrade: ./v2.ts\n';

function exampleProject(scenario: string, files: Readonly<Record<string, string>> = {}): string {
  return temporaryFolder({ 'v1.ts': example('v1.ts'), 'v2.ts': example('v2.ts'), 'tutti.yaml': scenario, ...files });
}

/** Peers that send to all, beside two relays and a reliable master. Each process prints its version and its settings. */
function probe(version: string, members = ''): string {
  return `import { defineProtocol } from 'tutti/contract';
    const idle = (host) => (host.observe.printed('${version} ' + JSON.stringify(host.settings)), { receive() {} });
    const peer = (host) => ({
      ...idle(host),
      broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: 'data', message })),
      receive: (_, { message }) => host.deliver(message),
    });
    export default { ...defineProtocol({
      name: 'probe',
      guarantees: { order: 'none', delivery: 'at-least-once', persisted: false },
      tiers: { relay: { count: 2, boot: idle }, master: { count: 1, isReliable: true, boot: idle } },
      peer,
    }), ${members} };`;
}

function probeProject(scenario: string, { first = '', next = '' } = {}): string {
  const text = `${versions}topology: { clients: 3, rooms: 1 }\nworkload: { broadcasts: 1 }\n${scenario}`;
  return temporaryFolder({ 'v1.ts': probe('v1', first), 'v2.ts': probe('v2', next), 'tutti.yaml': text });
}

const load = (folder: string, mutant?: string) => prepareScenario(join(folder, 'tutti.yaml'), { mutant });

/** Lists what the processes print when they boot, without the first process of each node. */
function restartsOf(system: PreparedScenario, given = caseOf(system.scenario)) {
  const printed: TraceEntry[] = [];
  const record = (entry: TraceEntry) => void (entry.name === 'printed' && printed.push(entry));
  const { simulator } = execute({ system, case: given, tracer: { record } });
  return printed
    .filter(({ atUs }) => atUs > 0)
    .map(({ node, atUs, detail }) => ({ node: simulator.node(node).name, atUs, text: String(detail) }));
}

const namesAndVersions = (restarts: ReturnType<typeof restartsOf>) =>
  restarts.map(({ node, text }) => `${node} ${text.slice(0, 2)}`);

async function errorOf(folder: string, ...words: readonly string[]): Promise<string> {
  const { code, err } = await tuttiIn(folder, words.length > 0 ? words : ['run']);
  expect(code).toBe(2);
  return err.replace(/\s+/g, ' ');
}

describe('the fault', () => {
  it('restarts the nodes of a tier one by one, and no node goes back', () => {
    const faults = `faults:
      - { at: 1s, upgrade: relay, restart: 100ms }
      - { at: 2s, crash: [relay-1, c1], restart: 10ms }
      - { at: 3s, power-loss: relay-2, restart: 10ms }`;
    const restarts = restartsOf(load(probeProject(faults)));
    expect(namesAndVersions(restarts)).toEqual(['relay-1 v2', 'relay-2 v2', 'relay-1 v2', 'c1 v1', 'relay-2 v2']);
    expect(restarts.slice(0, 2).map(({ atUs }) => Math.floor(atUs / 1_000))).toEqual([1_100, 1_200]);
  });

  it('upgrades peers and a node that is down, however long that takes, and spares a reliable node', () => {
    const faults = 'faults: [{ at: 1s, crash: c2, restart: 100s }, { at: 2s, upgrade: nodes, restart: 30s }]';
    const restarts = namesAndVersions(restartsOf(load(probeProject(faults))));
    expect(restarts).toEqual(['c1 v2', 'c3 v2', 'relay-1 v2', 'c2 v2', 'relay-2 v2']);
  });

  it('waits for no report of recovery from a client, which only servers and peers make', () => {
    const versions = { protocol: 'viewstamped-replication', upgrade: 'viewstamped-replication' };
    const run = simulate({ ...versions, topology: { clients: 3 }, faults: [{ at: '100ms', upgrade: 'clients' }] });
    expect(run.faults.get('restart')).toBe(3);
  });

  it('waits while the model allows no further failure', () => {
    const faults = `model: { faulty: 1 }\nfaults:
      - { at: 1s, crash: c1, restart: 2s }
      - { at: 2s, upgrade: [c1, c2], restart: 100ms }`;
    expect(namesAndVersions(restartsOf(load(probeProject(faults))))).toEqual(['c1 v2', 'c2 v2']);
  });

  it('gives each version its own defaults, and the stated settings that it declares', () => {
    const setting = (name: string, value: number) => `${name}: { summary: 'A.', default: ${value}, min: 0, max: 9 }`;
    const first = `settings: { ${setting('shared', 1)}, ${setting('old', 1)} }`;
    const next = `settings: { ${setting('shared', 2)}, ${setting('added', 2)} }`;
    const faults = 'faults: [{ at: 1s, crash: c1 }, { at: 2s, upgrade: c1 }]';
    const textsWith = (settings: string) =>
      restartsOf(load(probeProject(`settings: { ${settings} }\n${faults}`, { first, next }))).map(({ text }) => text);
    expect(textsWith('added: 7')).toEqual(['v1 {"shared":1,"old":1}', 'v2 {"shared":2,"added":7}']);
    expect(textsWith('shared: 5')).toEqual(['v1 {"shared":5,"old":1}', 'v2 {"shared":5,"added":2}']);
  });

  it('runs a mutant that only the next version has', () => {
    const boot = "(host) => (host.observe.printed('mutant'), { receive() {} })";
    const apply = `(p) => ({ ...p, layout: (topology) => p.layout(topology).map((node) => ({ ...node, boot: ${boot} })) })`;
    const next = `mutants: { broken: { summary: 'A.', breaks: [], apply: ${apply} } }`;
    const folder = probeProject('faults: [{ at: 1s, crash: c1 }, { at: 2s, upgrade: c1 }]', { next });
    expect(restartsOf(load(folder, 'broken')).map(({ text }) => text)).toEqual(['v1 {}', 'mutant']);
  });

  it('names the tiers on which the next version never ran', async () => {
    const { out } = await tuttiIn(probeProject('faults: [{ at: 1s, upgrade: relay }]'), ['run']);
    expect(out).toContain('the next version never ran on any client or master server');
  });
});

describe('the codecs of two versions', () => {
  const withCodec = (tag: number, accepted: string) => `codec: {
    encode: ({ message }) => new TextEncoder().encode(JSON.stringify([${tag}, { ...message, bytes: [...message.bytes] }])),
    decode(bytes) {
      const [tag, message] = JSON.parse(new TextDecoder().decode(bytes));
      if (${accepted}) return { kind: 'data', message: { ...message, bytes: Uint8Array.from(message.bytes) } };
    } }`;
  const codecs = { first: withCodec(1, 'tag === 1'), next: withCodec(2, 'tag <= 2') };
  const run = (sender: string) => {
    const operations = `operations: [{ at: 2s, client: ${sender}, broadcast: general }]`;
    return tuttiIn(
      probeProject(`faults: [{ at: 1s, upgrade: c1 }, { at: 3s, upgrade: [c2, c3] }]\n${operations}`, codecs),
      ['run'],
    );
  };

  it('pass a packet that the next version can read', async () => {
    expect((await run('c2')).code).toBe(0);
  });

  it('lose a packet that the first version rejects, and the block says so', async () => {
    const { code, out } = await run('c1');
    expect(code).toBe(1);
    expect(out.replace(/\s+/g, ' ')).toMatch(
      /after an upgrade .* only c1 had the next version.* rejected by the receiver's/,
    );
  });
});

describe('the disk of an upgraded node', () => {
  const run = (members: string) => {
    const next = `import { chatServer } from ${JSON.stringify(join(process.cwd(), 'dist/protocols/chat-server/index.js'))};
      export default { ...chatServer, ${members} };`;
    const scenario = `protocol: chat-server\nupgrade: ./v2.mjs\nworkload: { broadcasts: 10, every: 100ms }
faults: [{ at: 500ms, upgrade: servers }]`;
    return tuttiIn(temporaryFolder({ 'v2.mjs': next, 'tutti.yaml': scenario }), ['run']);
  };

  it('is read from its start by the disk reader of the next version', async () => {
    expect((await run('')).code).toBe(0);
    const blind = 'diskReader: (node) => Object.assign(chatServer.diskReader(node) ?? {}, { changed() {} })';
    expect(await run(blind)).toMatchObject({
      code: 1,
      out: expect.stringContaining('before it is durable after an upgrade'),
    });
  });

  it('loses its messages if the next version cannot read the stored value', async () => {
    const forgetful = example('v1.ts').replace('({ retrieved: log, store }) => {', '({ store }) => { const log = [];');
    const folder = exampleProject(example('server-first.yaml'), { 'v2.ts': forgetful });
    expect(await tuttiIn(folder, ['run'])).toMatchObject({ code: 1, out: expect.stringContaining('after an upgrade') });
  });
});

describe('the search', () => {
  const seeds = Array.from({ length: 20 }, (_, nth) => String(2 + nth));

  it('upgrades in any order, leaves some nodes behind, and stays within the model', () => {
    const system = load(probeProject('model: { faulty: 1 }\nchaos: [deploys]'));
    const orders = seeds.map((seed) => restartsOf(system, caseOfSeed(system, seed)).map(({ node }) => node));
    expect(new Set(orders.flatMap((order) => order.slice(0, 1))).size).toBe(5);
    expect(orders.map(({ length }) => length)).toEqual(expect.arrayContaining([1, 5]));
    expect(orders.flat()).not.toContain('master-1');
    for (const seed of seeds)
      expect(execute({ system, case: caseOfSeed(system, seed) }).simulator.nodeControl.mostDown).toBeLessThan(2);
  });

  it('records its upgrades, and finds nothing if both versions are one correct protocol', () => {
    const protocol = 'viewstamped-replication';
    const system = prepareScenario({ protocol, upgrade: protocol, chaos: 'everything' }, {});
    let upgradeCount = 0;
    for (const seed of seeds.slice(0, 10)) {
      const given = caseOfSeed(system, seed);
      const attacked = execute({ system, case: given, recordDecisions: true });
      for (const recorded of [recordedAttackOf(attacked) ?? given, recordedCaseOf(attacked)])
        expect(execute({ system, case: recorded }).simulator.digest.hex()).toBe(attacked.simulator.digest.hex());
      const { findings, faults } = explainableRun({ system, case: given }).result;
      expect(findings).toEqual([]);
      upgradeCount += faults.get('upgrade') ?? 0;
    }
    expect(upgradeCount).toBeGreaterThan(10);
  });

  it('finds the loss of the example, and its failure follows the code of the next version', async () => {
    const folder = exampleProject(`${versions}chaos: [deploys]`);
    const found = await tuttiIn(folder, ['explore', '--test', 'smoke', '--stop-on-first', '--workers', '0']);
    expect(found.out.replace(/\s+/g, ' ')).toMatch(
      /A message is lost after an upgrade .* only gw\d had the next version/,
    );
    const replay = async () => JSON.parse((await tuttiIn(folder, ['replay', '--json', '--workers', '0'])).out);
    expect((await replay()).exitCode).toBe(1);
    const unbatched = example('v2.ts').replace(
      "=== 1) host.setTimer('batch', 100_000, sendBatch)",
      '=== 1) sendBatch()',
    );
    writeFileSync(join(folder, 'v2.ts'), unbatched);
    const gone = expect.arrayContaining([expect.objectContaining({ answer: 'gone' })]);
    expect(await replay()).toMatchObject({ exitCode: 0, files: gone });
  });

  it('blames a change that adds the next version', async () => {
    const workload = 'topology: { gateways: 1, clients: 4 }\nworkload: { broadcasts: 20, every: 50ms }\n';
    const change = exampleProject(`name: chat\n${versions}${workload}faults: [{ at: 100ms, upgrade: gateways }]`);
    const base = exampleProject(`name: chat\nprotocol: ./v1.ts\n${workload}`);
    const words = ['explore', '--base', base, '--seeds', '1', '--no-shrink', '--workers', '0'];
    const { code, out } = await tuttiIn(change, words);
    expect(out).toMatch(/New +the base shows it neither/);
    expect(code).toBe(1);
  });
});

describe('an error names the line and the remedy', () => {
  it.each([
    ['protocol: zab\nupgrade: ./v3.ts', /tutti.yaml:2:10: there is no protocol file .\/v3.ts give its path/],
    ['protocol: zab\nupgrade: zap', /tutti.yaml:2:10: there is no protocol "zap"; did you mean "zab"/],
    ['protocol: zab\nfaults: [{ at: 1s, upgrade: c1 }]', /tutti.yaml:2:29: zab has no next version. Add `upgrade: /],
    ['protocol: zab\nchaos: [deploys]', /tutti.yaml:2:8: .* names no next version add `upgrade: /],
    ['protocol: causal\nupgrade: causal', /tutti.yaml:2:10: .* `failures: crash-stop` remove it, or state/],
    ['protocol: zab\nupgrade: zab\nfaults: [{ at: 1s, upgrade: c1, grace: 1s }]', /tutti.yaml:3:\d+: `grace` has no/],
    ['programs: { a: { run: a.js } }\nupgrade: zab', /tutti.yaml:2:1: `upgrade` has no effect on programs move it/],
  ])('%s', async (scenario, error) => {
    expect(await errorOf(temporaryFolder({ 'tutti.yaml': scenario }))).toMatch(error);
  });

  it.each([
    [
      "observes: ['becameLeader']",
      /tutti.yaml:2:10: the next version has `observes: \[becameLeader\]`, .* declare the/,
    ],
    ['tiers: { cache: { count: 1 } }', /tutti.yaml:2:10: the next version has the tiers \[cache\], but the first/],
    ['codec: { encode() {}, decode() {} }', /tutti.yaml:2:10: the next version has a codec, .* or neither/],
  ])('a next version with %s', async (next, error) => {
    expect(await errorOf(probeProject('', { next }))).toMatch(error);
  });

  it('a next version with other nodes, also in a search', async () => {
    const folder = exampleProject(`${versions}chaos: everything`, {
      'v2.ts': example('v1.ts').replace("'db'", "'db2'"),
    });
    const error = /tutti.yaml:2:10: .* node 1 is db in the first, and db2 in the next. Let both/;
    expect(await errorOf(folder)).toMatch(error);
    expect(await errorOf(folder, 'explore', '--workers', '0')).toMatch(error);
  });

  it('an upgrade of a reliable node', async () => {
    const folder = probeProject('faults: [{ at: 1s, upgrade: master }]');
    expect(await errorOf(folder)).toMatch(/tutti.yaml:5:\d+: `upgrade` is outside .* master-1 is reliable/);
  });

  it('tutti play', async () => {
    expect(await errorOf(probeProject(''), 'play', 'tutti.yaml:1')).toMatch(/tutti.yaml:2:10: .* only one version/);
  });
});
