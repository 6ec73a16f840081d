/**
 * `npm run bugs`: the processor time that `chaos: everything` needs to find each bug of the catalogue. Progress goes to
 * stderr, and Markdown tables to stdout: one for tuned bugs, and one for unseen bugs.
 *
 * Arguments after `--`: names of bugs or groups, `tuned` or `unseen`. `--starts 3` searches from so many places,
 * `--seconds 60` limits each search, `--first 1` is the first seed.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { type Bug, catalogue } from './catalogue.ts';
import { attempts, findingsOf, folderOf } from './search.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    starts: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '60' },
    first: { type: 'string', default: '1' },
  },
});

/** Runs begin small again after so many seeds. */
const stride = 1_700;

interface Search {
  /** Infinite if the bug was missed. */
  readonly seconds: number;
  readonly seed?: number;
}

const entries = Object.entries(catalogue).flatMap(([section, groups]) =>
  Object.entries(groups).flatMap(([group, bugs]) => bugs.map((bug) => ({ bug, names: [section, group, bug.name] }))),
);

function select(section: string): readonly Bug[] {
  const isNamed = (names: string[]) => positionals.length === 0 || names.some((name) => positionals.includes(name));
  return entries.filter(({ names }) => names[0] === section && isNamed(names)).map(({ bug }) => bug);
}

function installPackages(folder: string): void {
  if (!existsSync(`${folder}/package.json`) || existsSync(`${folder}/node_modules`)) return;
  const flags = ['--workspaces=false', '--legacy-peer-deps', '--no-package-lock', '--ignore-scripts', '--no-audit'];
  execFileSync('npm', ['install', ...flags], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
}

/** Runs the folder's `install.sh` once, in the new folder `installed`. */
function installPrograms(folder: string): void {
  const cwd = `${folder}/installed`;
  if (!existsSync(`${folder}/install.sh`) || existsSync(cwd)) return;
  mkdirSync(cwd);
  try {
    execFileSync('sh', ['-e', '../install.sh'], { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  } catch (error) {
    rmSync(cwd, { recursive: true });
    throw error;
  }
}

/** Of all threads, and on Linux also of the child processes that have ended. */
function usedSeconds(): number {
  const { user, system } = process.cpuUsage();
  const own = (user + system) / 1e6;
  if (process.platform !== 'linux') return own;
  // Fields 16 and 17 of proc_pid_stat(5), in hundredths of a second. Field 2 ends with the last parenthesis.
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return own + (Number(fields[13]) + Number(fields[14])) / 100;
}

async function search(bug: Bug, first: number): Promise<Search> {
  const log = (text: string) => console.error(`${bug.name}: ${text}`);
  const runs = attempts(bug, first);
  for (let seconds = 0, count = 1; ; count++) {
    const since = usedSeconds();
    const attempt = runs.next().value;
    // Node frees the threads of ended processes only in its event loop.
    await new Promise(setImmediate);
    seconds += usedSeconds() - since;
    const { seed, kinds, row } = attempt;
    if (seconds > Number(values.seconds)) {
      log(`missed in ${count} seeds from ${first}`);
      return { seconds: Infinity };
    }
    const found = findingsOf(bug, attempt);
    if (found.length === 0) {
      if (kinds.length > 0) log(`seed ${seed} is ${kinds.join(', ')} under ${row}, with another cause`);
      continue;
    }
    log(`${found.join(', ')} under ${row} after ${seconds.toFixed(1)} s, with seed ${seed}`);
    return { seconds, seed };
  }
}

function rowOf(bug: Bug, searches: readonly Search[]): string {
  const reference = bug.reference?.replace(/^https:\/\/github.com\/(.+)\/\w+\/(\d+)$/, '[$1#$2]($&)') ?? '';
  const times = searches.map(({ seconds }) => (Number.isFinite(seconds) ? `${seconds.toFixed(1)} s` : 'missed'));
  const seed = searches.find((each) => each.seed !== undefined)?.seed;
  const file = `${folderOf(bug)}/tutti.yaml`;
  const command = seed === undefined ? `explore ${file}` : `run ${file} --seed ${seed}`;
  const settings = (bug.buggy ?? []).map((setting) => ` --set ${setting}`).join('');
  return `| ${bug.name} | ${reference} | ${times.join(', ')} | \`npx tutti ${command}${settings}\` |`;
}

async function measure(section: string, bugs: readonly Bug[]): Promise<void> {
  const starts = Array.from({ length: Number(values.starts) }, (_, nth) => Number(values.first) + nth * stride);
  console.log(`## ${section}\n\n| Bug | Reference | Time to find, from each start | Command |\n|---|---|---|---|`);
  let found = 0;
  for (const bug of bugs) {
    installPackages(folderOf(bug));
    installPrograms(folderOf(bug));
    const searches: Search[] = [];
    for (const first of starts) searches.push(await search(bug, first));
    console.log(rowOf(bug, searches));
    if (searches.filter(({ seconds }) => Number.isFinite(seconds)).length > starts.length / 2) found++;
  }
  console.log(`\n${found} of ${bugs.length} ${section} bugs found within ${values.seconds} s, from most starts\n`);
}

const allNames = new Set(entries.flatMap(({ names }) => names));
const unknown = positionals.find((name) => !allNames.has(name));
if (unknown) throw new Error(`there is no bug or group "${unknown}"; the names are ${[...allNames].join(', ')}`);

for (const section of Object.keys(catalogue)) {
  const bugs = select(section);
  if (bugs.length > 0) await measure(section, bugs);
}
