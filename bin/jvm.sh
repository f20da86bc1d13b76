# Sourced by the scripts beside it; POSIX sh. Finds the installation and Java, and sizes the JVM.
# The sourcing script has set SCRIPT (its own path, symlinks resolved) and WHAT (its name in messages).
#
# The default heap is a quarter of the memory, between 128 MiB and 4 GiB, shared by TRIAD_BROKERS_ON_HOST brokers; "triad init" sets that
# variable from 3 brokers on. A heap below 1 GiB gets the serial collector, and any other G1 with a pause target of 50 ms.
#
# JAVA_OPT, JAVA_OPTS and JAVA_OPT_EXT add JVM options. A collector, -Xmx or a larger -Xms in them replaces the default, and so does
# -XX:MaxRAMPercentage unless MAX_POSSIBLE_HEAP is set. Of these variables and the heap, local clusters use only JAVA_OPT_EXT.
# JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS work alike, but the other variables override their heap. Only the servers, "triad dev" and "triad
# console" get JMX options, agents, -Xlog and flight recordings. The scripts do not look into a file of options. To measure other JVM
# flags, run "bench/against HEAD --jvm=FLAGS" in a checkout.
#
# TRIAD_HOME names another release. By default a script finds its own, also through symbolic links, and then tries ROCKETMQ_HOME. The
# release may be read-only if the logs and the store are elsewhere. If the temporary directory is mounted noexec, native libraries go into
# native/ below the store, ~/.cache/triadmq or the log directory; ROCKSDB_SHAREDLIB_DIR names another place.
#
# TRIAD_MACHINE_NAME sets a broker's machineName. With TRIAD_EXPECTED_GROUPS, a starting NameServer serves no routes until that many
# broker groups have registered, for at most 45 s. classes.sh describes TRIAD_CACHE_DIR and TRIAD_CLASS_ARCHIVE.

OLDEST_JAVA=25
NATIVE_DIR=
# The options for the class path, one per line; choose_classes in classes.sh sets them.
CLASS_OPTIONS=
# The user's options that this script puts on Java's command line. A script that takes others sets it again.
GIVEN_OPTIONS="${JAVA_OPT:-} ${JAVA_OPTS:-} ${JAVA_OPT_EXT:-}"

die() { # message [exit code]
    printf '%s: %s\n' "$WHAT" "$1" >&2
    exit "${2:-1}"
}

# The starts of JVM options that open a port, write a file or occupy the whole heap. A tool often has a server's environment,
# as in a unit's ExecStop or in a container. With these options it would fail on the server's port, or replace its files.
JMX_OPTIONS='-Dcom[.]sun[.]management[.]|-XX:[+]ManagementServer'
SERVER_OPTIONS="$JMX_OPTIONS|-javaagent:|-agentlib:|-agentpath:|-Xrun|-Xlog|-verbose:gc|-XX:[+]PrintGC|-XX:StartFlightRecording"
SERVER_OPTIONS="$SERVER_OPTIONS|-XX:ArchiveClassesAtExit|-XX:HeapDumpPath|-XX:[+]AlwaysPreTouch"

# Prints the options that do not start with the pattern. As in Java's own variables, quotes keep blanks inside an option.
options_without() { # pattern, options
    [ -n "$2" ] || return 0
    OPTIONS=$2 LC_ALL=C awk -v unwanted="^[\"']?($1)" -v word="([^ \\t\\r\\n\"']|\"[^\"]*\"|'[^']*')+" 'BEGIN {
        rest = ENVIRON["OPTIONS"]
        while (match(rest, word)) {
            option = substr(rest, RSTART, RLENGTH)
            rest = substr(rest, RSTART + RLENGTH)
            if (option !~ unwanted) kept = kept (kept == "" ? "" : " ") option
        }
        print kept
    }'
}

# Java announces even an empty variable, so one without options is unset.
drop_server_options() {
    JAVA_TOOL_OPTIONS=$(options_without "$SERVER_OPTIONS" "${JAVA_TOOL_OPTIONS:-}")
    [ -n "$JAVA_TOOL_OPTIONS" ] || unset JAVA_TOOL_OPTIONS
    JDK_JAVA_OPTIONS=$(options_without "$SERVER_OPTIONS" "${JDK_JAVA_OPTIONS:-}")
    [ -n "$JDK_JAVA_OPTIONS" ] || unset JDK_JAVA_OPTIONS
    _JAVA_OPTIONS=$(options_without "$SERVER_OPTIONS" "${_JAVA_OPTIONS:-}")
    [ -n "$_JAVA_OPTIONS" ] || unset _JAVA_OPTIONS
    GIVEN_OPTIONS=$(options_without "$SERVER_OPTIONS" "$GIVEN_OPTIONS")
}

starts_server() { # the script's arguments
    case ${WHAT:-}:${1:-} in
        triad:dev | triad:console) return 0 ;;
        mqbroker:* | mqnamesrv:*) ;;
        *) return 1 ;;
    esac
    for argument in "$@"; do
        case $argument in
            -p | -m | -h | --print* | --help) return 1 ;;
        esac
    done
}

starts_server "$@" || drop_server_options

# A home is a directory with our jars: an unpacked release (lib/) or a built checkout (ops/target/dist/lib/).
lib_of() {
    for candidate in "$1/lib" "$1/ops/target/dist/lib"; do
        for jar in "$candidate"/triadmq-ops-*.jar; do
            [ -f "$jar" ] && { printf '%s\n' "$candidate"; return 0; }
        done
    done
    return 1
}

find_home() {
    here=$(cd "$(dirname "$SCRIPT")/.." && pwd -P) || die "cannot enter the directory above $SCRIPT"
    if [ -n "${TRIAD_HOME:-}" ]; then
        LIB=$(lib_of "$TRIAD_HOME") || die "TRIAD_HOME=$TRIAD_HOME holds no TriadMQ; unset it or point it to the directory with bin/ and lib/"
        TRIAD_HOME=$(cd "$TRIAD_HOME" && pwd -P)
    elif LIB=$(lib_of "$here"); then
        TRIAD_HOME=$here
    elif [ -n "${ROCKETMQ_HOME:-}" ] && LIB=$(lib_of "$ROCKETMQ_HOME"); then
        TRIAD_HOME=$(cd "$ROCKETMQ_HOME" && pwd -P)
    elif [ -x "$here/mvnw" ]; then
        die "not built yet; run: $here/triad --version"
    else
        die "no lib/triadmq-ops-*.jar below $here; unpack the release again"
    fi
    LIB=$(cd "$LIB" && pwd -P)
    export TRIAD_HOME
}

# Prints the version in the release file of a java command's JDK, or nothing. Asking the JVM would cost 50 ms at every start.
released_version() { # java
    release=$(dirname "$(resolve "$1")")/../release
    [ ! -r "$release" ] || sed -n 's/^JAVA_VERSION="\(.*\)".*/\1/p' "$release"
}

is_supported_java() { # version, such as 25.0.3 or 1.8.0_402
    feature=${1%%[!0-9]*}
    [ "${feature:-0}" -ge "$OLDEST_JAVA" ]
}

find_java() {
    if [ -n "${JAVA_HOME:-}" ]; then
        JAVA=$JAVA_HOME/bin/java
        [ -x "$JAVA" ] || die "JAVA_HOME=$JAVA_HOME has no bin/java; point it to Java $OLDEST_JAVA or newer, or unset it"
    else
        JAVA=$(command -v java) || die "no java found; install Java $OLDEST_JAVA or newer, or set JAVA_HOME"
    fi
    version=$(released_version "$JAVA")
    [ -n "$version" ] || version=$(drop_server_options && "$JAVA" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)
    is_supported_java "$version" ||
        die "Java $OLDEST_JAVA or newer is needed, $JAVA is ${version:-of unknown version}; set JAVA_HOME"
    # Without a locale, as under cron or systemd, Java takes arguments and file names for ASCII.
    if [ "$(locale charmap 2>/dev/null)" = ANSI_X3.4-1968 ]; then
        export LC_ALL=C.UTF-8
    fi
}

# Prints the value of the last of the user's JVM options that starts with one of the prefixes, which is the one that wins.
# Java reads three of the variables by itself: two before its command line, and one after it.
user_option() ( # prefixes...
    set -f
    found=
    for option in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $GIVEN_OPTIONS ${_JAVA_OPTIONS:-}; do
        for prefix in "$@"; do
            case $option in
                "$prefix"*) found=${option#"$prefix"} ;;
            esac
        done
    done
    printf '%s\n' "$found"
)

user_chose_collector() {
    [ -n "$(user_option -XX:+UseSerialG -XX:+UseParallelG -XX:+UseG1G -XX:+UseZG -XX:+UseShenandoahG -XX:+UseEpsilonG)" ]
}

# Prints a tool's default options, except those that may contradict the user's: Java refuses two collectors, and an initial
# heap above the maximum.
tool_defaults() { # options...
    for option in "$@"; do
        case $option in
            -XX:+Use*GC) user_chose_collector && continue ;;
            -Xms*) [ -z "$(user_option -Xmx -XX:MaxHeapSize=)" ] || continue ;;
            -Xmx*) [ -z "$(user_option -Xms -XX:InitialHeapSize=)" ] || continue ;;
        esac
        printf '%s\n' "$option"
    done
}

resolve() { # path -> path with the symlinks of its last part followed
    path=$1
    while [ -L "$path" ]; do
        target=$(readlink "$path")
        case $target in
            /*) path=$target ;;
            *) path=$(dirname "$path")/$target ;;
        esac
    done
    printf '%s\n' "$path"
}

# Memory that this process may use, MiB: the smaller of the machine's and every cgroup limit above us (v2 or v1).
memory_mib() {
    mib=
    if [ -r /proc/meminfo ]; then
        mib=$(awk '$1 == "MemTotal:" { printf "%d", $2 / 1024 }' /proc/meminfo)
    elif command -v sysctl >/dev/null 2>&1; then
        bytes=$(sysctl -n hw.memsize 2>/dev/null) && mib=$((bytes / 1048576))
    fi
    [ -n "$mib" ] || mib=1024
    cgroup_limit_files | {
        while IFS= read -r limit_file; do
            [ -r "$limit_file" ] || continue
            limit=$(cat "$limit_file" 2>/dev/null)
            case $limit in
                '' | *[!0-9]*) continue ;; # "max"
            esac
            # Version 1 writes "no limit" as a number near 2^63.
            [ "${#limit}" -lt 16 ] && [ $((limit / 1048576)) -lt "$mib" ] && mib=$((limit / 1048576))
        done
        printf '%s\n' "$mib"
    }
}

# One path per line. Above memory.high the kernel throttles a process, so it counts as a limit too.
cgroup_limit_files() {
    # In a container the own group is usually mounted as the root of the hierarchy.
    printf '%s\n' /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory.high /sys/fs/cgroup/memory/memory.limit_in_bytes
    [ -r /proc/self/cgroup ] || return 0
    while IFS=: read -r _ controllers group; do
        while [ "${group#/}" != "$group" ] && [ "$group" != / ]; do
            case $controllers in
                '') printf '%s\n' "/sys/fs/cgroup$group/memory.max" "/sys/fs/cgroup$group/memory.high" ;;
                *memory*) printf '%s\n' "/sys/fs/cgroup/memory$group/memory.limit_in_bytes" ;;
            esac
            group=${group%/*}
        done
    done </proc/self/cgroup
}

mib_of() { # 134217728, 128m, 1g -> MiB
    case $1 in
        *[tT]) number=${1%?} factor=1048576 divisor=1 ;;
        *[gG]) number=${1%?} factor=1024 divisor=1 ;;
        *[mM]) number=${1%?} factor=1 divisor=1 ;;
        *[kK]) number=${1%?} factor=1 divisor=1024 ;;
        *) number=$1 factor=1 divisor=1048576 ;;
    esac
    case $number in
        '' | *[!0-9]*) die "'$1' is no size; write for example 512m or 2g" ;;
    esac
    printf '%s\n' $((number * factor / divisor))
}

clamp() { # value low high
    value=$1
    [ "$value" -lt "$2" ] && value=$2
    [ "$value" -gt "$3" ] && value=$3
    printf '%s\n' "$value"
}

# Heap in MiB for a server: a share of the memory, because what a broker leaves free is its page cache, and RocksDB
# and network buffers live outside the heap. MAX_POSSIBLE_HEAP (bytes, or with k, m, g) and the user's JVM options replace
# the computed size. The class Heap has the same rules; keep the two alike.
heap_mib() ( # divisor low high
    if [ -n "${MAX_POSSIBLE_HEAP:-}" ]; then
        mib=$(mib_of "$MAX_POSSIBLE_HEAP") || exit 1
        [ "$mib" -ge 32 ] || die "MAX_POSSIBLE_HEAP=$MAX_POSSIBLE_HEAP is less than 32m; write for example 512m or 2g"
        # Overrides the variables that Java reads before its command line.
        JDK_JAVA_OPTIONS="${JDK_JAVA_OPTIONS:-} -Xmx${mib}m"
    fi
    max=$(user_option -Xmx -XX:MaxHeapSize=)
    percent=$(user_option -XX:MaxRAMPercentage=)
    if [ -n "$max" ]; then
        mib_of "$max"
    elif [ -n "$percent" ]; then
        memory=$(user_option -XX:MaxRAM=)
        memory=$(mib_of "${memory:-$(memory_mib)m}") || exit 1
        mib=$(LC_ALL=C awk -v memory="$memory" -v percent="$percent" 'BEGIN { printf "%d", memory * percent / 100 }')
        [ "$mib" -ge 32 ] || die "-XX:MaxRAMPercentage=$percent leaves a heap of less than 32m; raise it"
        printf '%s\n' "$mib"
    else
        initial=$(user_option -Xms -XX:InitialHeapSize=)
        initial=$(mib_of "${initial:-0}") || exit 1
        mib=$(clamp $(($(memory_mib) / $1)) "$2" "$3")
        printf '%s\n' $((initial > mib ? initial : mib))
    fi
)

# Prints one option per line. User options come last, so they win; a collector that they choose replaces ours.
jvm_options() { # heap MiB
    heap=$1
    printf '%s\n' "-Xms$((heap / 2))m" "-Xmx${heap}m" "-XX:MaxDirectMemorySize=$(clamp "$heap" 64 2048)m"
    if ! user_chose_collector; then
        # Below about 1 GiB the serial collector needs the least memory and CPU; above it pauses would be felt.
        if [ "$heap" -lt 1024 ]; then
            printf '%s\n' -XX:+UseSerialGC
        else
            printf '%s\n' -XX:+UseG1GC -XX:MaxGCPauseMillis=50
        fi
    fi
    # A server without memory must die and let the others take over, not limp. Shared perf data is written through
    # mmap, which stalls the JVM at a safepoint when the disk is busy.
    printf '%s\n' -XX:+ExitOnOutOfMemoryError -XX:+PerfDisableSharedMem -XX:ReservedCodeCacheSize=96m
    # Less inlining halves the work of the JIT compiler, so a server that has just started is at full speed sooner.
    printf '%s\n' -XX:FreqInlineSize=100 -XX:MaxInlineLevel=9 -XX:InlineSmallCode=1000
    # Each thread that reads or writes a file keeps a direct buffer as large as its largest transfer, for ever; larger
    # ones are freed after use.
    printf '%s\n' -Djdk.nio.maxCachedBufferSize=262144
    # Netty's leak detector records stack traces, which costs about 2 % of a busy broker's CPU.
    printf '%s\n' -Dio.netty.leakDetection.level=disabled
    java_options
}

# Options for servers and tools alike.
java_options() {
    # Netty and RocksDB load native libraries, and the store needs Unsafe. Without these options, the JVM warns.
    printf '%s\n' --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
    printf '%s\n' -XX:+UseCompactObjectHeaders --add-opens=java.base/java.nio=ALL-UNNAMED
    native_options
}

can_run_programs_in() { # directory
    probe=$(mktemp "$1/.probe-XXXXXX" 2>/dev/null) || return 1
    { printf '#!/bin/sh\n' >"$probe" && chmod 700 "$probe" && "$probe"; } 2>/dev/null
    runs=$?
    rm -f "$probe"
    return "$runs"
}

# Sets NATIVE_DIR to native/ below the first of the directories in which programs can be written and run.
find_native_directory() { # directories...
    for directory in "$@"; do
        if mkdir -p "$directory/native" 2>/dev/null && can_run_programs_in "$directory/native"; then
            NATIVE_DIR=$directory/native
            return 0
        fi
    done
    return 1
}

# RocksDB unpacks its native library, 15 MB, at every start; in the system's temporary directory a killed process would
# leave it there. Without a usable directory, the library goes where RocksDB puts it.
place_native_libraries() { # directories...
    NATIVE_DIR=${ROCKSDB_SHAREDLIB_DIR:-}
    if [ -z "$NATIVE_DIR" ] && find_native_directory "$@"; then
        export ROCKSDB_SHAREDLIB_DIR="$NATIVE_DIR"
    fi
}

# Netty, zstd and RocksDB unpack their libraries into the temporary directory, which may be mounted noexec. The nodes of
# a local cluster get these options too, and use /tmp even if this process does not.
native_options() {
    temporary=$(user_option -Djava.io.tmpdir=)
    if can_run_programs_in /tmp && { [ -z "$temporary" ] || can_run_programs_in "$temporary"; }; then
        return 0
    fi
    [ -n "$NATIVE_DIR" ] ||
        find_native_directory ${ROCKSDB_SHAREDLIB_DIR:+"$ROCKSDB_SHAREDLIB_DIR"} ${HOME:+"$HOME/.cache/triadmq"} \
            "${TRIAD_LOG_DIR:-$TRIAD_HOME/logs}" ${temporary:+"$temporary"} || return 0
    for property in triad.native.dir io.netty.native.workdir ZstdTempFolder; do
        printf '%s\n' "-D$property=$NATIVE_DIR"
    done
}

# Turns this process into the server. Never returns.
run_server() { # heap MiB, log directory, log name, main class, arguments...
    heap=$1 log_dir=$2 log_name=$3 main=$4
    shift 4
    mkdir -p "$log_dir" 2>/dev/null && [ -w "$log_dir" ] ||
        die "cannot write logs to $log_dir; set TRIAD_LOG_DIR to a directory that you may write"
    logback=io/triadmq/ops/logback-server.xml
    [ -f "$TRIAD_HOME/conf/logback-$log_name.xml" ] && logback=$TRIAD_HOME/conf/logback-$log_name.xml
    # glibc keeps an arena per thread and RocksDB allocates on many: without a bound resident memory creeps up.
    MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
    # JRaft takes SIGUSR2, by which the JVM stops threads to look at them: Flight Recorder would see none.
    _JAVA_SR_SIGNUM=${_JAVA_SR_SIGNUM:-30}
    export MALLOC_ARENA_MAX _JAVA_SR_SIGNUM
    # A JVM that only prints the settings must not rotate the running server's log.
    gc_log="-Xlog:gc:file=$log_dir/gc-$log_name.log:time,uptime:filecount=3,filesize=8m"
    starts_server "$@" || gc_log=
    # Options are split at line ends only, so that paths with blanks survive; the user's are split at blanks.
    set -f
    # shellcheck disable=SC2086
    set -- "-Dtriad.home=$TRIAD_HOME" "-Dtriad.launcher=$WHAT" "-Dtriad.log.dir=$log_dir" \
        "-Dtriad.logs=$log_dir" "-Dtriad.log.name=$log_name" "-Dlogback.configurationFile=$logback" \
        ${gc_log:+"$gc_log"} $GIVEN_OPTIONS "$main" "$@"
    exec_java "$(jvm_options "$heap"; printf '%s\n' "$CLASS_OPTIONS")" "$@"
}

exec_java() { # options one per line, then the rest of the command line
    options=$1
    shift
    old_ifs=$IFS
    IFS='
'
    set -f
    # shellcheck disable=SC2086 # split on purpose, at line ends
    set -- $options "$@"
    set +f
    IFS=$old_ifs
    exec "$JAVA" "$@"
}
