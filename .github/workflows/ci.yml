# Runs the parts of .ci/run as parallel jobs for each change, and .ci/long in six parts each week.
# On request, it runs the release gate or .ci/long. release.yml calls it for the release gate.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      script:
        description: The script in .ci to run
        type: choice
        options: [release, long]
        default: release
  workflow_call:
    inputs:
      script:
        type: string
        required: true

permissions:
  contents: read

jobs:
  test:
    name: .ci/${{ matrix.script }}
    strategy:
      fail-fast: false
      matrix:
        script: >-
          ${{ fromJSON(inputs.script == 'release' && '["release"]'
          || (github.event_name == 'push' || github.event_name == 'pull_request')
          && '["run checks", "run default", "run system", "run demo"]'
          || '["long 1/6", "long 2/6", "long 3/6", "long 4/6", "long 5/6", "long 6/6"]') }}
    runs-on: ubuntu-24.04
    # A private repository's runners have two cores.
    timeout-minutes: ${{ startsWith(matrix.script, 'run') && 90 || 350 }}
    container:
      # Debian 12 with Python 3.15. The builds of actions/setup-python are for Ubuntu.
      image: python:3.15-slim-bookworm
      # The tests create network namespaces and control groups, and mount loop devices. They are faster with their stores in /dev/shm.
      options: --privileged --init --cgroupns=host --shm-size=4g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install what the actions need
        run: |
          apt-get update -qq
          apt-get install -qq --no-install-recommends git ca-certificates curl
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Enable the controllers for starved brokers and slow disks
        run: echo '+cpu +io +memory' >/sys/fs/cgroup/cgroup.subtree_control
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the upgrade tests build the last release
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          cache-dependency-path: examples/**/go.sum
      - uses: dtolnay/rust-toolchain@d915a31d3cb64096b97269d1c7dd6373c82e7d31 # v1
        with:
          toolchain: 1.100.1
          components: clippy, rustfmt
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry
            ~/.cache/triadmq/cargo
          key: cargo-1.100.1-${{ hashFiles('chaos-tests/clients/grpc-rust/Cargo.lock') }}
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/cache@v6
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - run: .ci/${{ matrix.script }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ strategy.job-index }}
          path: |
            **/target/surefire-reports
            chaos-runs/*/report.*
            chaos-runs/*/found.scenario
