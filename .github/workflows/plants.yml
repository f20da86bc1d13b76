# Checks that the judges still find the planted bugs, after a change of a judge or of a bug.
name: Planted bugs

on:
  push:
    branches: [main]
    paths:
      - .ci/judges/**
      - .ci/planted-bugs/**
      - tests/simulation/**
      - broker/src/test/java/io/triadmq/broker/durability/**
      - raft-log/src/test/java/io/triadmq/raftlog/jraft/consensus/**
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: planted-bugs
  cancel-in-progress: true

jobs:
  plants:
    name: ${{ matrix.judge }}
    strategy:
      fail-fast: false
      matrix:
        judge: [simulation, durability, scripts, consensus, forks]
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
      - run: .ci/plants --of ${{ matrix.judge }}
