/** The workflow for GitHub Actions. */
import { dirname, join, relative, resolve } from 'node:path';
import { exists } from '../../files/read.ts';
import type { Template } from './template.ts';

/** `folder` has the scenario. `prepare` is a command that its client needs after `npm ci`. */
export function githubWorkflow(folder: string, prepare: string | undefined): Template {
  const root = repositoryOf(resolve(folder)) ?? '.';
  const inRepository = (path: string) => JSON.stringify(relative(root, join(folder, path)) || '.');
  const text = `name: tutti
on: [push, pull_request]
permissions: { contents: read }
jobs:
  explore:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    defaults: { run: { working-directory: ${inRepository('.')} } }
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: ${Number.parseInt(process.versions.node, 10)} }
      # Linux programs run in user namespaces, which AppArmor restricts since Ubuntu 24.04.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install -y bubblewrap
      - run: npm ci${prepare === undefined ? '' : ` && ${prepare}`}
      # Add steps here that install or build the binaries of your exec: lines.
      # Runs the regressions, and under chaos about five minutes of the plan. --for 20m searches for longer.
      - run: npx tutti explore tutti.yaml --reporter html
      - uses: actions/upload-artifact@v4
        if: failure()
        with: { name: tutti-failures, path: ${inRepository('failures')} }
`;
  const path = relative('.', join(root, '.github/workflows/tutti.yml'));
  return { path, text, about: 'a workflow: it runs tutti explore, and keeps the failures' };
}

function repositoryOf(folder: string): string | undefined {
  if (exists(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}
