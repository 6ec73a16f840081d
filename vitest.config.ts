import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type Plugin } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { builtFileOf, posix } from './.ci/built-files.mjs';
import { inRotation } from './test/support/rotation.ts';

/** The ids of Vite have forward slashes on every platform. */
const source = (file: string) => posix(fileURLToPath(new URL(`./src/${file}`, import.meta.url)));

// Tests compare paths, but the temporary folder is a symbolic link on macOS, and may have a short name on Windows.
process.env[process.platform === 'win32' ? 'TEMP' : 'TMPDIR'] = realpathSync.native(tmpdir());

/** With `--mode build` tests import the build in `dist`, which is faster. */
const built: Plugin = {
  name: 'built',
  enforce: 'pre',
  async resolveId(name, importer) {
    const found = await this.resolve(name, importer, { skipSelf: true });
    return (found && builtFileOf(found.id)) ?? found;
  },
};

/**
 * `npm test`: the unit tests, and one end-to-end test of each main use. They need only Node, npm, git, tar and `sh`, and
 * no package of the fixtures.
 */
const quick = [
  'test/unit/**/*.test.ts',
  'test/e2e/cli/gate.test.ts',
  'test/detection/{mutant-sample,textbook}.test.ts',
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
const propertyTests = ['test/property', 'test/unit', 'test/e2e/cluster']
  .flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => posix(`${folder}/${name}`)),
  )
  .filter((file) => file.endsWith('.test.ts'))
  .filter((file) => file.startsWith('test/property/') || readFileSync(file, 'utf8').includes("from 'fast-check'"))
  .sort();
/** The nightly set repeats these files with new seeds and more cases: see `test/support/thorough.ts`. */
const thorough = inRotation(5, propertyTests);
/** These tests of the commit set mock modules, install the guard or send signals. Mocks work only on the source. */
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

export default defineConfig(({ mode }) => {
  const plugins = mode === 'build' ? [built] : [];
  const coverage = process.env.NODE_V8_COVERAGE ? ['test/support/save-coverage.ts'] : [];
  const setupFiles = ['test/support/setup.ts', ...coverage];
  const inSharedProcess = (name: string, include: string[], others: string[]) => {
    const exclude = [...others, nightly, isolated];
    return { extends: true as const, plugins, test: { name, include, exclude, setupFiles, isolate: false } };
  };
  return {
    // Protocols in test/support/fixtures import the package by its name.
    resolve: {
      alias: { 'tutti/contract': source('contract/index.ts'), 'tutti/bytes': source('contract/bytes/index.ts') },
    },
    test: {
      // `minimal` prints the failed tests with their output, and the totals.
      reporters: report ? ['minimal', ['json', { outputFile: report }]] : ['minimal'],
      sequence: { sequencer: LongTestsFirst },
      projects: [
        inSharedProcess('quick', quick, []),
        inSharedProcess('commit', ['test/**/*.test.ts'], quick),
        { extends: true, test: { name: 'isolated', include: [isolated], setupFiles } },
        {
          extends: true,
          plugins,
          test: {
            name: 'nightly',
            include: [nightly, ...thorough],
            exclude: notTonight,
            setupFiles,
            env: { TUTTI_THOROUGH: '1' },
          },
        },
      ],
      exclude: ['**/node_modules/**', ...(process.platform === 'linux' ? [] : linuxOnly)],
      server: { deps: { external: [/\/dist\//] } },
      // Ends tests that hang. No test waits for time to pass.
      testTimeout: 900_000,
      hookTimeout: 900_000,
    },
  };
});
