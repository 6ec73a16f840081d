/** `npm run bench peers [NAME]…`: tutti's runs per second against turmoil's and madsim's. README.md has the method. */
import { spawnSync } from 'node:child_process';
import { selectByName } from '../names.ts';
import type { Row } from '../table.ts';

const folder = 'test/bench/peers';

const workloads = [
  { name: 'short', protocol: 'uniform-reliable', peers: 5, messages: 10, goal: 0.4 },
  { name: 'long', protocol: 'uniform-reliable', peers: 5, messages: 2_000, goal: 1 },
  { name: 'wide', protocol: 'fixed-sequencer', peers: 1_000, messages: 100, goal: 0.7 },
  { name: 'short-async', protocol: 'uniform-reliable', peers: 5, messages: 10, goal: undefined },
  { name: 'long-async', protocol: 'uniform-reliable', peers: 5, messages: 2_000, goal: undefined },
] as const;

type Workload = (typeof workloads)[number];

/** All in CPU time. Only V8 needs the warm-up, but all three tools get it. */
const warmUpSeconds = 5;
const measuredSeconds = 3;
const maxSeconds = 20;

/** Runs for each second of CPU time. */
interface Speed {
  readonly cold: number;
  readonly warm: number;
}

export function* peerRows(names = process.argv.slice(2)): Iterable<Row> {
  const selected = selectByName(workloads, names);
  buildPeers();
  for (const workload of selected) yield rowOf(workload);
}

function buildPeers(): void {
  // Each of these variables would override the folder's own settings.
  const { RUSTFLAGS: _flags, CARGO_TARGET_DIR: _target, ...env } = process.env;
  const { status, error } = spawnSync('cargo', ['build', '--release', '--locked'], {
    cwd: folder,
    env,
    stdio: 'inherit',
  });
  if (error !== undefined) throw new Error(`cannot run cargo (${error.message}); install Rust from https://rustup.rs`);
  if (status !== 0) throw new Error(`cargo cannot build ${folder}`);
}

function rowOf(workload: Workload): Row {
  const turmoil = speedOf(`${folder}/target/release/on-turmoil`, [], workload);
  // In the middle, so that tutti is close in time to both peers if the machine's speed drifts.
  const version = workload.name.endsWith('-async') ? 'async' : 'shipped';
  const tutti = speedOf(process.execPath, [`${folder}/on-tutti.ts`, version], workload);
  const madsim = speedOf(`${folder}/target/release/on-madsim`, [], workload);
  const { name, protocol, peers, messages, goal } = workload;
  const own = `tutti ${speedText(tutti?.warm)} (${speedText(tutti?.cold)} during the warm-up)`;
  return {
    figure: `${name}: ${protocol}, ${peers.toLocaleString('en')} peers, ${messages.toLocaleString('en')} messages`,
    value: (tutti?.warm ?? 0) / Math.max(turmoil?.warm ?? 0, madsim?.warm ?? 0),
    goal,
    better: 'more',
    unit: '× the faster peer',
    detail: `runs per second: ${own}, turmoil ${speedText(turmoil?.warm)}, madsim ${speedText(madsim?.warm)}`,
  };
}

/** Undefined if the tool has not finished within the limit. */
function speedOf(
  program: string,
  words: readonly string[],
  { protocol, peers, messages }: Workload,
): Speed | undefined {
  const work = [protocol, peers, messages, warmUpSeconds, measuredSeconds].map(String);
  const limited = ['-c', `ulimit -t ${maxSeconds}; exec "$@"`, 'sh', program, ...words, ...work];
  const { status, signal, stdout, stderr } = spawnSync('sh', limited, { encoding: 'utf8' });
  if (signal === 'SIGKILL' || signal === 'SIGXCPU') return undefined;
  const [cold, warm] = stdout.trim().split('\n').map(Number);
  if (status !== 0 || cold === undefined || warm === undefined) throw new Error(`${program} has failed:\n${stderr}`);
  return { cold, warm };
}

function speedText(speed: number | undefined): string {
  return speed?.toLocaleString('en', { maximumSignificantDigits: 3 }) ?? `stopped after ${maxSeconds} s`;
}
