# Runs the README's two commands, word for word, on each Ubuntu image that GitHub offers as a virtual machine.
# Only a click uses all of them. A push or a pull request uses one.
name: README's commands
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

concurrency:
  group: readme-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  commands:
    runs-on: ${{ matrix.image }}
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        image: >-
          ${{ fromJSON(github.event_name != 'workflow_dispatch' && '["ubuntu-24.04"]' ||
          '["ubuntu-22.04", "ubuntu-24.04", "ubuntu-26.04", "ubuntu-22.04-arm", "ubuntu-24.04-arm", "ubuntu-26.04-arm"]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo make start
      - run: sudo make test
        if: ${{ !cancelled() }}
      - name: Run the rest of the gate
        run: sudo make check
      - name: Pack the logs
        if: failure()
        run: sudo .venv/bin/lab doctor --bug-report
      - if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: ${{ matrix.image }}
          path: runs/bug-report-*.zip
