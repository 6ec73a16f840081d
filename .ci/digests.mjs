// Compares verdict, number of events and digest of some scenarios. A protocol has one digest on every version of Node.
// A program runs on Node's own modules, so its digest must repeat on each version, and its verdict across versions.
// `digests.mjs REPORT MAJOR…` writes a report of vitest's shape.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';

const [, , reportFile, ...majors] = process.argv;
const protocols = ['chat-server', 'disk/power-loss-after-sync', 'everything'].map(
  (name) => `scenarios/protocols/${name}.yaml`,
);
/** Their packages use most of what differs between versions of Node. */
const services = ['express', 'socket.io'].map((name) => `test/support/fixtures/services/${name}/chat.yaml`);

const here = identities([process.execPath], [...protocols, ...services]);
const results = majors.flatMap((major) => {
  const node = ['npx', '-y', '-p', `node@${major}`, 'node'];
  const there = identities(node, [...protocols, ...services]);
  const again = identities(node, services);
  const verdictOf = (identity) => identity?.split(',')[0];
  return [
    ...protocols.map((file) => compare(`${file} on Node ${major}`, here.get(file), there.get(file))),
    ...services.flatMap((file) => [
      compare(`${file} on Node ${major}`, verdictOf(here.get(file)), verdictOf(there.get(file))),
      compare(`${file} twice on Node ${major}`, there.get(file), again.get(file)),
    ]),
  ];
});
const passed = results.filter(({ status }) => status === 'passed').length;
writeFileSync(
  reportFile,
  JSON.stringify({
    numPassedTests: passed,
    numFailedTests: results.length - passed,
    testResults: [{ status: passed === results.length ? 'passed' : 'failed', assertionResults: results }],
  }),
);
process.exitCode = passed > 0 && passed === results.length ? 0 : 1;

function compare(title, expected, actual) {
  const isSame = expected !== undefined && expected === actual;
  console.log(isSame ? `✓ ${title}: ${actual}` : `✗ ${title}: ${actual}, expected ${expected}`);
  return { status: isSame ? 'passed' : 'failed' };
}

/** By file. Empty if the command fails. */
function identities([command, ...leading], files) {
  const words = [...leading, 'dist/cli/main.js', 'run', ...files, '--json'];
  const ran = spawnSync(command, words, { encoding: 'utf8', maxBuffer: 1 << 28, stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    if (ran.status !== 0) throw new Error('expected exit code 0');
    const scenarios = JSON.parse(ran.stdout).scenarios.filter(({ suite }) => !suite.isRegression);
    const identityOf = ({ verdict, counters }) => `${verdict}, ${counters.events} events, ${counters.digest}`;
    return new Map(scenarios.map((scenario) => [scenario.suite.file, identityOf(scenario)]));
  } catch (error) {
    console.log(`✗ ${command} ${words.join(' ')}: exit ${ran.status}, ${ran.error ?? error}`);
    return new Map();
  }
}
