/** Generates a GitHub Actions workflow: a short comparison of each pull request with its base, and a nightly search. */
import { join, relative, resolve } from 'node:path';
import { ancestorsOf, contains, repositoryOf } from '../../base/files/folders.ts';
import { kindOf, readText } from '../../base/files/read.ts';
import { installationsOf, nodeVersionFileOf, portablePath, type ReadFile } from './project.ts';
import type { Template } from './template.ts';

interface WorkflowOptions {
  /** The other files that `init` is about to write. */
  readonly templates: readonly Template[];
  /** A command that the client needs after the packages are installed, such as `go build`. */
  readonly prepare: string | undefined;
  /** Whether the scenario has the key `chaos`. Without it there is no test plan, so `--test smoke` would fail. */
  readonly hasChaos: boolean;
  /** The Ubuntu packages of the servers that the scenario names. */
  readonly packages: readonly string[];
}

/** The parts of the workflow that depend on the project's package manager and its version of Node. */
function toolchainOf(root: string, folder: string, { templates, prepare }: WorkflowOptions) {
  const folders = ancestorsOf(resolve(folder)).filter((each) => contains(root, each));
  const planned = new Map(templates.map(({ path, text }) => [resolve(path), text]));
  const read: ReadFile = (path) => planned.get(path) ?? (kindOf(path) === 'file' ? readText(path) : undefined);
  const versionFile = nodeVersionFileOf(folders, read);
  const node = versionFile
    ? `node-version-file: ${JSON.stringify(portablePath(root, versionFile))}`
    : `node-version: ${Number.parseInt(process.versions.node, 10)}`;
  const installations = installationsOf(folders, read);
  const managers = [...new Set(installations.flatMap(({ setUp }) => setUp ?? []))];
  const binaryRoots = folders.map((each) => `"$PWD/${portablePath(folder, each)}"`).reverse();
  // Use relative paths, because the workflow runs the same commands in a second checkout, that of the base branch.
  const build = installations.map((each) => {
    const path = portablePath(folder, each.folder);
    return path === '.' ? each.install : `(cd ${path} && ${each.install})`;
  });
  if (build.length === 0) build.push('npm ci');
  if (prepare !== undefined) build.push(prepare.replace(/^npx /, ''));
  return { node, managers, build, binaryRoots };
}

/** The inputs of the cache actions. `BASE` ends with a slash. */
const baseReport = `{ path: "\${{ env.BASE }}.tutti-cache", key: "tutti-base-\${{ env.BASE_COMMIT }}" }`;

const setUpBase = `      - name: Check out and build the base
        run: |
          git worktree add --detach "$RUNNER_TEMP/base" HEAD^1
          base="$RUNNER_TEMP/base/$(git rev-parse --show-prefix)"
          # The pull request that adds tutti has no base, so each finding counts.
          test -f "$base/tutti.yaml" || exit 0
          cd "$base"
          TAG_SUFFIX=-base bash -ec "$BUILD"
          echo "BASE=$base" >> "$GITHUB_ENV"
          echo "BASE_COMMIT=$(git rev-parse HEAD)" >> "$GITHUB_ENV"
      # With the base's report from an earlier push, only the change is searched.
      - uses: actions/cache/restore@v5
        id: base-report
        if: env.BASE
        with: ${baseReport}`;

/** `folder` is the folder of the scenario file. */
export function githubWorkflow(folder: string, options: WorkflowOptions): Template {
  const root = repositoryOf(resolve(folder)) ?? resolve('.');
  const inRepository = (path: string) => JSON.stringify(portablePath(root, join(folder, path)));
  const { node, managers, build, binaryRoots } = toolchainOf(root, folder, options);
  const setUp = `      - uses: actions/setup-node@v7
        with: { ${node} }${managers.map((command) => `\n      - run: ${command}`).join('')}
      # Finds tutti with each package manager. In a workspace, npx may change the folder.
      - run: printf '%s/node_modules/.bin\\n' ${binaryRoots.join(' ')} >> "$GITHUB_PATH"
      # Linux programs run in user namespaces, which AppArmor restricts since Ubuntu 24.04.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && echo "$PACKAGES" | xargs sudo apt-get install -y
      - name: Build
        run: bash -ec "$BUILD"`;
  const keepFailures = `      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: tutti-failures, path: ${inRepository('failures')} }`;
  const selection = options.hasChaos ? ' --test smoke' : '';
  const hint = options.hasChaos ? '' : '\n      # When the scenario has chaos, add --test smoke.';
  const text = `name: tutti
on:
  pull_request:
  schedule: [{ cron: '17 3 * * *' }]
  workflow_dispatch:
permissions: { contents: read }
# A push to a pull request cancels the job of its previous commit.
concurrency:
  group: \${{ github.workflow }}-\${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
defaults: { run: { working-directory: ${inRepository('.')} } }
env:
  # Add any other package that your exec: lines need.
  PACKAGES: ${['bubblewrap', ...options.packages].join(' ')}
  # Runs in each checkout. Add the commands that build your programs, and keep their output inside the checkout.
  # tutti builds each image that has a build: key. For another image of yours: docker build -t "app:latest$TAG_SUFFIX" .
  BUILD: |
    ${build.join('\n    ')}
jobs:
  pull-request:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # Checks out the merge commit, whose first parent is the base.
      - uses: actions/checkout@v7
        with: { fetch-depth: 2 }
${setUp}
${setUpBase}
      # Fails for a regression, and for findings that are new or worse than in the base.${hint}
      - run: tutti explore tutti.yaml${selection} \${BASE:+--base "$BASE"} --reporter html
      - uses: actions/cache/save@v5
        if: always() && env.BASE && steps.base-report.outputs.cache-hit != 'true'
        with: ${baseReport}
${keepFailures}
  nightly:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
${setUp}
      # Fails for each finding that tutti accept has not added to known.
      - run: tutti explore tutti.yaml --for 1h --reporter html
${keepFailures}
`;
  const path = relative('.', join(root, '.github/workflows/tutti.yml'));
  return { path, text, about: 'a workflow: it compares each pull request with its base, and searches every night' };
}
