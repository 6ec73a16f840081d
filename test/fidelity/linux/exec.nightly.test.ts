import { execFileSync } from 'node:child_process';
import { cpSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { findBinary } from '../../../src/programs/binaries.ts';
import { execute } from '../../../src/run/execution.ts';
import { execAt, withStopPoint } from '../../../src/run/stop-point.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { busyboxContext, imageTools, isolateImages } from '../../support/images.ts';
import { scenarioFolder } from '../../support/scenario-folder.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from './compare.ts';

const script = 'echo boot >> state; sync; sleep 3; echo late >> state; sleep 1000';
const keys = {
  programs: { db: { exec: 'sh main.sh', env: { KEY: 'word' }, commands: { work: 'echo work >> state', end: 'sync' } } },
  workload: { broadcasts: 0 },
  faults: [
    { at: '2s', 'power-loss': 'db', restart: '1s' },
    { at: '4s', pause: 'db', for: '1s' },
  ],
  operations: [
    { at: '1500ms', node: 'db', command: 'work' },
    { at: '8s', node: 'db', command: 'end' },
  ],
};
const database = (changes: object = {}, main = script) => scenarioFolder({ ...keys, ...changes }, { 'main.sh': main });

describeLinux('replay --exec', [], () => {
  it("runs a line as the program's user, and passes on its streams and its status", async () => {
    const line = 'echo $KEY $HOSTNAME $(id -u) $PWD; printf wrong >&2; exit 3';
    const err = 'wrong\nthe command ends with exit code 3';
    expect(await database().replay('--exec', 'db', line)).toEqual({ code: 2, out: 'word db 1000 /app\n', err });
  });

  it('passes separate words on unchanged', async () => {
    const result = await database().replay('--exec', 'db', 'printf', '%s|', '$KEY *', '--json', '--until', '1s');
    expect(result).toEqual({ code: 0, out: '$KEY *|--json|', err: '' });
  });

  it('lets the program go on, without later operations and faults', async () => {
    const { out } = await database().replay('--until', '1s', '--exec', 'db', 'cat state; sleep 5; cat state');
    expect(out).toBe('boot\nboot\nlate\n');
  });

  it('holds back a fault that waits for the last event', async () => {
    const faults = [{ after: { synced: 'db' }, 'power-loss': 'it', restart: '1s' }];
    const { runOptions } = runAlone(temporaryFolder({ 'main.sh': script }), '', { scenario: { ...keys, faults } });
    const [{ after: event = 0 } = {}] = execute(runOptions).nemesis.injectedFaults;
    const outcome = execAt(runOptions, { event }, 1, { words: ['true'], write: () => {} });
    expect(outcome).toMatchObject({ type: 'exited', code: 0 });
  });

  it('repeats the run exactly up to the stop point', () => {
    const { runOptions } = runAlone(temporaryFolder({ 'main.sh': script }), '', { scenario: keys });
    const entries: TraceEntry[] = [];
    const tracer = { record: (entry: TraceEntry) => void entries.push(entry) };
    const { items } = execute({ ...runOptions, checkpoints: { every: 1 }, tracer }).simulator.digest.checkpoints();
    const { event } = entries.findLast(({ atUs }) => atUs <= 3_500_000)!;
    for (const stopPoint of [{ event }, { atUs: 3_500_000 }]) {
      const { digest, events } = execute(withStopPoint(runOptions, stopPoint)).simulator;
      const words = digest
        .hex()
        .match(/.{8}/g)!
        .map((word) => Number.parseInt(word, 16) | 0);
      expect({ event: events, a: words[0], b: words[1] }).toEqual(items[event - 1]);
    }
  });

  it('says so if the run differs from the recorded one before the stop point', async () => {
    // The program must be ready and outlive its start. An error in the setup would record no failure.
    const changes = { programs: { db: { ...keys.programs.db, ready: 'true' } }, faults: [] };
    const { folder, recordFailure } = database(changes, 'sleep 1; echo one; sleep 5; exit 1');
    const replay = await recordFailure();
    expect((await replay('--exec', 'db', 'true')).err).toMatch(/^--exec: db is down .* to the end of the run/);
    writeFileSync(join(folder, 'main.sh'), 'sleep 1; echo two; sleep 1000');
    expect((await replay('--exec', 'db', 'true', '--until', '500ms')).err).toBe('');
    expect(await replay('--exec', 'db', 'true')).toMatchObject({ code: 0, err: expect.stringMatching(/run differs/) });
  });

  it.each([
    [['ls', '--until', '2500ms'], /db is down at 2.500000s: from 2.000000s .* to 3.000000s .*1.999999s.*--copy db:/s],
    [['ls', '--until', '4500ms'], /db is paused at 4.500000s: from 4.000000s .* to 5.000000s/],
    [['no-such-tool'], /db has no command "no-such-tool"/],
    [[], /expected a node and a command/],
    [['sleep 1000'], /does not end within 30s/],
    [['kill 2; sleep 1'], /the program of db ended before the command could finish: SIGTERM/],
  ])('rejects %j', async (words, message) => {
    const result = await database().replay('--exec', 'db', ...words);
    expect(result).toEqual({ code: 2, out: '', err: expect.stringMatching(message) });
  });
});

/** A build context with the Postgres of this machine, at the same paths. */
function postgresContext(): string {
  const bin = dirname(realpathSync(findBinary('initdb', '.')!));
  const context = busyboxContext(`COPY root /\nENV PATH=${bin}:/bin PGDATA=/data/pg\nUSER postgres\nWORKDIR /data`, {
    'root/etc/passwd': 'postgres:x:70:70::/data:/bin/sh\n',
  });
  const binaries = ['postgres', 'initdb', 'psql', '../lib/plpgsql.so', '../lib/dict_snowball.so'].map((name) =>
    join(bin, name),
  );
  const libraries = execFileSync('ldd', binaries, { encoding: 'utf8' }).match(/(?<=[ \t])\/\S+/g) ?? [];
  const share = dirname(bin).replace('/lib/', '/share/');
  for (const path of new Set([...binaries, ...libraries, '/etc/ld.so.cache', share]))
    cpSync(path, join(context, 'root', path), { recursive: true, dereference: true });
  return context;
}

describeLinux('replay --exec in an image', [...imageTools, 'initdb'], () => {
  it('shows the row that Postgres loses with synchronous_commit=off', async () => {
    isolateImages();
    const db = {
      image: { build: postgresContext() },
      setup: 'initdb -A trust --locale=C --wal-segsize=1 --no-sync',
      exec: 'postgres -k /data -B 2MB -N 10 -c synchronous_commit=off -c wal_writer_delay=10s',
      env: { PGHOST: '/data' },
      commands: {
        create: ['psql', '-c', 'create table m (id text)', '-c', 'checkpoint'],
        insert: ['psql', '-c', "insert into m values ('row')"],
        end: 'true',
      },
    };
    const { replay } = scenarioFolder({
      programs: { db },
      workload: { broadcasts: 0 },
      operations: [
        { at: '2s', node: 'db', command: 'create' },
        { at: '4s', node: 'db', command: 'insert' },
        { at: '9s', node: 'db', command: 'end' },
      ],
      faults: [{ at: '6s', 'power-loss': 'db', restart: '100ms' }],
    });
    const query = ['--exec', 'db', 'psql -Atc "select id, now()::time(3) from m"'];
    expect(await replay('--until', '5999ms', ...query)).toEqual({ code: 0, out: 'row|00:00:05.999\n', err: '' });
    expect(await replay(...query)).toEqual({ code: 0, out: '', err: '' });
  });
});
