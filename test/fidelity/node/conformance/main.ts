/** Runs Node's own tests in the simulator, and counts the results by module. */
import { existsSync, readFileSync } from 'node:fs';
import { Command } from 'commander';
import { copySuite, moduleOf, passesOnNode, publicTests, shuffle, simulateTest } from './suite.ts';

const simulatedModules = /^es-module|\/test-(net|http|fs|timers|dns)[-.]/;

const command = new Command('npm run test:conformance --')
  .argument('<folder>', "Node's source tree, of the version that runs this command")
  .argument('[tests...]', 'files that list tests, one on each line, and patterns that their names must match')
  .option('--draw <count>', 'draw tests that are in no list, use public interfaces only and pass on real Node', Number)
  .option('--seed <seed>', 'of the draw', '1')
  .option('--verbose', 'name the tests that pass, and show the output of those that fail')
  .parse();
const { draw, seed, verbose } = command.opts<{ draw?: number; seed: string; verbose?: true }>();
const [folder = '', ...selectors] = command.args;
const root = copySuite(folder);

/** Tests of a list always count. Any other test counts only if it passes on real Node. */
function* chooseTests(): Generator<string> {
  const listed = selectors.filter(existsSync).flatMap((file) => readFileSync(file, 'utf8').trim().split(/\s+/));
  const pattern = selectors.filter((selector) => !existsSync(selector)).join('|');
  if (listed.length > 0 && draw === undefined) {
    yield* listed.filter((test) => new RegExp(pattern).test(test));
    return;
  }
  const candidates = publicTests(root, new RegExp(pattern || simulatedModules));
  let count = 0;
  for (const test of draw === undefined ? candidates : shuffle(candidates, seed)) {
    if (listed.includes(test) || !passesOnNode(root, test)) continue;
    yield test;
    if (++count === draw) return;
  }
}

const results: { module: string; hasPassed: boolean }[] = [];
for (const test of chooseTests()) {
  const { failure, details } = simulateTest(root, test);
  results.push({ module: moduleOf(test), hasPassed: failure === undefined });
  if (failure !== undefined) console.log(`✗ ${test}: ${failure.replace(/\s+/g, ' ').slice(0, 240)}`);
  if (verbose) console.log(failure === undefined ? `✓ ${test}` : details);
  // Node frees the threads of ended processes only in its event loop.
  await new Promise(setImmediate);
}

for (const name of [...new Set(results.map(({ module }) => module).sort()), 'all']) {
  const counted = results.filter(({ module }) => name === 'all' || name === module);
  const passed = counted.filter(({ hasPassed }) => hasPassed).length;
  console.log(`${name.padEnd(10)} ${passed} of ${counted.length} (${((100 * passed) / counted.length).toFixed(1)}%)`);
}
process.exitCode = results.length > 0 && results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
