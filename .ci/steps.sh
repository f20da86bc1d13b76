# shellcheck shell=sh
# Sourced by .ci/run, .ci/release and .ci/long. Runs and times steps, continues after a failed one, and ends with all failures.

PATH=$PWD/target/ci-tools/bin:$PWD/target/ci-tools/gradle/bin:$PATH
# The process of a function that runs in the background. Its children ignore Ctrl-C, so the script ends them.
background=
script_started=$(date +%s)
scratch=$(mktemp -d) || exit 1
trap '[ -z "$background" ] || end_tree "$background"; rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM
# Test reports that are older than "tests-start" belong to an earlier run.
touch "$scratch/tests-start" "$scratch/slowest" "$scratch/failed" "$scratch/summary"

end_tree() { # process id
    set -- "$1" "$(pgrep -P "$1")"
    kill "$1" 2>/dev/null
    for child in $2; do
        end_tree "$child"
    done
}

# Maven continues after a failed test, and ./mvnw fails at the end. The third option keeps Maven from compiling the
# classes of an earlier step again because a jar is newer. The builds of released versions stay outside the checkout.
run_tests() { # Maven options...
    touch "$scratch/tests-start"
    ./mvnw verify --fail-at-end -Dmaven.test.failure.ignore -Dmaven.compiler.useIncrementalCompilation=false \
        -Dtriad.releases="${XDG_CACHE_HOME:-$HOME/.cache}/triadmq/releases" "$@"
}

# A test that hangs fails with its stack trace, and the run continues.
run_tier() { # title, Maven options...
    tier=$1
    shift
    run_tests -Djunit.jupiter.execution.timeout.default=10m "$@"
    tests_status=$?
    list_slowest_classes "$tier" >>"$scratch/slowest"
    return "$tests_status"
}

list_slowest_classes() { # title
    printf '\n== slowest classes, in seconds: %s\n' "$1"
    find . -name node_modules -prune -o -path '*/target/*-reports/*.txt' ! -name '*-output.txt' -newer "$scratch/tests-start" \
        -exec sed -n 's/^Tests run: .*Time elapsed: \([0-9]*\).* in .*\.\(.*\)$/\2=\1/p' {} + |
        sort -t= -k2 -rn | head -n 40 | paste -sd' ' - | fold -s -w 160
}

# Tests of chaos-tests start stock clients, which Maven may otherwise build after that module.
compile_tests() {
    ./mvnw -B -ntp -q -Dmaven.compiler.useIncrementalCompilation=false test-compile
}

# An abstract class has no report of its own.
classes_matching() { # regular expression
    grep -rlE --include='*.java' --exclude-dir=target --exclude-dir=node_modules "$1" . |
        xargs grep -LE '^(public )?abstract class' | sed 's,.*/,,; s,\.java$,,'
}

# Maven succeeds when a test's JVM has run without a report. This checks the last run_tests.
check_reports() { # class names in one argument
    reports=$(find . -name node_modules -prune -o -path '*/target/*-reports/TEST-*.xml' -newer "$scratch/tests-start" -print)
    missing=$(for class in $1; do echo "$reports" | grep -q "\.${class%%#*}[.$]" || echo "$class"; done)
    [ -z "$missing" ] || { echo "no report of $(echo "$missing" | paste -sd, -)"; return 1; }
}

# Prints each failed test with the start of its message, its first frames in this project, and its causes.
list_failed_tests() {
    find . -name node_modules -prune -o -path '*/target/*-reports/*.txt' ! -name '*-output.txt' -newer "$step_start" -exec awk '
        function show() { print "    " substr($0, 1, 300) }
        FNR == 1 { inside = 0 }
        /^Tests run:/ { next }
        /<<< (FAILURE|ERROR)!$/ { sub(/ <<< .*/, ""); print "FAILED " $0; inside = 1; lines = frames = causes = 0; next }
        !inside || !NF { next }
        /^Caused by: / { if (++causes <= 2) show(); next }
        /^\tat / { lines = 3; if (/io\.triadmq/ && ++frames <= 3) { sub(/^\t/, ""); show() } next }
        ++lines <= 3 { show() }
        ' {} +
}

# Adds a line to the summary. The summary is a file, so that steps in the background can add theirs.
note() { # verdict, title
    printf '%-20s %s\n' "$1" "$2" >>"$scratch/summary"
}

step() { # title, command...
    title=$1
    shift
    printf '\n== %s (%s)\n' "$title" "$(date '+%H:%M:%S')"
    started=$(date +%s)
    verdict=ok
    step_start=$(mktemp "$scratch/step-XXXXXX")
    "$@" || verdict=FAILED
    seconds=$(($(date +%s) - started))
    outcome=$(printf '%-6s %3d min %02d s' "$verdict" $((seconds / 60)) $((seconds % 60)))
    printf '== %s  %s\n' "$outcome" "$title"
    note "$outcome" "$title"
    [ "$verdict" = ok ] || { list_failed_tests >>"$scratch/failed"; return 1; }
}

# Runs a function at a low priority, for work that no time limit judges. await_background prints its output.
in_background() { # function
    (
        sh -c 'renice -n 19 -p $PPID' >/dev/null
        "$1"
    ) >"$scratch/background" 2>&1 &
    background=$!
}

await_background() {
    wait "$background" || note FAILED "a part in the background"
    background=
    cat "$scratch/background"
}

# A CI service often shows only the end of the output, so a failed run ends with the reasons.
finish() {
    cat "$scratch/slowest"
    printf '\n== summary, after %d min\n' $((($(date +%s) - script_started + 30) / 60))
    cat "$scratch/summary" "$scratch/failed"
    ! grep -q '^FAILED' "$scratch/summary"
}
