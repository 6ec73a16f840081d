name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-24.04
    # The tests use Debian's packages: Ubuntu has Chromium only as a snap.
    container: { image: "node:26-bookworm", options: --privileged --init }
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - name: Allow the user namespaces that bubblewrap needs
        run: echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - name: Install micromamba
        run: |
          curl -fsSLo /usr/local/bin/micromamba https://github.com/mamba-org/micromamba-releases/releases/latest/download/micromamba-linux-64
          chmod +x /usr/local/bin/micromamba
      - run: .ci/run nightly
