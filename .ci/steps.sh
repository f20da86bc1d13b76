# shellcheck shell=sh
# Sourced by .ci/run, .ci/release and .ci/long. Runs and times steps, continues after a failed one, and ends with all failures.

PATH=$PWD/target/ci-tools/bin:$PWD/target/ci-tools/gradle/bin:$PATH
summary=
result=0
scratch=$(mktemp -d) || exit 1
trap 'rm -rf "$scratch"' EXIT
trap 'exit 130' INT TERM
# Test reports that are older than "tests-start" or "step-start" belong to an earlier run or step.
touch "$scratch/tests-start" "$scratch/slowest" "$scratch/failed"

# Maven continues after a failed test, and ./mvnw fails at the end. The last option keeps Maven from compiling the
# classes of an earlier step again because a jar is newer.
run_tests() { # Maven options...
    touch "$scratch/tests-start"
    ./mvnw verify --fail-at-end -Dmaven.test.failure.ignore -Dmaven.compiler.useIncrementalCompilation=false "$@"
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

# A later step overwrites the report of a class that has cases in both steps.
read_step_reports() { # awk program
    find . -name node_modules -prune -o -path '*/target/*-reports/*.txt' ! -name '*-output.txt' \
        -newer "$scratch/step-start" -exec awk "$1" {} +
}

# shellcheck disable=SC2016 # an awk program
list_slowest_classes() {
    read_step_reports '/^Tests run:.*Time elapsed: / {
            class = $NF
            sub(/.*\./, "", class)
            sub(/.*Time elapsed: /, "")
            gsub(/,/, "")
            printf "%.0f %s\n", $1, class
        }' | sort -rn | head -n 40 | awk '{ print $2 "=" $1 }' | paste -sd' ' - | fold -s -w 160 | grep .
}

# Prints each failed test with the start of its message, its first frames in this project, and its causes.
# shellcheck disable=SC2016 # an awk program
list_failed_tests() {
    read_step_reports '
        function show() { print "    " substr($0, 1, 300) }
        FNR == 1 { inside = 0 }
        /^Tests run:/ { next }
        /<<< (FAILURE|ERROR)!$/ { sub(/ <<< .*/, ""); print "FAILED " $0; inside = 1; lines = frames = causes = 0; next }
        !inside || !NF { next }
        /^Caused by: / { if (++causes <= 2) show(); next }
        /^\tat / { lines = 3; if (/io\.triadmq/ && ++frames <= 3) { sub(/^\t/, ""); show() } next }
        ++lines <= 3 { show() }
        '
}

step() { # title, command...
    title=$1
    shift
    printf '\n== %s (%s)\n' "$title" "$(date '+%H:%M:%S')"
    started=$(date +%s)
    verdict=ok
    touch "$scratch/step-start"
    "$@" || verdict=FAILED result=1
    seconds=$(($(date +%s) - started))
    line=$(printf '%-6s %3d min %02d s  %s' "$verdict" $((seconds / 60)) $((seconds % 60)) "$title")
    printf '== %s\n' "$line"
    summary="$summary$line
"
    if slowest=$(list_slowest_classes); then
        printf '\n== slowest classes, in seconds: %s\n%s\n' "$title" "$slowest" >>"$scratch/slowest"
    fi
    [ "$verdict" = ok ] || list_failed_tests >>"$scratch/failed"
}

# A CI service often shows only the end of the output, so a failed run ends with the reasons.
finish() {
    cat "$scratch/slowest"
    printf '\n== summary\n%s' "$summary"
    cat "$scratch/failed"
    return "$result"
}
