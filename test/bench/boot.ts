/**
 * The CPU time of a server's boot in tutti, as a multiple of its boot outside. Both sides run the command of
 * `test/fidelity/servers` with the same files and user, until the server's port accepts a connection.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { Accounts } from '../../src/programs/accounts.ts';
import { binariesOf, withInterpreters } from '../../src/programs/binaries.ts';
import { packageFilesOf } from '../../src/programs/linux/files/debian-packages.ts';
import { systemLayer } from '../../src/programs/linux/files/system-layer.ts';
import { sandboxMounts } from '../../src/programs/linux/tracer/mounts.ts';
import { locate } from '../../src/programs/project.ts';
import { run } from '../../src/run/index.ts';
import { InputError } from '../../src/scenario/errors.ts';
import type { ProgramPlan } from '../../src/scenario/index.ts';
import { caseOf } from '../../src/scenario/index.ts';
import { type PreparedScenario, prepare } from '../../src/search/load/prepare.ts';
import { folderOf, isInstalled, servers } from '../fidelity/servers/catalogue.ts';
import { reasonOf } from '../support/results.ts';
import { measureGuests } from './guest-usage.ts';
import { median, type Row } from './table.ts';

interface Boot {
  readonly name: string;
  readonly port: number;
  /** Replaces the scenario's user, because bubblewrap lets no process change its user. */
  readonly user: string;
  readonly goal?: number;
}

const boots: readonly Boot[] = [
  { name: 'mariadb', port: 3306, user: 'mysql' },
  { name: 'kafka', port: 9092, user: 'app', goal: 1.5 },
  { name: 'rabbitmq', port: 5672, user: 'rabbitmq', goal: 2.5 },
];
const seeds = [1, 2, 3];
/** `USER_HZ` */
const ticksPerSecond = 100;

export function* bootRows(): Iterable<Row> {
  for (const boot of boots) {
    const server = servers.find(({ name }) => name === boot.name)!;
    if (isInstalled(server)) yield bootRow(boot, folderOf(server));
    else console.log(`skipped ${server.name}: ${server.install}`);
  }
}

function bootRow(boot: Boot, folder: string): Row {
  const prepared = prepareBoot(boot, folder);
  const rounds = seeds.map((seed) => ({
    outsideS: bootOutside(prepared.scenario.programs![0]!, folder),
    ...measureGuests(() => bootInside(prepared, seed)),
  }));
  const [outsideS, tuttiS, guestS, stops] = (['outsideS', 'tuttiS', 'guestS', 'stops'] as const).map((key) =>
    median(rounds.map((round) => round[key])).toFixed(key === 'stops' ? 0 : 2),
  );
  return {
    figure: `boot of ${boot.name}`,
    value: median(rounds.map((round) => (round.tuttiS + round.guestS) / round.outsideS)),
    goal: boot.goal,
    better: 'less',
    unit: '× outside tutti',
    detail: `${tuttiS} s in tutti, ${guestS} s in guests, ${stops} stops; outside ${outsideS} s`,
  };
}

/**
 * The scenario's first program. It ends as soon as its port is open, and a late fault keeps the run going. As in the
 * whole scenario, there is a client, so no thread is preempted during the boot.
 */
function prepareBoot({ port, user }: Boot, folder: string): PreparedScenario {
  const file = join(folder, 'tutti.yaml');
  const { programs } = parse(readFileSync(file, 'utf8'));
  const [name, server] = Object.entries<{ exec: string }>(programs)[0]!;
  const poll = `coproc sleep 600; until true 2>/dev/null </dev/tcp/127.0.0.1/${port}; do read -t 0.02 <&$COPROC || :; done`;
  const text = JSON.stringify({
    programs: {
      [name]: { ...server, user, exec: `${server.exec} &\ntimeout 50 bash -c '${poll}'` },
      user: { exec: 'sleep infinity', role: 'client' },
    },
    workload: { broadcasts: 0 },
    faults: [{ at: '1m', crash: name, restart: 'never' }],
  });
  const prepared = prepare({ file, text });
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return prepared;
}

function bootInside(prepared: PreparedScenario, seed: number): void {
  const result = run({ system: prepared, case: caseOf(prepared.scenario, String(seed)) });
  const { verdict, limit, crashes } = result;
  const hasOnlyBooted = verdict === 'inconclusive' && limit === null && crashes.length === 0;
  if (!hasOnlyBooted) throw new Error(`the boot ends as ${verdict}: ${reasonOf(result)}`);
}

/** In seconds. The boot has a process namespace of its own, so /proc lists all its processes and no others. */
function bootOutside(program: ProgramPlan, folder: string): number {
  const root = mkdtempSync(join(tmpdir(), 'tutti-boot-'));
  try {
    const options = prepareSandbox(program, folder, root);
    const runInSandbox = (command: readonly string[]) =>
      execFileSync('bwrap', [...options, ...command], { encoding: 'utf8', stdio: 'pipe' });
    if (program.setup !== undefined) runInSandbox(program.setup);
    const stats = runInSandbox(['sh', '-ec', '"$@" >&2; cat /proc/[0-9]*/stat', 'sh', ...program.exec!]);
    // utime, stime, cutime and cstime of proc_pid_stat(5). The last two count the processes that have ended.
    const ticks = Array.from(stats.matchAll(/\) (.*)/g)).flatMap(([, fields]) => fields!.split(' ').slice(11, 15));
    return ticks.reduce((sum, count) => sum + Number(count), 0) / ticksPerSecond;
  } finally {
    rmSync(root, { recursive: true });
  }
}

/** Fills `root` with the files that the program has in tutti. Returns the options of bwrap(1). */
function prepareSandbox(program: ProgramPlan, folder: string, root: string): readonly string[] {
  // The links to the fixed paths exist only in the simulator, so the binaries keep their real paths here.
  const binaries = withInterpreters(binariesOf(program, folder).values());
  const paths = { ...locate(program, folder), binaries, moved: [] };
  const hostName = program.name;
  const layer = systemLayer({ ...paths, hostName, address: '127.0.0.1' }, packageFilesOf(paths.binaries));
  const inRoot = (path: string) => {
    mkdirSync(path.endsWith('/') ? join(root, path) : dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  for (const path of ['/tmp', ...layer.directories.map(([each]) => each)]) inRoot(`${path}/`);
  for (const [path, text] of [...layer.files, ...program.files])
    if (!inRoot(path).endsWith('/')) writeFileSync(join(root, path), text);
  for (const [path, target] of layer.links) symlinkSync(target, inRoot(path));
  const { uid, gid, home } = new Accounts(layer.files).resolve(program.user!);
  const env = { HOME: home, PATH: [...binaries.map(dirname), ...paths.searchPath].join(':'), ...program.env };
  return [
    ...`--unshare-all --die-with-parent --clearenv --uid ${uid} --gid ${gid} --hostname ${hostName}`.split(' '),
    ...['--bind', root, '/', '--proc', '/proc', '--dev', '/dev', '--ro-bind', '/sys', '/sys'],
    ...sandboxMounts(paths),
    ...['--chdir', paths.cwd],
    ...Object.entries(env).flatMap((pair) => ['--setenv', ...pair]),
  ];
}
