name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.runner }}
    container: ${{ matrix.container }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # Each image has a C compiler and make: Apple's clang, MinGW-w64's gcc, or gcc.
        include:
          - { name: macOS arm64, runner: macos-15 }
          - { name: Windows x64, runner: windows-2025 }
          - { name: Linux arm64, runner: ubuntu-24.04-arm }
          - { name: Linux x64, runner: ubuntu-24.04 }
          - { name: Docker with default restrictions, runner: ubuntu-24.04, container: 'node:26-bookworm' }
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - name: Install as the README says
        id: install
        run: node test/runner/check-platform.ts install
      - name: Test as the README says
        run: node test/runner/check-platform.ts test
      - name: Two nodes on loopback, and hg selftest
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        run: node test/runner/check-platform.ts mesh

  system:
    name: System tests ${{ matrix.shard }}
    runs-on: ubuntu-24.04
    # They install packages of Debian 12, and make namespaces, mounts and control groups, all as root.
    container:
      image: node:26-bookworm
      options: --privileged --init --cgroupns=host
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1/3, 2/3, 3/3]
    env:
      HG_TEST_SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          # Some tests build released versions.
          fetch-depth: 0
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Allow user namespaces, and install the tools that make the test networks
        run: |
          echo 0 > /proc/sys/kernel/apparmor_restrict_unprivileged_userns
          apt-get update
          apt-get install --yes iproute2
          chown -R root: "$GITHUB_WORKSPACE"
      - name: Run this machine's share of the tests
        run: HOME=/root .ci/run
