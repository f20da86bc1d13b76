# Runs one seventh of .ci/chaos each night, so a week covers every profile outside the release gate and every scenario.
name: Chaos

on:
  schedule:
    - cron: "29 3 * * *"
  workflow_dispatch:
    inputs:
      part:
        description: The part to run. The default is the day of the week, with Monday as 1.
        type: string

permissions:
  contents: read

jobs:
  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # The harness creates network namespaces and control groups, and mounts loop devices.
      options: --privileged --init --cgroupns=host
    env:
      LANG: C.UTF-8
      PART: ${{ inputs.part }}
    steps:
      - name: Install the tools
        run: |
          apt-get update -qq
          apt-get install -qq --no-install-recommends git ca-certificates curl unzip procps openssl \
            iproute2 nftables e2fsprogs libfaketime
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Enable the controllers for starved brokers and slow disks
        run: echo '+cpu +io +memory' >/sys/fs/cgroup/cgroup.subtree_control
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/cache/restore@v6
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - run: .ci/chaos "${PART:-$(date -u +%u)}/7"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: chaos-reports
          path: |
            chaos-runs/*/report.*
            chaos-runs/*/found.scenario
