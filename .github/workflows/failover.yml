# Rehearses the emergency plan on GitHub's own runners, and shows the verdicts on the run's page.
# One part needs 2 processors and 8 GB of memory. More machines: longer lists of parts and keys, and their number after --shard.
name: failover
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "0 2 * * *"
  workflow_dispatch:

concurrency:
  group: failover-${{ github.event_name }}-${{ github.ref }} # with the event, so that a skipped schedule cancels no other run
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  rehearse:
    if: github.event_name != 'schedule' || vars.LAB_NIGHTLY_SUITE == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    outputs: # the parts' keys, which reach the report by another way than their runs
      key1: ${{ steps.key.outputs.LAB_KEY_1 }}
      key2: ${{ steps.key.outputs.LAB_KEY_2 }}
      key3: ${{ steps.key.outputs.LAB_KEY_3 }}
      key4: ${{ steps.key.outputs.LAB_KEY_4 }}
    env:
      LAB_NAME: ci${{ github.run_id }}-${{ matrix.part }} # its own containers and networks, if jobs share a host
      LAB_RUNS: ${{ github.workspace }}/part-${{ matrix.part }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            .lab/cache
            ~/.cache/uv
          key: lab-${{ hashFiles('**/*.lock') }}
      - name: Rehearse a part of the plan
        run: .ci/job rehearse --shard ${{ matrix.part }}/4
      - if: always()
        id: key
        run: .ci/job key ${{ matrix.part }} >>"$GITHUB_OUTPUT"
      - if: always()
        run: .ci/job clean
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: part-${{ matrix.part }}
          path: part-${{ matrix.part }}

  report:
    needs: rehearse
    if: ${{ !cancelled() && needs.rehearse.result != 'skipped' }}
    runs-on: ubuntu-24.04
    permissions: {contents: read, pull-requests: write}
    env:
      LAB_NAME: ci${{ github.run_id }}-r
      LAB_KEY_1: ${{ needs.rehearse.outputs.key1 }}
      LAB_KEY_2: ${{ needs.rehearse.outputs.key2 }}
      LAB_KEY_3: ${{ needs.rehearse.outputs.key3 }}
      LAB_KEY_4: ${{ needs.rehearse.outputs.key4 }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: part-*
          path: parts
      - name: Fetch the earlier runs, for the trend
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: runs
          key: runs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: runs-
      - name: Sum up
        run: .ci/job report --merge parts/*
      - if: always()
        run: .ci/job comment
        env:
          GH_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.html_url }}
      - if: always()
        run: .ci/job report --trend
      - if: always()
        run: .ci/job clean
      - name: Publish index.html with the reports that it links
        if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: report
          path: |
            runs/index.html
            runs/*/2*/report.html
      - name: Keep the runs for the next time
        if: always()
        uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: runs
          key: runs-${{ github.run_id }}-${{ github.run_attempt }}

  compare:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions: {contents: read, pull-requests: write}
    env:
      LAB_NAME: ci${{ github.run_id }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - name: Is failover as good as before?
        run: .ci/job verify --against "origin/$GITHUB_BASE_REF"
      - if: always()
        run: .ci/job clean
      - if: always()
        run: .ci/job comment
        env:
          GH_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.html_url }}
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: comparison
          path: runs/verify
