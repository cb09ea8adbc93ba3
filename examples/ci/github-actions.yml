# A GitHub Actions job that keeps its results in GitHub's cache. Copy it to .github/workflows/. See docs/ci.md.
name: Build

on:
  push:
  pull_request:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    container:
      image: ${{ vars.BUILD_IMAGE }}
    env:
      # The job's home belongs to another user, so the default would be a small cache in /tmp.
      HG_HOME: /var/lib/hybridgrid
      HG_MDNS: "off"
    steps:
      - uses: actions/checkout@v6
      - uses: actions/cache@v5
        with:
          path: hg-cache.bin
          # An entry is never overwritten, so each commit saves its own and restores the newest.
          key: hybridgrid-${{ github.job }}-${{ github.sha }}
          restore-keys: hybridgrid-${{ github.job }}-
      # The first run has no archive.
      - run: hg cache import hg-cache.bin || true
      - run: hgbuild make -j4
      - run: hg cache export --used hg-cache.bin
