import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assert, describe, expect, it } from 'vitest';
import { protocolTemplate } from '../../../../src/cli/commands/init.ts';
import { loadBase } from '../../../../src/search/load/base.ts';
import { planOf } from '../../../../src/search/load/generated.ts';
import { loadOwnProtocol } from '../../../../src/search/load/own-protocol.ts';
import { prepare, type ScenarioInput } from '../../../../src/search/load/prepare.ts';
import { isWindows } from '../../../support/platform.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

type Files = Readonly<Record<string, string>>;

function scenario(server = 'web: { run: ./server.mjs }', rest = '', client = 'client: { count: 2') {
  return `programs:\n  ${server}\n  ${client}, run: ./client.mjs, role: client }\n${rest}`;
}

const code = { 'server.mjs': '', 'client.mjs': '' };
const app = { ...code, 'tutti.yaml': scenario() };
const inFolder = (folder: string, files: Files) =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [join(folder, path), text]));

function open(folder: string, options: Partial<ScenarioInput> = {}) {
  const file = join(folder, 'tutti.yaml');
  const { input, chosen } = loadOwnProtocol({ file, text: readFileSync(file, 'utf8'), ...options });
  const prepared = prepare(input, chosen);
  if ('errors' in prepared) assert.fail(JSON.stringify(prepared.errors));
  return prepared;
}

const load = (base: Files, change: Files = app) => loadBase(temporaryFolder(base), open(temporaryFolder(change)));
const withScenario = (...parts: Parameters<typeof scenario>) => ({ ...code, 'tutti.yaml': scenario(...parts) });

describe('the base of programs', () => {
  it("has its own settings, and the change's script, clients and guarantees", () => {
    const { prepared } = load(
      withScenario('web: { run: ./server.mjs, env: { PIN: 007 } }', 'known: 3\nfaults: [{ obsolete: 1 }]'),
      withScenario(undefined, 'guarantees: { to: connected }\nfaults: [{ at: 1s, crash: c4 }]', 'client: { count: 4'),
    );
    expect(prepared.scenario).toMatchObject({
      programs: [{ nodes: ['c1', 'c2', 'c3', 'c4'] }, { env: { PIN: '007' } }],
      guarantees: { to: 'connected' },
      faults: [{ verb: 'crash' }],
    });
  });

  it('renames nodes, but no room or test of the same name', () => {
    const script = (server: string, instance: string, client: string) => `
topology: { rooms: { edge: { members: [${client}] } } }
workload: { senders: [${client}] }
network: { regions: { eu: { nodes: [${server}, clients] } } }
tests: [edge]
phases: [{ in: edge, until: { reconnected: [${instance}] } }]
operations: [{ in: edge, phase: 1, at: 0s, client: ${client}, broadcast: edge }]
faults: [{ after: { sent: data, from: ${instance} }, partition: { between: [[${instance}], ${client}] }, for: 1s }]`;
    const web = 'web: { run: ./server.mjs, count: 2 }';
    const change = withScenario('edge: { run: ./server.mjs }', script('edge', 'edge', 'bot2'), 'bot: { count: 2');
    const { prepared, renames } = load(withScenario(web), change);
    const { name: _, ...expected } = open(temporaryFolder(withScenario(web, script('web', 'web1', 'c2')))).data;
    expect(prepared.data).toMatchObject(expected);
    expect(Object.fromEntries(renames)).toEqual({ edge: 'web', bot: 'client' });
  });

  it('says why a script does not fit', () => {
    const servers = 'web: { run: ./server.mjs }\n  cache: { run: ./server.mjs }';
    const change = open(temporaryFolder(withScenario(servers, 'faults: [{ at: 1s, crash: cache }]')));
    expect(loadBase(temporaryFolder(app), change).scenarioOf(change.data)).toEqual({
      reason: 'in the base, there is no program "cache"',
    });
  });

  it("finds a renamed scenario, and runs a new one on the base's files", () => {
    const old = scenario('old: { run: ./server.mjs }');
    expect(load({ ...code, 'old.yaml': old }).renames.get('web')).toBe('old');
    expect(() => load({ ...code, 'a.yaml': old, 'b.yaml': old })).toThrow('may be new or a rename');
    const base = temporaryFolder(code);
    expect(loadBase(base, open(temporaryFolder(app))).prepared.system.projects).toEqual([base, base]);
  });

  it('finds a scenario that has moved to another folder', () => {
    const base = temporaryFolder({
      '.git': '',
      ...withScenario('old: { run: ./server.mjs }'),
      ...inFolder('test', code),
    });
    const change = temporaryFolder({ '.git': '', ...inFolder('test', app) });
    expect(loadBase(base, open(join(change, 'test'))).renames.get('web')).toBe('old');
  });

  it('takes the root of a repository for a scenario in a subfolder', () => {
    const files = { '.git': '', ...app, ...inFolder('chat', app) };
    const base = temporaryFolder(files);
    expect(loadBase(base, open(join(temporaryFolder(files), 'chat'))).prepared.folder).toBe(join(base, 'chat'));
  });

  it('is the same checkout only if a setting differs', () => {
    const folder = temporaryFolder(app);
    const { prepared } = loadBase(folder, open(folder, { set: ['programs.web.env.SKIP=1'] }));
    expect(prepared.scenario.programs?.[1]?.env).toEqual({});
    for (const set of [[], ['seed=2'], ['programs.client.count=3']])
      expect(() => loadBase(folder, open(folder, { set }))).toThrow('the same code with the same settings');
  });

  it('must exist, and be installed and built', () => {
    expect(() => loadBase('absent', open(temporaryFolder(app)))).toThrow('there is no folder absent');
    expect(() => load({})).toThrow('in the base, there is no file ./server.mjs');
    expect(() => load(withScenario('web: { run: dist/a.js }'))).toThrow(/tutti.yaml:2:\d+: in the base, there is no/);
    expect(() => load({ ...app, 'package.json': '{ "dependencies": { "ws": "8" } }' })).toThrow('run npm ci in');
  });

  it.skipIf(isWindows).each(['lib/store.mjs', 'node_modules', 'node_modules/@chat/store'])(
    'may not link %s to the change',
    (path) => {
      const change = temporaryFolder({ ...app, 'lib/store.mjs': '', 'node_modules/@chat/store/index.js': '' });
      const base = temporaryFolder(app);
      mkdirSync(dirname(join(base, path)), { recursive: true });
      symlinkSync(join(change, path), join(base, path));
      expect(() => loadBase(base, open(change))).toThrow(
        `would use ${join(change, path)} from the checkout under test`,
      );
    },
  );

  it('may not name a file of the change', () => {
    const change = temporaryFolder(app);
    const base = temporaryFolder(withScenario(`web: { run: ${change}/server.mjs }`));
    expect(() => loadBase(base, open(change))).toThrow('server.mjs from the checkout under test');
  });

  it('needs its own packages inside the change', () => {
    const change = temporaryFolder({ ...app, 'node_modules/ws/index.js': '', ...inFolder('base', app) });
    const base = join(change, 'base');
    expect(() => loadBase(base, open(change))).toThrow("install the base's own packages");
    mkdirSync(join(base, 'node_modules'));
    expect(loadBase(base, open(change)).prepared.folder).toBe(base);
    writeFileSync(join(base, 'package.json'), '{ "dependencies": { "ws": "8" } }');
    expect(() => loadBase(base, open(change))).toThrow(/node_modules.ws from the checkout under test/);
  });
});

describe('weaker claims', () => {
  const claiming = (claims: string, name = 'web') => withScenario(`${name}: { run: ./server.mjs, count: 3 }`, claims);

  it.each([
    ['', 'guarantees: { delivery: at-least-once }', 'the guarantees: exactly-once to at-least-once'],
    [
      'guarantees: { order: causal }',
      'guarantees: { order: per-sender }',
      'the guarantees: order causal to per-sender',
    ],
    ['guarantees: { history: 2d }', 'guarantees: { history: 1d }', 'the guarantees: history 2d to 1d'],
    [
      '',
      'guarantees: { to: connected }',
      'the guarantees: receivers members to connected, no longer persisted, history all to none',
    ],
    ['model: { faulty: 1 }', 'model: { failures: none }', 'the fault model: failures crash-recovery to none'],
    ['', 'model: { faulty: minority }', 'the fault model: faulty all to minority'],
    ['model: { lost: { of: [web] } }', '', 'the fault model: fewer servers may be lost'],
    ['chaos: [network, power-loss]', 'chaos: [network]', 'chaos: no power-loss'],
  ])('are found from "%s" to "%s", but not in reverse', (strong, weak, text) => {
    expect(load(claiming(strong), claiming(weak)).weakerClaims).toEqual([text]);
    expect(load(claiming(weak), claiming(strong)).weakerClaims).toEqual([]);
  });

  it('do not include a renamed server', () => {
    const named = (name: string) => claiming(`model: { lost: { of: [${name}] } }`, name);
    expect(load(named('web'), named('edge')).weakerClaims).toEqual([]);
  });
});

describe('the base of a protocol', () => {
  it("has its own file, the change's claims, and a plan", () => {
    const claiming = protocolTemplate.replace("name: 'echo-room',", "name: 'next', guarantees: { to: 'connected' },");
    const change = open(temporaryFolder({ 'tutti.yaml': 'protocol: ./new.ts\nchaos: [network]', 'new.ts': claiming }));
    const base = loadBase(temporaryFolder({ 'tutti.yaml': 'protocol: ./old.ts', 'old.ts': protocolTemplate }), change);
    const plan = planOf(base.prepared);
    expect(base.scenarioOf(planOf(change).scenarioOf([plan.entries[0]!.name]).data)).toMatchObject({
      isGenerated: true,
      scenario: { protocol: 'echo-room', guarantees: { to: 'connected' } },
    });
  });

  it('compares a built-in one only with another mutant, setting or cluster', () => {
    const change = temporaryFolder({ 'tutti.yaml': 'protocol: rooms' });
    const base = temporaryFolder({ 'tutti.yaml': 'protocol: rooms' });
    expect(() => loadBase(base, open(change))).toThrow('rooms comes with tutti');
    const { mutants = {}, settings = {} } = open(change).system;
    expect(loadBase(base, open(change, { mutant: Object.keys(mutants)[0] })).prepared.mutant).toBeUndefined();

    writeFileSync(join(base, 'tutti.yaml'), 'protocol: rooms\ntopology: { replicas: 5, clients: 9 }');
    const [stated, drawn] = Object.entries(settings).map(([name, { min }]) => ({ [name]: min }));
    const changed = open(change, { set: [`settings=${JSON.stringify(stated)}`, 'topology.gateways=3'] });
    const generated = { ...changed.data, settings: { ...stated, ...drawn }, topology: { gateways: 3, shards: 2 } };
    const onBase = loadBase(base, changed).scenarioOf(generated);
    expect(onBase).toHaveProperty('data.settings', drawn);
    expect(onBase).toHaveProperty('data.topology', { replicas: 5, shards: 2 });
  });
});
