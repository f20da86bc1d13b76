# Runs new seeds of the cluster simulation each night.
name: Simulation

on:
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        job: [new seeds, damaged archives]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # Each run has its own range of seeds, and a re-run repeats that range.
      - if: matrix.job == 'new seeds'
        run: .ci/sim $((10000000 + GITHUB_RUN_NUMBER * 5000)) 5000
      - if: matrix.job == 'damaged archives'
        run: .ci/sim $((10000000 + GITHUB_RUN_NUMBER * 500)) 500 -Dsim.archiveDamage=true
