# `lab measure` and its report on Windows, from the wheels. This job has not run yet.
# The stand-in needs Linux, so a double takes the place of the driver's connection: no logon is tested here.
name: Windows
on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  wheels:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo make wheels && sudo cp tests/unit/results/test_measure_anywhere.py dist/
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: wheels
          path: dist

  measure:
    needs: wheels
    runs-on: windows-2025
    timeout-minutes: 20
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: wheels
      - run: py -3.14 -m pip install --only-binary=":all:" (Get-Item *.whl)
      - run: py -3.14 -m pytest --disable-plugin-autoload test_measure_anywhere.py
