/**
 * The workflow for GitHub Actions: a short comparison of each pull request with its base, and a nightly search. Both
 * jobs install and build what the scenario's commands need.
 */
import { join, relative, resolve } from 'node:path';
import { repositoryOf, withForwardSlashes } from '../../base/files/folders.ts';
import { tuttiCommand } from '../../base/files/package-manager.ts';
import { shellQuoted } from '../../base/shell.ts';
import type { Template } from './template.ts';
import { sandboxPackage, type WorkflowNeeds } from './workflow-needs.ts';

/** The inputs of the cache actions. `BASE` ends with a slash. */
const baseReport = `{ path: "\${{ env.BASE }}.tutti-cache", key: "tutti-base-\${{ env.BASE_COMMIT }}" }`;

const setUpGo = `      - uses: actions/setup-go@v7
        with: { go-version: stable }
`;

const setUpPython = (file: string) => `      - uses: actions/setup-python@v7
        with: { python-version-file: ${file} }
`;

const allowSandbox = `      # Linux programs run in user namespaces, which AppArmor restricts since Ubuntu 24.04.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
`;

const installPackages = `      - run: sudo apt-get update && echo "$PACKAGES" | xargs sudo apt-get install -y
`;

const packagesVariable = (packages: readonly string[]) => `  # The Ubuntu packages that the scenario's commands need.
  PACKAGES: ${packages.join(' ')}
`;

/** The actions take a path from the root of the repository, whatever the working directory is. */
function setUp({ node, pythonFile, usesGo, packages }: WorkflowNeeds, root: string): string {
  const version =
    node.file === undefined
      ? `node-version: ${JSON.stringify(node.version)}`
      : `node-version-file: ${pathFrom(root, node.file)}`;
  return [
    usesGo ? setUpGo : '',
    pythonFile === undefined ? '' : setUpPython(pathFrom(root, pythonFile)),
    `      - uses: actions/setup-node@v7\n        with: { ${version} }\n`,
    packages.includes(sandboxPackage) ? allowSandbox : '',
    packages.length > 0 ? installPackages : '',
    '      - name: Build\n        run: bash -ec "$BUILD"',
  ].join('');
}

/** The path as a string of YAML. */
function pathFrom(root: string, path: string): string {
  return JSON.stringify(withForwardSlashes(relative(root, path)) || '.');
}

const setUpBase = (scenario: string) => `      - name: Check out and build the base
        # A merge queue that rebases adds several commits, so its event names the base.
        env: { QUEUE_BASE: "\${{ github.event.merge_group.base_sha }}" }
        run: |
          test -z "$QUEUE_BASE" || git fetch --depth 1 origin "$QUEUE_BASE"
          git worktree add --detach "$RUNNER_TEMP/base" "\${QUEUE_BASE:-HEAD^1}"
          base="$RUNNER_TEMP/base/$(git rev-parse --show-prefix)"
          # The pull request that adds tutti has no base, so each finding counts.
          cd "$base" && test -e ${scenario} || exit 0
          TAG_SUFFIX=-base bash -ec "$BUILD"
          echo "BASE=$base" >> "$GITHUB_ENV"
          echo "BASE_COMMIT=$(git rev-parse HEAD)" >> "$GITHUB_ENV"
      # With the base's report from an earlier push, only the change is searched.
      - uses: actions/cache/restore@v6
        id: base-report
        if: env.BASE
        with: ${baseReport}`;

function rootOf(folder: string): string {
  return repositoryOf(resolve(folder)) ?? resolve('.');
}

export function workflowPath(folder: string): string {
  return relative('.', join(rootOf(folder), '.github/workflows/tutti.yml'));
}

/** The jobs run in `folder`. `path` names a scenario or a folder of scenarios, relative to `folder`. */
export function githubWorkflow(folder: string, path: string, needs: WorkflowNeeds): Template {
  const root = rootOf(folder);
  const inRepository = (name: string) => pathFrom(root, join(folder, name));
  const scenario = shellQuoted(withForwardSlashes(path));
  // In CI, npx downloads a missing package without asking, and the registry has another package named tutti.
  const tutti = tuttiCommand(folder).replace(/^npx/, 'npx --no-install');
  const keepFailures = `      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: tutti-failures, path: ${inRepository('failures')} }`;
  const text = `name: tutti
on:
  pull_request:
  merge_group:
  schedule: [{ cron: '17 3 * * *' }]
  workflow_dispatch:
permissions: { contents: read }
# A push to a pull request cancels the job of its previous commit.
concurrency:
  group: \${{ github.workflow }}-\${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
defaults: { run: { working-directory: ${inRepository('.')} } }
env:
${needs.packages.length > 0 ? packagesVariable(needs.packages) : ''}  # Runs in each checkout. Add the commands that build your programs, and keep their output inside the checkout.
  # tutti builds each image that has a build: key. For another image of yours: docker build -t "app:latest$TAG_SUFFIX" .
  BUILD: |
${needs.build.map((command) => `    ${command}`).join('\n')}
jobs:
  pull-request:
    if: github.event_name == 'pull_request' || github.event_name == 'merge_group'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # For a pull request, this checks out the merge commit, whose first parent is the base.
      - uses: actions/checkout@v7
        with: { fetch-depth: 2 }
${setUp(needs, root)}
${setUpBase(scenario)}
      # Fails for a regression, and for findings that are new or worse than in the base.
      - run: ${tutti} explore ${scenario} --test smoke \${BASE:+--base "$BASE"} --reporter html
      - uses: actions/cache/save@v6
        if: always() && env.BASE && steps.base-report.outputs.cache-hit != 'true'
        with: ${baseReport}
${keepFailures}
  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
${setUp(needs, root)}
      # Fails for each finding that tutti accept has not added to known.
      - run: ${tutti} explore ${scenario} --for 1h --reporter html
${keepFailures}
`;
  return {
    path: workflowPath(folder),
    text,
    about: 'a workflow for pull requests, and a nightly search',
  };
}
