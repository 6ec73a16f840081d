/**
 * `npm run bugs`: the CPU time that `chaos: everything` needs to find each bug of the catalogue. Progress goes to
 * stderr, and Markdown tables to stdout: one for each section of the catalogue.
 *
 * Arguments after `--`: names of bugs or groups, `tuned` or `unseen`. `--starts 3` searches from so many places,
 * `--seconds 60` limits each search, `--first 1` is the first seed.
 */
import { parseArgs } from 'node:util';
import { commandLine, repeatCall } from '../../../src/report/index.ts';
import { type Bug, catalogue, folderOf } from './catalogue.ts';
import { install } from './install.ts';
import { type Find, search } from './search.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    starts: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '60' },
    first: { type: 'string', default: '1' },
  },
});

/** The distance between the first seeds of two starts. */
const stride = 1_700;

const entries = Object.entries(catalogue).flatMap(([section, groups]) =>
  Object.entries(groups).flatMap(([group, bugs]) => bugs.map((bug) => ({ bug, names: [section, group, bug.name] }))),
);

function select(section: string): readonly Bug[] {
  const isNamed = (names: string[]) => positionals.length === 0 || names.some((name) => positionals.includes(name));
  return entries.filter(({ names }) => names[0] === section && isNamed(names)).map(({ bug }) => bug);
}

function rowOf(bug: Bug, finds: readonly (Find | undefined)[]): string {
  const reference = bug.reference?.replace(/^https:\/\/github.com\/(.+)\/\w+\/(\d+)$/, '[$1#$2]($&)') ?? '';
  const times = finds.map((find) => (find === undefined ? 'missed' : `${find.seconds.toFixed(1)} s`));
  const file = `${folderOf(bug)}/tutti.yaml`;
  const { run, tests = [] } = finds.find((find) => find !== undefined) ?? {};
  const options = { set: bug.buggy };
  const command = commandLine(
    run === undefined ? { command: 'explore', file, options } : repeatCall(file, run, options),
  );
  return `| ${bug.name} | ${reference} | ${times.join(', ')} | ${tests.join(', ')} | \`${command}\` |`;
}

async function measure(section: string, bugs: readonly Bug[]): Promise<void> {
  const starts = Array.from({ length: Number(values.starts) }, (_, nth) => Number(values.first) + nth * stride);
  console.log(
    `## ${section}\n\n| Bug | Reference | Time to find, from each start | Tests | Command |\n|---|---|---|---|---|`,
  );
  let found = 0;
  for (const bug of bugs) {
    install(folderOf(bug));
    const finds: (Find | undefined)[] = [];
    for (const first of starts) finds.push(await search(bug, first, Number(values.seconds)));
    console.log(rowOf(bug, finds));
    if (finds.filter((find) => find !== undefined).length > starts.length / 2) found++;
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
