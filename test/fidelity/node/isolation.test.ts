/** The ways in which a simulated program must differ from a real one. They rest on Node's internals too. */
import { readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { runAlone, runRefused } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => readFileSync(`test/support/fixtures/programs/${name}.cjs`, 'utf8');

const scenario = `{ summary: A test., programs: { main: { run: ./main.cjs } }, workload: { broadcasts: 0 },
  operations: [{ at: 1s, node: main, command: end }] }`;

function runSource(source: string, program = {}, files = {}) {
  return runAlone(temporaryFolder({ 'main.cjs': source, ...files }), 'main.cjs', { program });
}

it('keeps a hostile program from the real machine, and names call, line and remedy', () => {
  const real = temporaryFolder({ 'secret.json': '1' });
  const source = fixture('hostile');
  const program = { args: [real, '9000'], env: { NODE_NO_WARNINGS: '1' } };
  const { lines, message: violation } = runRefused(temporaryFolder({ 'main.cjs': source }), 'main.cjs', { program });
  expect(lines).toEqual([
    'read: ENOENT',
    'require: MODULE_NOT_FOUND',
    'internals: MODULE_NOT_FOUND',
    'exec: ENOENT',
    'done',
  ]);
  expect(readdirSync(real)).toEqual(['secret.json']);
  expect(violation).toContain('cluster.fork, which cannot be simulated; set `count` on the program');
  expect(violation).toContain(`main.cjs:${source.split('\n').findIndex((line) => line.includes('node:cluster')) + 1}:`);
});

it('keeps a BroadcastChannel within its process', () => {
  const source = `import { hostname } from 'node:os';
    import { BroadcastChannel as Imported } from 'node:worker_threads';
    for (const Channel of [BroadcastChannel, Imported]) {
      new Channel('shared').onmessage = ({ data }) => console.log(hostname(), 'got', data);
    }
    setTimeout(() => new Imported('shared').postMessage(hostname()), 100);
    setTimeout(() => new BroadcastChannel('other').postMessage(''), 200);`;
  const scenario = { programs: { main: { run: './main.mjs' }, other: { run: './main.mjs' } } };
  const { lines } = runAlone(temporaryFolder({ 'main.mjs': source }), 'main.mjs', { scenario });
  expect(lines.toSorted()).toEqual(['main got main', 'main got main', 'other got other', 'other got other']);
});

it('leaves the length of stack traces as it was after a refused call', () => {
  const source = `Error.stackTraceLimit = 7;
    try { require('node:cluster').fork() } catch { console.log(Error.stackTraceLimit) }`;
  expect(runRefused(temporaryFolder({ 'main.cjs': source }), 'main.cjs').lines).toEqual(['7']);
});

it('prints the same in another folder, time zone and locale', async () => {
  const traceIn = async (environment: Record<string, string>) => {
    const folder = temporaryFolder({ 'main.cjs': fixture('unrepeatable'), 'tutti.yaml': scenario });
    await tutti(folder, ['replay', 'tutti.yaml', '--trace', 'trace.jsonl'], { environment });
    return readFileSync(join(folder, 'trace.jsonl'), 'utf8')
      .match(/.*"printed".*/g)
      ?.join('\n');
  };
  const trace = await traceIn({ TZ: 'UTC' });
  expect(trace).toContain('kept');
  expect(trace).not.toContain(resolve('dist'));
  expect(await traceIn({ TZ: 'Asia/Tokyo', LC_ALL: 'sv_SE.UTF-8' })).toBe(trace);
});

it('draws other random values with another seed', () => {
  const folder = temporaryFolder({ 'main.cjs': 'console.log(Math.random()); console.log(crypto.randomUUID());' });
  expect(new Set([1, 2].flatMap((seed) => runAlone(folder, 'main.cjs', { seed }).lines)).size).toBe(4);
});

it('warns about the real randomness of a rare curve, and of an encrypted key', () => {
  const { result } = runSource(`const { generateKeyPairSync, sign } = require('node:crypto');
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'brainpoolP256r1' });
    sign(null, Buffer.alloc(1), privateKey);
    privateKey.export({ format: 'pem', type: 'pkcs8', cipher: 'aes-128-cbc', passphrase: 'secret' });`);
  const warnings = ['generates a key pair', 'signs with real randomness', 'encrypts a private key'];
  expect(result.warnings).toEqual(warnings.map((text) => expect.stringContaining(text)));
});

it('names each command that it has refused, without arguments that may be secret', () => {
  const { result } = runSource(`const { exec, fork, spawnSync } = require('node:child_process');
    exec('git rev-parse HEAD', () => {});
    exec('PGPASSWORD=secret psql postgres://me:secret@db', () => {});
    spawnSync('mysql', ['-p', 'secret']);
    fork('./worker.js').on('error', () => {});`);
  const commands = ['git rev-parse HEAD', 'psql …', 'mysql …', 'node ./worker.js'];
  const warnings = commands.map((command) => expect.stringContaining(`main may not start \`${command}\``));
  expect(result).toMatchObject({ findings: [], warnings });
});

it.each([
  ['for (;;) Date.now();', /blocks its event loop.* at \/app\/main.cjs:1:/],
  ['(function poll() { setImmediate(poll); })();', /a loop of setImmediate/],
  [`require('vm').runInNewContext('1', {}, { timeout: 60_000 });`, /counts wall time/],
  [`process.env.TZ = 'Asia/Tokyo';`, /TZ=Asia\/Tokyo/],
])('warns about %s', (source, warning) => {
  const { result } = runAlone(temporaryFolder({ 'main.cjs': source }), 'main.cjs', { within: '600ms' });
  expect(result).toMatchObject({ findings: [], warnings: [expect.stringMatching(warning)] });
});

it('reports no garbage collection to a PerformanceObserver', () => {
  // The hash lets the real event loop run, which would deliver the entries.
  const { lines } = runSource(`let count = 0;
    new PerformanceObserver((list) => (count += list.getEntries().length)).observe({ type: 'gc' });
    for (let turn = 0; turn < 50; turn++) globalThis.garbage = new Array(1e6).fill(0);
    require('node:crypto').pbkdf2('a', 'b', 1, 8, 'sha1', () => setTimeout(() => console.log(count), 10));`);
  expect(lines).toEqual(['0']);
});

it('reports no HTTP/2 session to a PerformanceObserver', () => {
  const { lines } = runSource(`const http2 = require('node:http2');
    new PerformanceObserver((list) => console.log(list.getEntries()[0].name)).observe({ type: 'http2' });
    const server = http2.createServer((request, response) => response.end()).listen(80);
    const session = http2.connect('http://127.0.0.1');
    session.request().resume().on('close', () => session.close(() => server.close(() => console.log('closed'))));`);
  expect(lines).toEqual(['closed']);
});

it('slides the window of a histogram by whole chunks of virtual time', () => {
  const { lines } = runSource(`const { createSlidingWindowHistogram } = require('node:perf_hooks');
    const window = createSlidingWindowHistogram({ chunks: 2, chunkDuration: 10_000 });
    for (const seconds of [9, 11]) setTimeout(() => window.record(1), seconds * 1_000);
    for (const seconds of [19, 21, 29, 31]) setTimeout(() => console.log(window.snapshot().count), seconds * 1_000);`);
  expect(lines).toEqual(['2', '1', '1', '0']);
});

it('spends virtual time on Argon2, by its memory and passes', () => {
  const { lines } = runSource(`const start = performance.now();
    const options = { message: 'a', nonce: 'sixteen-byte-salt', parallelism: 1, tagLength: 32, memory: 16_384, passes: 3 };
    require('node:crypto').argon2('argon2id', options, () => console.log(performance.now() - start));`);
  expect(Number(lines[0])).toBeGreaterThan(20);
});

it('shows no certificate and no descriptor of the real machine', () => {
  const { lines } = runSource(`console.log(require('node:tls').getCACertificates('system').length);
    for (const fd of [1, 2]) try { new (require('node:net').Socket)({ fd }) } catch (error) { console.log(error.message) }`);
  expect(lines).toEqual(['0', 'Unsupported fd type: FILE', 'Unsupported fd type: FILE']);
});

it('shows no real memory in a new buffer', () => {
  const { lines } = runSource(`for (const allocate of [Buffer.allocUnsafe, Buffer.allocUnsafeSlow])
    console.log(Array.from({ length: 99 }, () => allocate(3000)).some((bytes) => bytes.some(Boolean)));`);
  expect(lines).toEqual(['false', 'false']);
});

it('shows warnings in the short report of many seeds too', async () => {
  const folder = temporaryFolder({ 'main.cjs': 'require("crypto").generatePrimeSync(8)', 'tutti.yaml': scenario });
  const { out } = await tutti(folder, ['explore', 'tutti.yaml', '--seeds', '2', '--workers', '1', '--no-shrink']);
  expect(out).toMatch(/Warning +main generates a key pair or a prime/);
});

function loadAddon(name: string, addons: readonly string[]) {
  const files = {
    [`node_modules/${name}/package.json`]: `{ "name": "${name}" }`,
    [`node_modules/${name}/index.node`]: '',
  };
  return runSource(`try { require('${name}') } catch (error) { console.log(error.code) }`, { addons }, files);
}

it('lets a package fall back from an addon that is not allowed', () => {
  const { lines, result } = loadAddon('fast', []);
  expect(lines).toEqual(['ERR_DLOPEN_FAILED']);
  expect(result).toMatchObject({ findings: [], warnings: [expect.stringContaining('addons: [fast]')] });
});

it('refuses an addon that does I/O, even if it is listed', () => {
  expect(() => loadAddon('sqlite3', ['sqlite3'])).toThrow('uses the real disk');
});

it('runs an addon that computes, and a logger that would start a thread', () => {
  const folder = temporaryFolder({
    'main.cjs': `const log = require('pino')({ transport: { target: 'pino/file' } });
      for (const rounds of [8, 4]) require('bcrypt').hash('secret', rounds).then((hash) => log.info(hash));`,
  });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  const { lines } = runAlone(folder, 'main.cjs');
  expect(lines).toEqual([expect.stringContaining('"$2b$'), expect.stringContaining('"$2b$')]);
  expect(runAlone(folder, 'main.cjs').lines).toEqual(lines);
});

it('takes the salts of native password hashes from the seed', () => {
  const folder = temporaryFolder({
    'main.mjs': `import bcrypt from '@node-rs/bcrypt';
      import argon2 from '@node-rs/argon2';
      const cheap = { memoryCost: 64, timeCost: 1 };
      for (const hash of [bcrypt.hashSync('a', { cost: 4 }), await bcrypt.hash('a', { cost: 4 })])
        console.log('hash', bcrypt.verifySync('a', hash), hash);
      for (const hash of [argon2.hashSync('a', cheap), await argon2.hash('a', cheap)])
        console.log('hash', argon2.verifySync(hash, 'a'), hash);
      for (const hash of [argon2.hashRawSync('a', cheap), await argon2.hashRaw('a', cheap)])
        console.log('raw', hash.toString('hex'));
      const old = { cost: 4, version: '2a' };
      for (const setting of [bcrypt.genSaltSync(old), await bcrypt.genSalt(old)]) console.log(setting);
      console.log(bcrypt.hashSync('a', { cost: 4, salt: Buffer.alloc(16) }));`,
  });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  const { lines } = runAlone(folder, 'main.mjs');
  expect(lines).toEqual([
    ...Array(4).fill(expect.stringMatching(/^hash true \$/)),
    ...Array(2).fill(expect.stringMatching(/^raw \w{64}$/)),
    ...Array(2).fill(expect.stringMatching(/^\$2a\$04\$[./A-Za-z0-9]{22}$/)),
    // Real Node prints this hash for the program's own salt.
    '$2b$04$......................ab4uk7zdS0i/IlhKXBIf8klDpk4gLJu',
  ]);
  expect(new Set(lines).size).toBe(lines.length);
  expect(runAlone(folder, 'main.mjs').lines).toEqual(lines);
});

it('repeats a password check with the same result', () => {
  const folder = temporaryFolder({
    'main.mjs': `import classic from 'bcrypt';
      import rust from '@node-rs/bcrypt';
      const [ofB, ofC] = [classic.hashSync('b', 4), classic.hashSync('c', 4)];
      for (const check of [classic.compare, classic.compareSync, rust.verify, rust.verifySync]) {
        const results = [];
        for (const pair of [['b', ofB], ['b', ofB], ['b', ofC], ['b', ofC], ['c', ofB]]) results.push(await check(...pair));
        console.log(results.join());
      }`,
  });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  expect(runAlone(folder, 'main.mjs').lines).toEqual(Array(4).fill('true,true,false,false,false'));
});

it('lets a program end whose addon has queued native work', () => {
  // A full garbage collection queues the finalizers of the addon.
  const garbage = 'const kept = []; for (let i = 0; i < 100; i++) kept[i % 20] = new Array(100_000).fill(i);';
  const folder = temporaryFolder({ 'main.cjs': `require('@node-rs/crc32'); ${garbage}` });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  expect(runAlone(folder, 'main.cjs', { within: '1s' }).ending).toContain('code 0');
});
