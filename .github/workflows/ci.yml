name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    # The tests use Debian's packages: Ubuntu has Chromium only as a snap.
    container: { image: "node:26-bookworm", options: --privileged --init }
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - name: Allow the user namespaces that bubblewrap needs
        run: echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
      - name: Install micromamba
        run: |
          curl -fsSLo /usr/local/bin/micromamba https://github.com/mamba-org/micromamba-releases/releases/latest/download/micromamba-linux-64
          chmod +x /usr/local/bin/micromamba
      - run: .ci/run

  mac-and-windows:
    strategy:
      fail-fast: false
      matrix: { os: [macos-latest, windows-latest] }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: npm ci
      - run: npm start
      - run: npm test

  published-redis:
    strategy:
      fail-fast: false
      matrix: { place: [runner, container] }
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci && mkdir /tmp/chat && npm pack --pack-destination /tmp/chat && cp .ci/tutorial /tmp/chat
      - if: matrix.place == 'runner'
        run: |
          sudo apt-get update && sudo apt-get install -y bubblewrap
          npx playwright-core install --with-deps --only-shell chromium
          cd /tmp/chat && ./tutorial
      - if: matrix.place == 'container'
        run: docker compose -f scenarios/container/tutti.compose run --build --rm -v /tmp/chat:/work shell bash tutorial

  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: sudo apt-get update && sudo apt-get install -y bubblewrap busybox-static gosu redis-server postgresql nats-server
      - run: npm ci
      - run: xargs npm run test:commit -- < test/fidelity/platforms/arm64/tests.txt
        env:
          TUTTI_REQUIRE_LINUX: 1
