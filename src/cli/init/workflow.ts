/** The workflow for GitHub Actions: a short comparison with the base for pull requests, and a long search at night. */
import { join, relative, resolve } from 'node:path';
import { repositoryOf } from '../../files/folders.ts';
import type { Template } from './template.ts';

/** `folder` has the scenario. `prepare` is a command that its client needs after `npm ci`. Only `chaos` has a core. */
export function githubWorkflow(folder: string, prepare: string | undefined, hasChaos: boolean): Template {
  const root = repositoryOf(resolve(folder)) ?? '.';
  const inRepository = (path: string) => JSON.stringify(relative(root, join(folder, path)) || '.');
  const setUp = `      - uses: actions/setup-node@v4
        with: { node-version: ${Number.parseInt(process.versions.node, 10)} }
      # Linux programs run in user namespaces, which AppArmor restricts since Ubuntu 24.04.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install -y $PACKAGES
      - name: Build
        run: bash -ec "$BUILD"`;
  const keepFailures = `      - uses: actions/upload-artifact@v4
        if: failure()
        with: { name: tutti-failures, path: ${inRepository('failures')} }`;
  const selection = hasChaos ? ' --situation core' : '';
  const hint = hasChaos ? '' : '\n      # When the scenario has chaos, add --situation core.';
  const text = `name: tutti
on:
  pull_request:
  schedule: [{ cron: '17 3 * * *' }]
  workflow_dispatch:
permissions: { contents: read }
defaults: { run: { working-directory: ${inRepository('.')} } }
env:
  # Add the packages of your exec: lines, such as redis-server.
  PACKAGES: bubblewrap
  # Runs in each checkout. Add the commands that build your programs, and keep their output inside the checkout.
  # tutti builds each image that has a build: key. For another image of yours: docker build -t "app:latest$TAG_SUFFIX" .
  BUILD: |
    npm ci${prepare === undefined ? '' : `\n    ${prepare}`}
jobs:
  pull-request:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # Checks out the merge commit, whose first parent is the base.
      - uses: actions/checkout@v4
        with: { fetch-depth: 2 }
${setUp}
      - name: Check out and build the base
        run: |
          git worktree add --detach "$RUNNER_TEMP/base" HEAD^1
          base="$RUNNER_TEMP/base/$(git rev-parse --show-prefix)"
          # The pull request that adds tutti has no base, so each finding counts.
          test -f "$base/tutti.yaml" || exit 0
          cd "$base"
          TAG_SUFFIX=-base bash -ec "$BUILD"
          echo "BASE=$base" >> "$GITHUB_ENV"
      # Fails for a regression, and for findings that are new or worse than in the base.${hint}
      - run: npx tutti explore tutti.yaml${selection} \${BASE:+--base "$BASE"} --reporter html
${keepFailures}
  nightly:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
${setUp}
      # Fails for each finding that tutti accept has not added to known.
      - run: npx tutti explore tutti.yaml --for 1h --reporter html
${keepFailures}
`;
  const path = relative('.', join(root, '.github/workflows/tutti.yml'));
  return { path, text, about: 'a workflow: it compares each pull request with its base, and searches every night' };
}
