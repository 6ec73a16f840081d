import { globSync, readFileSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { lowersProtocols } from '../.ci/lower-async.ts';
import { inRotation } from './support/rotation.ts';

const root = join(import.meta.dirname, '..');
// Tests name files from the root, but an editor starts vitest in the folder of this file.
process.chdir(root);

// Tests compare paths, but the temporary folder is a symbolic link on macOS, and may have a short name on Windows.
process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir());

/**
 * `npm test`: the unit tests that are not slow, some mutants and a replay. They need only Node, npm, git, tar and `sh`,
 * and no package of the fixtures.
 */
const quick = [
  'test/unit/**/!(*.slow).test.ts',
  'test/detection/mutant-sample.test.ts',
  'test/e2e/programs/replay.test.ts',
];
/** Whole searches and large tables of runs. All files that are neither quick nor nightly form the commit set. */
const nightly = 'test/**/*.nightly.test.ts';
/** These nightly files take minutes, and have no table that could rotate. Each of them runs every third night. */
const longNightly = [
  'test/e2e/programs/fixes.nightly.test.ts',
  'test/e2e/programs/harder-variations.nightly.test.ts',
  'test/e2e/programs/two-bugs.nightly.test.ts',
  'test/e2e/cli/inspect.nightly.test.ts',
  'test/e2e/programs/plan.nightly.test.ts',
  'test/e2e/cli/visualize.nightly.test.ts',
];
const notTonight = longNightly.filter((file) => !inRotation(3, longNightly).includes(file));
const propertyTests = globSync('test/{property,unit,e2e/cluster}/**/*.test.ts')
  .map((file) => file.replaceAll(sep, '/'))
  .filter((file) => file.startsWith('test/property/') || readFileSync(file, 'utf8').includes("from 'fast-check'"))
  .sort();
/** The nightly set repeats these files with new seeds and more cases: see `test/support/thorough.ts`. */
const thorough = inRotation(5, propertyTests);
/** These tests of the commit set mock modules, install the guard or send signals. */
const isolated = 'test/**/*.isolated.test.ts';

/** These tests compare the simulated Linux with the real machine, or test images, servers and workflows for Linux. */
const linuxOnly = [
  'test/fidelity/**',
  'test/e2e/pages/**',
  'test/unit/programs/{images,processor}.test.ts',
  'test/e2e/cluster/**',
  'test/e2e/cli/init-workflow.test.ts',
];

/** These short files run whole tables of scenarios, mutants or pages. */
const longTests =
  /\/(?:correct-chat|digests|examples|large-scenarios|manual|manual-pages|mutants|planted-bugs|public-bug|sabotage|servers|tour|transcripts|seeded-bugs)\.(?:nightly\.)?test\.ts$/;

/** Without times from an earlier run, vitest starts short files last. A long test then leaves the other cores idle. */
class LongTestsFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification) => (longTests.test(moduleId) ? 0 : 1);
    const sorted = await super.sort(files);
    return sorted.sort(
      (one, other) => one.project.name.localeCompare(other.project.name) || rankOf(one) - rankOf(other),
    );
  }
}

/** `.ci/run` counts the tests in this file. */
const report = process.env.TUTTI_TEST_REPORT;

const coverage = process.env.NODE_V8_COVERAGE ? ['test/support/save-coverage.ts'] : [];
const setupFiles = ['test/support/setup.ts', ...coverage];

/** Node runs the sources itself. Simulations take a sixth more CPU time under Vite's loader, which only mocks need. */
const native = { setupFiles, experimental: { viteModuleRunner: false, nodeLoader: false } };

function inSharedProcess(name: string, include: string[], others: string[]) {
  const exclude = [...others, nightly, isolated];
  return { extends: true as const, test: { name, include, exclude, isolate: false, ...native } };
}

export default defineConfig({
  root,
  // Protocols in test/support/fixtures import the package by its name.
  resolve: {
    alias: {
      'tutti/contract': join(root, 'src/contract/index.ts'),
      'tutti/bytes': join(root, 'src/contract/bytes/index.ts'),
    },
  },
  test: {
    // `minimal` prints the failed tests with their output, and the totals.
    reporters: report ? ['minimal', ['json', { outputFile: report }]] : ['minimal'],
    maxWorkers: '100%',
    sequence: { sequencer: LongTestsFirst },
    projects: [
      inSharedProcess('quick', quick, []),
      inSharedProcess('commit', ['test/**/*.test.ts'], quick),
      { extends: true, plugins: [lowersProtocols], test: { name: 'isolated', include: [isolated], setupFiles } },
      {
        extends: true,
        test: {
          name: 'nightly',
          include: [nightly, ...thorough],
          exclude: notTonight,
          env: { TUTTI_THOROUGH: '1' },
          ...native,
        },
      },
    ],
    exclude: ['**/node_modules/**', ...(process.platform === 'linux' ? [] : linuxOnly)],
    server: { deps: { external: [/\/dist\//] } },
    // Ends tests that hang. No test waits for time to pass.
    testTimeout: 900_000,
    hookTimeout: 900_000,
  },
});
