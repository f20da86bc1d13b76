# shellcheck shell=sh
# Sourced after steps.sh. Defines the parts of .ci/run, which .ci/release needs too.

# A test that lacks a tool fails instead of skipping itself. With CI=false it may skip itself.
export CI="${CI:-true}"

# Maven compiles only the sources that are newer than their classes (see run_tests). It would keep a deleted class, or the
# old value of a constant.
drop_old_classes() {
    rm -f ops/target/dist/BUILD
    find . -name node_modules -prune -o -path '*/target/*' -prune \
        \( -name classes -o -name test-classes -o -name BUILD -o -name sim-libraries \) -exec rm -rf {} +
}

prepare() {
    step "tools" .ci/install 5.5.1
    step "old classes" drop_old_classes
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
        python3 -B -m unittest discover -s ops/release -p test_input.py
}

# The lint takes the unchanged classes from the default tier's build, so it copies them before the system tier's build writes any.
static_checks() {
    step "format, Error Prone and NullAway" .ci/lint ${lint_option:+"$lint_option"}
    step "shellcheck" check_scripts
    step "actionlint" actionlint .github/workflows/*.yml
    step "lint of Go, Python, Rust and the inbox recipes" .ci/sdks lint
    step "lint of C" gcc -std=c23 -Wall -Wextra -Wpedantic -Werror -fanalyzer -c -o /dev/null bench/slow-disk.c
    step "lint of Clojure" joker --lint --working-dir chaos-tests/jepsen/src
    step "the documentation site" ops/site/build
    step "tests of the scripts" test_scripts
    step "the model of admission and takeovers" .ci/model
}

# The tests have the harness on a class path of their own, so this starts it as users do. An inconclusive run fails too.
# A run of 30 s needs 7,500 acknowledgements and 3 faults, and may take up to 90 s to reach them.
# This seed kills and pauses the leader, and corrupts a log file. A follower's fault allows a gap of only 1 s, which a shared machine can exceed.
short_chaos_run() {
    bin/triad chaos run --seed 10 --seconds 30 --rate 600 --workloads log --dir "$(mktemp -d)/run"
}

selected() { # part
    [ "${parts#* "$1" }" != "$parts" ]
}

run_parts() { # names in one argument, option of .ci/lint or ""
    parts=" $1 " lint_option=$2
    # This is the README's ./mvnw verify.
    if selected default; then
        step "default tier: ./mvnw verify" run_tier "default tier"
    fi
    # The system tier often waits for elections and timeouts, so the checks run beside it.
    if selected checks; then
        in_background static_checks
    fi
    if selected system; then
        step "system tier: ./mvnw verify -Psystem" run_tier "system tier" -Psystem
    fi
    if selected checks; then
        await_background
    fi
    if selected demo; then
        selected system || step "build" ./mvnw -B -ntp -q -DskipTests package
        step "./triad demo --headless" ./triad demo --headless
        step "bin/triad chaos run" short_chaos_run
    fi
}
