# Sourced after jvm.sh; POSIX sh. Finds and creates the installation's class archive: a file of parsed and verified classes,
# which shortens the start of a JVM. Every start also works without it. The class ClassArchive does the same for local clusters.
#
# TRIAD_CLASS_ARCHIVE=auto, the default, creates and uses the archive, "existing" only uses it, and "off" does neither; local clusters
# then keep their own in ~/.cache/triadmq. TRIAD_CACHE_DIR names the directory. The default is a unit's CacheDirectory, then
# ~/.cache/triadmq, then the log directory. If the directory of a unit is missing, root creates it with "install -d -o USER
# /var/cache/triadmq-USER". The cache keeps 4 archives of about 60 MB each, and may be deleted at any time. triad-class-archive creates
# the archive with a temporary broker on loopback ports, and needs the same release directory as the later starts.
#
# A process silently starts without an archive if another user than its own or root can change the file or a directory above it, if the
# archive is corrupt or still being created, or if it could not be created, as with less than 1 GiB free. It also does so if the JVM
# options choose ZGC, control class sharing or come from a file, and if "java" is a wrapper and JAVA_HOME is not set.

# Java's own wildcard follows the directory's order, which differs between copies of an image. An archive needs a fixed order.
sorted_jars() (
    LC_ALL=C
    IFS=:
    set -- "$LIB"/*.jar
    printf '%s\n' "$*"
)

# Prints a name that changes with the JDK and the jars. All builds give their jars the same time, so the content of TriadMQ's
# jars counts too. Fails if Java is a wrapper that hides its JDK.
class_archive_name() (
    LC_ALL=C
    jdk=$(cd -P "$(dirname "$(resolve "$JAVA")")/.." && pwd -P) && [ -f "$jdk/lib/modules" ] || exit 1
    set -- "$jdk/lib/modules" "$LIB"/*.jar
    files=$(stat -L -c '%n %s %Y' "$@" || stat -L -f '%N %z %m' "$@") || exit 1
    sum=$({ printf '%s\n' "$files" && cksum "$LIB"/triadmq-*.jar; } | cksum) || exit 1
    printf '%s\n' "${sum%% *}.jsa"
)

# Whether only this user and root can change or replace the file. An archive is code that the JVM does not verify again.
# In a sticky directory, such as /tmp, users cannot replace each other's entries.
is_protected() ( # absolute path without symbolic links
    cd / || exit 1 # GNU find fails in a directory that the user cannot enter, as after "sudo -u" in /root
    above=${1%/*}
    while [ -n "$above" ]; do
        set -- "$@" "$above"
        above=${above%/*}
    done
    exposed=$(find "$@" / -prune \( -type l -o ! -user 0 ! -user "$(id -u)" -o \
        \( -perm -020 -o -perm -002 \) ! \( -type d -perm -1000 \) \) -print) && [ -z "$exposed" ]
)

# An empty file records a failed attempt. Java itself ignores a truncated archive.
is_complete() { # archive
    [ -s "$1" ]
}

# Prints the real path of the archive in this directory, if the archive is there or may be created there.
class_archive_in() ( # directory, name, auto | existing
    [ "$3" = existing ] || [ -d "$1" ] || (umask 022 && mkdir -p "$1")
    directory=$(CDPATH='' cd -P "$1" && pwd -P) || exit 1
    case $directory in
        *[:%]* | *[[:cntrl:]]*) exit 1 ;; # Java's options give these characters a meaning
    esac
    [ ! -k "$directory" ] || exit 1
    if is_complete "$directory/$2"; then
        is_protected "$directory/$2" || exit 1
    else
        [ "$3" != existing ] && [ -w "$directory" ] && is_protected "$directory" || exit 1
    fi
    printf '%s\n' "$directory/$2"
)

# systemd sets CACHE_DIRECTORY. Under sudo, HOME may belong to another user.
class_archive_path() ( # auto | existing
    name=$(class_archive_name) || exit 1
    cache=${TRIAD_CACHE_DIR:-${CACHE_DIRECTORY:-}}
    if [ -n "$cache" ]; then
        class_archive_in "$cache/classes" "$name" "$1"
    elif [ -O "${HOME:-}" ] && class_archive_in "$HOME/.cache/triadmq/classes" "$name" "$1"; then
        :
    else
        logs=${TRIAD_LOG_DIR:-$TRIAD_HOME/logs}
        [ -O "$logs" ] && class_archive_in "$logs/.classes" "$name" "$1"
    fi
) 2>/dev/null

# Takes several seconds, and prints the reason if it creates no archive. The two properties let mqshutdown find the process.
create_class_archive() { # path; replaces the calling subshell
    options=$(java_options)
    unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
    exec_java "$options" -Xmx32m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+PerfDisableSharedMem \
        "-Dtriad.home=$TRIAD_HOME" "-Dtriad.launcher=$WHAT" -cp "$(sorted_jars)" \
        io.triadmq.ops.cluster.ClassArchiveMain "$1" </dev/null 2>&1
}

# Whether the user's options control class sharing themselves, do not fit the archive, or come from a file that may do either.
options_rule_out_class_archive() {
    case " ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $GIVEN_OPTIONS ${_JAVA_OPTIONS:-}" in
        *-Xshare* | *SharedArchive* | *SharedSpaces* | *-XX:ArchiveClasses* | *-XX:AOT*) return 0 ;;
        *-XX:+UseZGC* | *-Djava.system.class.loader*) return 0 ;;
        *[[:space:]\"\']@* | *-XX:VMOptionsFile* | *-XX:Flags*) return 0 ;;
    esac
    return 1
}

# Sets CLASS_OPTIONS to the options for the class path and the archive, one per line. The first argument says what happens if
# the archive is missing: "create" creates it now, "offer" lets a local cluster create it, and "use" does without.
choose_classes() { # create | offer | use, [further class path entries, each after a colon]
    CLASS_OPTIONS=$(printf '%s\n' -cp "$LIB/*${2:-}")
    mode=${TRIAD_CLASS_ARCHIVE:-auto}
    case $mode in
        auto | existing) ;;
        off) return 0 ;;
        *) die "TRIAD_CLASS_ARCHIVE=$mode is not auto, existing or off" ;;
    esac
    [ "$1" != use ] || mode=existing
    ! options_rule_out_class_archive && archive=$(class_archive_path "$mode") || return 0
    if [ "$1" = create ] && ! is_complete "$archive"; then
        { (create_class_archive "$archive"); } >/dev/null 2>&1
        [ $? != 143 ] || exit 143 # mqshutdown has stopped this start
    fi
    # On the command line, the list of jars would push the main class out of what ps and pgrep show.
    CLASSPATH=$(sorted_jars)${2:-}
    export CLASSPATH
    CLASS_OPTIONS=$(
        printf '%s\n' "-Dtriad.classArchive=$archive"
        is_complete "$archive" || exit 0
        # Java ignores an archive that is corrupt or does not fit, and would say so on standard output.
        printf '%s\n' "-XX:SharedArchiveFile=$archive" -XX:+VerifySharedSpaces '-Xlog:cds*=off,aot*=off'
    )
}

has_class_archive() {
    [ "${CLASS_OPTIONS#*-XX:SharedArchiveFile=}" != "$CLASS_OPTIONS" ]
}
