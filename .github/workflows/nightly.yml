# Runs every test every night: the whole catalogue in shards, and what needs no replica on one more runner.
name: nightly
on:
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:

permissions: {contents: read}

jobs:
  local:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: sudo env "PATH=$PATH" make --keep-going lint all-local CASES=

  catalogue:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: sudo env "PATH=$PATH" make test-catalogue SHARD=${{ matrix.shard }}/${{ strategy.job-total }}
