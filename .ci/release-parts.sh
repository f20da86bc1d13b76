# shellcheck shell=sh
# Sourced by .ci/release after parts.sh. Defines the commands that only the gate runs.

CHAOS_SOURCES=chaos-tests/src/main/java/io/triadmq/chaos
# shellcheck disable=SC2034 # for .ci/release
CHAOS_JUDGE="$CHAOS_SOURCES/checker $CHAOS_SOURCES/plant $CHAOS_SOURCES/run/result $CHAOS_SOURCES/workload
    io.triadmq.chaos.run.PlantedBugsIT"

# The harness and the simulation build what they lack, and two builds of one checkout must not overlap. So both builds come first.
# Tests of chaos-tests start stock clients, which Maven may otherwise build after that module.
build_for_gate() (
    export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.compiler.useIncrementalCompilation=false"
    compile_tests && ./triad chaos run --profile deploy --help >/dev/null && .ci/sim-classpath >/dev/null
)

prepare_gate() {
    install_tools
    step "Gradle" .ci/install --release
    step "Keycloak" .ci/install --keycloak
    step "build" build_for_gate
}

# These tests wait longer than those of the system tier, so system-tests runs one more class at a time.
release_tests() { # selection
    run_classes release "$1 --tagged release" -Psystem -Dgroups=release -Dexcluded.test.groups=long -Dsystem.test.jvms=3 &&
        check_pending_reports "$(classes_matching 'Tag\("release"\)')"
}

release_tier() { # selection
    part "tests tagged release" everything release_tests "$1"
}

# Runs the starter's tests, the examples and the manual's programs. A class with "Outbox" in its name has run in that mode already.
# What works in the default mode must work in outbox mode. The part "package" checks that for the starter project.
tests_in_outbox_mode() (
    export TRIADMQ_TRANSACTION_OUTBOX=true
    set -f
    run_classes outbox '--matching io\.triadmq\.(spring|examples)\.(?!.*Outbox).*IT' -Psystem \
        -pl client/spring-boot-starter,examples -am -Dgroups=system,release -Dexcluded.test.groups=long,no-database &&
        check_pending_reports "$(printf '%s\n' StarterIT PostgresStarterIT DifferentialIT SpeedOptionsIT ExamplesIT OrderTimeoutIT)"
)

# An inconclusive run fails too. The nodes live too short for the second JIT compiler, which the chaos run of .ci/run covers.
triad_chaos() { # arguments...
    JAVA_OPT_EXT="-XX:TieredStopAtLevel=1 ${JAVA_OPT_EXT:-}" ./triad chaos "$@"
}

# Each line of .ci/gate-chaos is one run.
chaos_runs() { # options of grep, which selects the lines
    grep '^[a-z]' .ci/gate-chaos | grep "$@" >"${scratch:?}/chaos-runs"
    while read -r arguments <&3; do
        case $arguments in
            replay*) inputs="product ${arguments#replay }" ;;
            *) inputs=product ;;
        esac
        # shellcheck disable=SC2086 # several arguments
        part "chaos $(echo "$arguments" | sed 's/^run --profile \([^ ]*\).*/\1/')" "$inputs" triad_chaos $arguments 3<&-
    done 3<"$scratch/chaos-runs"
}

# Its ten servers need both cores. Run nothing beside it.
chaos_at_two_sites() {
    chaos_runs -e two-sites
}

chaos_at_one_site() {
    chaos_runs -v -e two-sites
}

simulate() { # arguments of .ci/sim
    part ".ci/sim $*" "product io.triadmq.sim.Simulate io.triadmq.sim.Coverage tests/support .ci/sim .ci/regression-seeds" \
        env SIM_JVMS=2 .ci/sim "$@"
}

# A planted bug tests its judge. So it runs again when the judge or the bug has changed, and not when the product has.
plant() { # file
    judge=$(sed -n 's/^judge //p' "$1")
    if [ "$judge" = simulation ]; then
        inputs=io.triadmq.sim.Simulate
    else
        inputs=".ci/judges/$judge.judge $(sed -n 's/^test \([^#]*\).*/\1/p' ".ci/judges/$judge.judge")"
    fi
    inputs="$inputs .ci/plants io.triadmq.sim.plants.Plants"
    part "planted bug $(basename "$1" .bug)" "$inputs" find_planted_bug "$1" "$(git hash-object "$1")"
}

find_planted_bug() { # file, its hash for the part's key
    .ci/plants "$1"
}

# Joins the titles of missing parts to one line.
summarize_missing() {
    awk '/^planted bug / { bugs++; next }
        { printf "%s%s", separator, $0; separator = "; " }
        END { if (bugs) printf "%s%d planted bugs", separator, bugs }'
}
