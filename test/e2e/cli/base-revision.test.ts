/** The base's side of the gate: its search, its cache, its isolation from the change, and its trials. */
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import type { BaseSearchOptions } from '../../../src/search/base-revision.ts';
import { failureOf } from '../../../src/search/failures/failure.ts';
import { openBase } from '../../../src/search/gate/base.ts';
import { caseOnBase } from '../../../src/search/gate/case.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import { tutti } from '../../support/command.ts';
import { checkout, deliver, twice } from '../../support/gate.ts';
import { isWindows } from '../../support/platform.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const open = (folder: string, set: string[] = []) => prepareScenario(join(folder, 'tutti.yaml'), { set });
const defaults = { seeds: 1, workers: 0, deadline: new Deadline() };

function search(base: string, change = checkout(), options: Partial<BaseSearchOptions> = {}) {
  return openBase(base, [open(change)]).search({ ...defaults, ...options });
}

const app = {
  'tutti.yaml': 'programs: { web: { run: ./web.mjs } }\nworkload: { broadcasts: 0 }',
  'web.mjs': "import './lib.cjs'; import net from 'node:net'; net.createServer().listen(3000);",
};
const appWith = (files = {}) => temporaryFolder({ ...app, 'lib.cjs': '', ...files });
const importInto = (folder: string, name: string) => appendFileSync(join(folder, 'flood.ts'), `import '${name}';`);
const endless = "for (let step = 0; step < 1e5; step++) count ^= step; host.send(_, { kind: 'data', message });";

describe('the search of the base', () => {
  it('has no report for a new scenario', async () => {
    const scenarios = await search(temporaryFolder({ 'README.md': '' }));
    expect(scenarios).toMatchObject([{ runs: 0, weakerClaims: [], hasScenario: false }]);
  });

  it('has a hash of its scenario, by which shards are compared', async () => {
    const hashWith = async (keys: object) => (await search(checkout({ keys })))[0]?.scenarioHash;
    const [one, same, other] = [await hashWith({}), await hashWith({}), await hashWith({ expect: 'duplicated' })];
    expect([one === same, one === other]).toEqual([true, false]);
  });

  it('skips a test that only the change has, and names a weaker claim', async () => {
    const base = appWith({ 'tutti.yaml': `${app['tutti.yaml']}\nchaos: [network]` });
    const scenarios = await search(base, appWith(), { tests: ['crash/edge'] });
    expect(scenarios).toMatchObject([
      { runs: expect.toSatisfy((runs) => runs > 0), weakerClaims: ['chaos: no network'] },
    ]);
  });

  it('finds a scenario in a subfolder of a repository', async () => {
    const repository = (text: string) => temporaryFolder({ '.git': '', 'tutti.yaml': '', 'chat/tutti.yaml': text });
    const searched = search(repository('protocol: typo'), join(repository('protocol: raft-chat'), 'chat'));
    await expect(searched).rejects.toThrow(/chat.tutti.yaml:1:\d+: in the base: .*typo/);
  });

  it.each(['dependencies', 'devDependencies'])('needs its %s', async (key) => {
    const base = appWith({ 'package.json': JSON.stringify({ [key]: { ioredis: '5' } }) });
    await expect(search(base, appWith())).rejects.toThrow('ioredis is not installed');
  });

  it('takes the checkout under test only if the system differs', async () => {
    const folder = appWith();
    await expect(search(folder, folder)).rejects.toThrow('are those under test');
    const base = openBase(folder, [open(folder, ['programs.web.env.BATCH=1'])]);
    expect((await base.search(defaults))[0]?.runs).toBe(1);
  });

  it('ends at an interrupt', async () => {
    const deadline = new Deadline();
    const options = { seeds: 1e9, deadline, onProgress: () => deadline.interrupt() };
    expect((await search(checkout(), checkout(), options))[0]?.runs).toBe(0);
  });
});

describe('a file of the change', () => {
  it.skipIf(isWindows)('may not be read by a program', async () => {
    const change = appWith();
    const base = temporaryFolder(app);
    symlinkSync(join(change, 'lib.cjs'), join(base, 'lib.cjs'));
    await expect(search(base, change)).rejects.toThrow('lib.cjs from the checkout under test');
  });

  it.each(['../lib.ts', '../lib.mjs', '../lib.json', 'store'])(
    'may not be imported by a protocol, as %s',
    async (name) => {
      const modules = { 'lib.ts': 'export {};', 'lib.mjs': 'export {};', 'lib.json': '{}' };
      const change = temporaryFolder({
        ...modules,
        'tutti.yaml': 'protocol: raft-chat',
        'node_modules/store/index.js': '',
      });
      const base = join(change, 'base');
      cpSync(checkout(), base, { recursive: true });
      importInto(base, name);
      await expect(search(base, change)).rejects.toThrow(/(lib\.\w+|index\.js) from the checkout under test/);
    },
  );
});

describe('the cache', () => {
  const isCached = async (base: string, options = {}) => (await search(base, checkout(), options))[0]?.isCached;

  it('holds the report until a file that a program reads changes', async () => {
    const base = appWith();
    const [first] = await search(base);
    expect(await search(base)).toEqual([{ ...first, isCached: true }]);
    writeFileSync(join(base, 'lib.cjs'), '// edited');
    expect(await isCached(base)).toBe(false);
  });

  it.each(['.env', 'config/.env.local'])(
    'is not used after an edit of %s, and stores no fast hash of it',
    async (name) => {
      const base = appWith({ [name]: 'PIN=4711', 'lib.cjs': `require('fs').readFileSync(__dirname + '/${name}');` });
      const cache = join(base, '.tutti-cache');
      const stored = () =>
        readFileSync(join(cache, readdirSync(cache).find((each) => each.endsWith('.json'))!), 'utf8');
      const edited = (text: string) => {
        writeFileSync(join(base, name), text);
        return isCached(base);
      };
      await search(base);
      const first = stored();
      expect([await edited('PIN=4711'), await edited('PIN=4712')]).toEqual([true, false]);
      // Only the salt, and the key that is derived with it, depend on the secret.
      const { salt, key: _key, ...rest } = JSON.parse(first);
      const { salt: otherSalt, key: _, ...otherRest } = JSON.parse(stored());
      expect([otherRest, otherSalt === salt, first.includes('PIN=')]).toEqual([rest, false, false]);
    },
  );

  it('is not used after a file has appeared, which a program may look for', async () => {
    const base = appWith({ 'flags/other': '' });
    await search(base);
    writeFileSync(join(base, 'flags/deduplicate'), '');
    expect(await isCached(base)).toBe(false);
  });

  it('is not used for another module or option, or if it is damaged', async () => {
    const base = checkout();
    importInto(base, './lib.cjs');
    writeFileSync(join(base, 'lib.cjs'), '');
    expect([await isCached(base), await isCached(base)]).toEqual([false, true]);
    writeFileSync(join(base, 'lib.cjs'), '// edited');
    expect([await isCached(base), await isCached(base, { firstSeed: 2 })]).toEqual([false, false]);
    const cache = join(base, '.tutti-cache');
    for (const name of readdirSync(cache)) writeFileSync(join(cache, name), '{');
    expect(await isCached(base)).toBe(false);
  });

  it('holds no incomplete report', async () => {
    const base = checkout({ receive: endless });
    await isCached(base, { timeoutMs: 50 });
    expect(await isCached(base, { timeoutMs: 50 })).toBe(false);
  });

  it('holds no report of a search that ran out of memory', async () => {
    const base = checkout({ receive: `(this.kept ??= []).push(new Array(2e6).fill(1)); ${deliver}` });
    const environment = { NODE_OPTIONS: '--max-old-space-size=200' };
    const { code } = await tutti(checkout(), ['explore', '-n', '1', '-w', '0', '--base', base], { environment });
    expect([code, existsSync(join(base, '.tutti-cache'))]).toEqual([0, false]);
  });

  it('need not be writable', async () => {
    expect(await isCached(appWith({ '.tutti-cache': '' }))).toBe(false);
  });
});

describe('a trial', () => {
  async function trial(receive: string, keys = {}, timeoutMs?: number) {
    const change = open(checkout({ receive: twice, keys }));
    const base = openBase(checkout({ receive }), [change]);
    if (timeoutMs !== undefined) await base.search({ ...defaults, timeoutMs });
    return base.tryFailure(0, failureOf(change, caseOf(change.scenario, '1'))!, new Deadline());
  }

  it("runs the change's case on the base's code, and scales nothing", async () => {
    const late = `${deliver} if (count === 20) ${deliver}`;
    expect(await trial(late, { workload: { broadcasts: 30 } })).toMatchObject({
      variations: 9,
      failed: expect.toSatisfy((count) => count > 0),
    });
    expect(await trial(late)).toMatchObject({ variations: 9, failed: 0 });
  });

  it('says why the base cannot run the case', async () => {
    const keys = { topology: { clients: 4 }, operations: [{ at: '1s', client: 'c4', broadcast: 'general' }] };
    expect(await trial(twice, keys)).toEqual({ outcome: 'cannot-run', reason: expect.stringContaining('c4') });
  });

  it('is unfinished after a timeout', async () => {
    expect(await trial(endless, {}, 50)).toMatchObject({ outcome: 'unfinished' });
  });

  it('keeps the drawn sizes and settings, but not those of the change', () => {
    const raftChatWith = (keys: string) => open(temporaryFolder({ 'tutti.yaml': `protocol: raft-chat\n${keys}` }));
    const base = raftChatWith('topology: { replicas: 5, members: 2 }');
    const { scenario } = raftChatWith('topology: { gateways: 3 }\nsettings: { page: 2 }');
    const topology = { gateways: 1, replicas: 1, shards: 2, members: 1 };
    const drawn = { ...caseOf(scenario), topology, settings: { page: 1, cache: 1, added: 1 } };
    expect(caseOnBase(drawn, scenario, base)).toEqual({
      ...drawn,
      topology: { shards: 2, members: 1, tiers: {} },
      settings: { cache: 1 },
    });
  });
});
