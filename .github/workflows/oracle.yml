# Tries the lab on Oracle's own images, which GitHub's runners can pull: `lab doctor`, then the default suite in four shards.
# Both try the standby, which is not yet run on Oracle anywhere else: the doctor on two servers, the suite under load.
# Reports and logs are kept, the images never (Oracle's licence).
name: Oracle's own images
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
    inputs:
      engine:
        description: Engine
        type: choice
        options: [oracle-xe, oracle-free, both]
        default: oracle-xe
      doctor_only:
        description: Doctor only, without the default suite
        type: boolean
        default: true

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  rehearse:
    if: github.event_name != 'schedule' || vars.LAB_WEEKLY_ORACLE == 'true'
    # In a private repository, the suite needs a larger runner than the standard one: docs/how-to/oracle.md.
    runs-on: ${{ !inputs.doctor_only && vars.ORACLE_RUNNER || 'ubuntu-24.04' }}
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix: # Only fixed values, because they reach the shell. The schedule has no inputs, and gets all of them.
        engine: >-
          ${{ fromJSON(inputs.engine == 'oracle-xe' && '["oracle-xe"]' || inputs.engine == 'oracle-free' && '["oracle-free"]' ||
          '["oracle-free", "oracle-xe"]') }}
        shard: ${{ fromJSON(inputs.doctor_only && '[1]' || '[1, 2, 3, 4]') }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Make room for the images
        if: runner.environment == 'github-hosted'
        run: |
          sudo rm -rf /usr/local/lib/{android,node_modules} /usr/local/{.ghcup,julia*} /usr/local/share/{chromium,powershell} \
            /usr/share/{dotnet,miniconda,swift} /usr/lib/{google-cloud-sdk,jvm} /opt/{az,google,hostedtoolcache,microsoft}
          docker image prune --all --force
          free_gib() { df --block-size=1G --output=avail "$1" | tail -n 1; }
          if (($(free_gib /mnt) > $(free_gib /) + 1)); then # some runners have a second disk
            sudo systemctl stop docker.socket docker containerd
            for name in docker containerd; do
              sudo mkdir -p "/mnt/$name" "/var/lib/$name"
              sudo mount --bind "/mnt/$name" "/var/lib/$name"
            done
            sudo systemctl start containerd docker
          fi
          sudo df -h /var/lib/docker; free -h
      - name: Rehearse
        timeout-minutes: 170
        env:
          DOCTOR_ONLY: ${{ inputs.doctor_only && 'yes' || '' }}
        run: sudo make rehearse-oracle ENGINE=${{ matrix.engine }} DOCTOR_ONLY="$DOCTOR_ONLY" ARGS="--shard ${{ matrix.shard }}/4" | tee verdicts.txt
      - name: Show the verdicts
        if: always()
        run: |
          sudo chown -R "$USER" .
          mkdir -p runs; cp .lab/suite-*/doctor.json runs/ || true
          sed 's/^/    /' verdicts.txt >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: ${{ matrix.engine }}-${{ matrix.shard }}
          path: runs
