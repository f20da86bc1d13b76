# Tests the platforms that ci.yml does not: the client and the testkit on macOS and Windows, the servers on ARM64, and the image.
name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  # Without the profile "ci", a test that needs root or a database skips itself.
  servers:
    name: servers on ARM64
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 45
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
      - run: ./mvnw verify -Ddefault-tier '-P!ci'
      - run: ./triad demo --headless
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-arm64
          path: "**/target/surefire-reports"

  archive:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -ntp -DskipTests package
      - uses: actions/upload-artifact@v7
        with:
          name: archive
          path: ops/target/triadmq-*.tar.gz
          if-no-files-found: error
          retention-days: 3

  image:
    name: image and Compose
    needs: archive
    runs-on: ubuntu-24.04
    # Longer than the script's own limits, so that the script prints the containers' logs.
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@v8
        with:
          name: archive
      - run: .ci/image triadmq-*.tar.gz
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: image-report
          path: |
            chaos-runs/*/report.*
            chaos-runs/*/faults.log

  development:
    name: client and testkit on ${{ matrix.runner }}
    needs: archive
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-latest, windows-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/download-artifact@v8
        with:
          name: archive
      - name: Test the starter project with the archive's jars
        run: |
          mkdir "my downloads"
          tar -xzf triadmq-*.tar.gz -C "my downloads" --strip-components=1
          cd "my downloads/examples/starter-project"
          mvn -B -ntp -Dmaven.repo.local=../../maven test
      - name: Test the client and the testkit
        run: >-
          ./mvnw -B -ntp -Ddefault-tier '-P!ci' -pl testkit -am package
          -Dexcluded.test.groups=long,release -Dsurefire.failIfNoSpecifiedTests=false
          '-Dtest=io/triadmq/client/**/*Test,io/triadmq/client/**/*IT,io/triadmq/testkit/*IT,JdbcOnH2IT'
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.runner }}
          path: "**/target/surefire-reports"
