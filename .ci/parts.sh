# shellcheck shell=sh
# Sourced after remember.sh. Defines the parts of .ci/run, which .ci/release needs too.

install_tools() {
    step "tools" .ci/install 5.5.1
    step "stale classes" drop_stale_classes
}

# Every file that starts with the #! line of a shell. The scripts in bin/ source bin/jvm.sh, which -x reads with them.
# A template is not a script until `triad init` has filled it in.
check_scripts() {
    find . \( -name .git -o -name target -o -name node_modules -o -name chaos-runs \) -prune -o -type f \
        ! -name '*.java' ! -name '*.mustache' -exec \
        awk 'FNR == 1 && /^#!.*[\/ ](ba)?sh( |$)/ { print FILENAME } { nextfile }' {} + |
        tr '\n' '\0' | xargs -0 shellcheck -x -P SCRIPTDIR .ci/*.sh
}

test_scripts() {
    python3 -B -m unittest discover -s ops/site &&
        python3 -B -m unittest discover -s ops/release -p test_input.py &&
        python3 -B -m unittest discover -s .ci/gate
}

static_checks() {
    part "shellcheck" code check_scripts
    part "actionlint" .github actionlint .github/workflows/*.yml
    part "lint of Go, Python, Rust and the inbox recipes" code .ci/sdks lint
    part "lint of Clojure" chaos-tests/jepsen/src joker --lint --working-dir chaos-tests/jepsen/src
    part "the documentation site" everything ops/site/build
    part "tests of the scripts" code test_scripts
    part "the model of admission and takeovers" "raft-log/src/test/spin .ci/model" .ci/model
}

# This is the README's ./mvnw verify. A selection is one of ".ci/record begin".
default_tier() { # selection
    part "default tier: ./mvnw verify" everything run_classes default "$1"
}

system_tier() { # selection
    part "system tier: ./mvnw verify -Psystem" everything run_classes system "$1" -Psystem
}

# Takes the other classes from the tiers' build, so it follows the tiers.
lint_of_changes() {
    part "format, Error Prone and NullAway, on the changed files" "java .ci/lint" .ci/lint --changed
}

# The tests have the harness on a class path of their own, so this starts it as users do. An inconclusive run fails too.
# A run of 30 s needs 7,500 acknowledgements and 3 faults, and may take up to 90 s to reach them.
# This seed kills and pauses the leader, and corrupts a log file. A follower's fault allows a gap of only 1 s, which a shared machine can exceed.
short_chaos_run() {
    bin/triad chaos run --seed 10 --seconds 30 --rate 600 --workloads log --dir "$(mktemp -d)/run"
}

demo_and_chaos_run() {
    part "./triad demo --headless" product ./triad demo --headless
    part "bin/triad chaos run" product short_chaos_run
}
