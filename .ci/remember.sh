# shellcheck shell=sh
# Sourced after steps.sh. Runs steps whose passes are recorded. See docs/design/testing.md#what-the-gate-remembers.
#
# The caller sets $mode:
#   always    runs every part and every test class
#   missing   runs only what has not passed on these files
#   list      runs nothing, and writes the titles of the missing parts to $scratch/missing

# A test that lacks a tool fails instead of skipping itself. With CI=false it may skip itself, and no pass is recorded.
export CI="${CI:-true}"
: "${mode:?}" "${scratch:?}"
passed=$(.ci/record directory)/passed || exit 2
checkout_key=$(.ci/record key everything) || exit 2
platform="$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -version 2>&1 | grep ' version ') $(uname -sm) CI=$CI"

hash_of() { # words...
    printf '%s\n' "$@" | git hash-object --stdin
}

# Many parts have the same inputs, and hashing takes up to 2 s.
key_of_inputs() { # inputs in one argument
    key_file=$scratch/key-$(hash_of "$1")
    if [ ! -s "$key_file" ]; then
        echo "$1" | xargs .ci/record key >"$key_file" || return 1
    fi
    cat "$key_file"
}

# The inputs are the arguments of ".ci/record key". The command's words belong to the key too, so pass seeds and sizes as words.
part() { # title, inputs in one argument, command...
    part_title=$1
    inputs_key=$(key_of_inputs "$2") || exit 2
    shift 2
    marker=$passed/$(hash_of "$platform" "$inputs_key" "$@")
    if [ "$mode" != always ] && [ -f "$marker" ]; then
        [ "$mode" = list ] || note "passed before" "$part_title"
    elif [ "$mode" = list ]; then
        echo "$part_title" >>"$scratch/missing"
    else
        rm -f "$marker"
        # A file that changed while the part ran may have been tested in either state.
        if step "$part_title" "$@" && [ "$CI" = true ] && [ "$(.ci/record key everything)" = "$checkout_key" ]; then
            : >"$marker"
        fi
    fi
}

# Runs ./mvnw verify, and records each class by itself. The selection is empty, or has options of ".ci/record begin".
run_classes() { # tier, selection in one argument, Maven options...
    tier=$1 selection=$2
    shift 2
    [ "$mode" = always ] || selection="$selection --skip-passed"
    # shellcheck disable=SC2086 # a list of options
    .ci/record begin "$tier" --settings "$platform $tier $*" $selection >"$scratch/classes" || return 1
    if [ ! -s "$scratch/classes" ]; then
        echo "no test class is left to run"
        return
    fi
    # A test that hangs fails with its stack trace, and the run continues.
    run_tests "$@" -Djunit.jupiter.execution.timeout.default=10m \
        -Dsurefire.excludesFile="$PWD/target/test-run/excludes" -Dtriad.results="$PWD/target/test-run/results"
    tests_status=$?
    .ci/record collect || return 1
    list_slowest_classes "$tier" >>"$scratch/slowest"
    return "$tests_status"
}

list_slowest_classes() { # tier
    printf '\n== slowest classes, in seconds: .ci/record times %s\n' "$1"
    .ci/record times "$1" | awk 'NR <= 40 { sub(/.*\./, "", $2); printf "%s=%.0f\n", $2, $1 }' | paste -sd' ' - | fold -s -w 160
}

# Checks the reports of those among these classes that the last run_classes had to run.
check_pending_reports() { # class names in one argument
    check_reports "$(sed 's/.*\.//' "$scratch/classes" | grep -xF "$1")"
}

# Maven compiles only the sources that are newer than their classes (see run_tests). It would keep a deleted class, or the
# old value of a constant, and the record would then name code that never ran.
drop_stale_classes() {
    java_key=$(key_of_inputs java) || return 1
    [ "$(cat target/classes.key 2>/dev/null)" != "$java_key" ] || return 0
    find . -name node_modules -prune -o -path '*/target/*' -prune \
        \( -name classes -o -name test-classes -o -name BUILD -o -name sim-libraries \) -exec rm -rf {} + || return 1
    rm -f ops/target/dist/BUILD
    mkdir -p target && echo "$java_key" >target/classes.key
}

# Runs a function at a low priority, for work that no time limit judges. await_background prints its output.
in_background() { # function
    if [ "$mode" = list ]; then
        "$1"
        return
    fi
    (
        sh -c 'renice -n 19 -p $PPID' >/dev/null
        "$1"
    ) >"$scratch/background" 2>&1 &
    background=$!
}

await_background() {
    [ "$mode" != list ] || return 0
    wait "$background" || note FAILED "a part in the background"
    background=
    cat "$scratch/background"
}
