#!/bin/sh
# Checks that the services on this host have a Java that can run this release. It changes nothing, and prints one line for
# each service that has not. NAME begins those lines.
#
#   service-java.sh NAME CONFIG...         For "triad config check" and "mqnamesrv -p". Finds the installations that serve these
#                                          files. An upgrade replaces one whole, so all its units and running servers count.
#   service-java.sh NAME --units FILE...   For install.sh. Checks units that may not be installed yet.
#
# The script reads the units' files itself, because systemd knows no unit before its installation. The service's user can
# often write the environment file, so that file is never sourced, and only that user runs the Java that the file names.
WHAT=$1
shift
BIN=$(cd "$(dirname "$0")" && pwd -P) || exit 1
. "$BIN/jvm.sh" || exit 1

# From systemd.unit(5), in the order of precedence.
UNIT_DIRECTORIES='/etc/systemd/system.control /run/systemd/system.control /run/systemd/transient /run/systemd/generator.early
    /etc/systemd/system /run/systemd/system /run/systemd/generator /usr/local/lib/systemd/system /usr/lib/systemd/system
    /lib/systemd/system /run/systemd/generator.late'
SYSTEMD_PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
LAUNCHER='/bin/(mqbroker|mqnamesrv|triad)'

systemd_runs() {
    [ -d /run/systemd/system ] && systemctl show-environment >/dev/null 2>&1
}

last_value() { # key, lines of KEY=VALUE
    printf '%s\n' "$2" | sed -n "s/^$1=//p" | tail -n 1
}

template_of() { # unit: a@b.service -> a@.service
    printf '%s\n' "$1" | sed 's/@.*/@.service/'
}

unit_file() { # unit
    for name in "$1" "$(template_of "$1")"; do
        for directory in $UNIT_DIRECTORIES; do
            [ ! -e "$directory/$name" ] || { printf '%s\n' "$directory/$name"; return 0; }
        done
    done
    return 1
}

# Prints the drop-ins in the order in which systemd applies them, which is by name. Of two with the same name, the more
# specific one counts. a-b.service also gets those of a-.service and of all services.
drop_ins() { # unit
    names="$1 $(template_of "$1")"
    prefix=${1%%[@.]*}
    while [ "${prefix%-*}" != "$prefix" ]; do
        prefix=${prefix%-*}
        names="$names $prefix-.service"
    done
    for group in "$names" service; do
        for directory in $UNIT_DIRECTORIES; do
            for name in $group; do
                for file in "$directory/$name.d"/*.conf; do
                    [ ! -e "$file" ] || printf '%s%s\n' "${file##*/} " "$file"
                done
            done
        done
    done | awk '!seen[substr($0, 1, index($0, "/"))]++' | LC_ALL=C sort | sed 's|^[^/]*||'
}

# Prints what a unit and its drop-ins say, as lines of KEY=VALUE: user, home (the installation), and any number of argument,
# variable, file (of variables), unset and override (a variable in ExecStart, as after "env").
read_unit() { # unit, its file
    instance=${1#*@}
    { printf '%s\n' "$2"; drop_ins "$1"; } | while IFS= read -r file; do cat "$file" 2>/dev/null; printf '\n\n'; done |
        INSTANCE=${instance%.service} LC_ALL=C awk -v launcher="$LAUNCHER\$" -v word="([^ \\t\"']|\"[^\"]*\"|'[^']*')+" '
        function words(key, text,    found, result) {
            while (match(text, word)) {
                found = substr(text, RSTART, RLENGTH)
                text = substr(text, RSTART + RLENGTH)
                gsub(/["\047]/, "", found)
                result = result key "=" found "\n"
            }
            return result
        }
        { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, "") }
        /^[#;]/ { next }
        sub(/\\$/, " ") { continued = continued $0; next }
        { $0 = continued $0; continued = "" }
        /^\[/ { section = $0 }
        section != "[Service]" || !match($0, /[ \t]*=[ \t]*/) { next }
        {
            key = substr($0, 1, RSTART - 1)
            value = substr($0, RSTART + RLENGTH)
            gsub(/%[iI]/, ENVIRON["INSTANCE"], value)
        }
        value == "" { delete said[key]; next }
        key == "User" || key == "DynamicUser" || key == "ExecStart" { said[key] = value }
        key == "Environment" { said[key] = said[key] words("variable", value) }
        key == "EnvironmentFile" { said[key] = said[key] "file=" value "\n" }
        key == "UnsetEnvironment" { said[key] = said[key] words("unset", value) }
        END {
            user = said["DynamicUser"] ~ /^(1|yes|true|on)$/ ? "nobody" : said["User"]
            printf "user=%s\n%s%s%s", user, said["Environment"], said["EnvironmentFile"], said["UnsetEnvironment"]
            sub(/^[-@:+!]+/, "", said["ExecStart"])
            count = split(words("", said["ExecStart"]), command, "\n")
            for (i = 1; i < count; i++) {
                if (launched) print "argument" command[i]
                else if (launched = sub(launcher, "", command[i])) print "home" command[i]
                else print "override" command[i]
            }
        }'
}

# Prints the variables of an EnvironmentFile. systemd ignores a line that begins with "export", and expands nothing.
read_variables() ( # pattern, after a "-" if the file is optional
    IFS=
    for file in ${1#-}; do
        [ ! -e "$file" ] || [ -r "$file" ] || die "warning: cannot read $file, so its unit's Java is unknown; run this as root"
        [ ! -f "$file" ] || sed -En 's/^[[:space:]]*(JAVA_HOME|PATH)[[:space:]]*=[[:space:]]*/\1=/p' "$file" |
            sed 's/[[:space:]]*$//; s/\\\(.\)/\1/g' | tr -d "\"'"
    done
)

# Prints a unit's variables in the order of systemd.exec(5), so the last value of each counts.
environment_of() { # what read_unit has printed
    printf '%s\n' "PATH=$SYSTEMD_PATH"
    ! systemd_runs || systemctl show-environment
    printf '%s\n' "$1" | while IFS= read -r line; do
        case $line in
            variable=* | override=*) printf '%s\n' "${line#*=}" ;;
            file=*) read_variables "${line#*=}" || exit 1 ;;
            unset=*) printf '%s\n' "${line#*=}=" ;;
        esac
    done
}

# Looks for Java as the unit's start would: with its variables, and as its user, who may be unable to read that Java.
check_unit() ( # unit, its file
    unit=$1
    settings=$(read_unit "$1" "$2")
    variables=$(environment_of "$settings") || exit 0
    user=$(last_value user "$settings")
    # The other shell gets the text of jvm.sh, because this release may lie where only the operator can read it.
    set -- env -i "PATH=$SYSTEMD_PATH" "JAVA_HOME=$(last_value JAVA_HOME "$variables")" "WHAT=$WHAT: $unit" \
        sh -c "$(cat "$BIN/jvm.sh"); PATH=\$1; find_java" sh "$(last_value PATH "$variables")"
    if [ "$(id -u)" = 0 ] && [ -n "$user" ]; then
        set -- setsid --wait setpriv --reuid "$user" --regid "$(id -g "$user")" --init-groups --no-new-privs "$@"
    fi
    problem=$(cd / && "$@" 2>&1 </dev/null) && exit 0
    place=$(last_value file "$settings")
    place=${place#-}
    printf '%s\n' "$problem in ${place:-the unit}${user:+, where the user $user can run it}" >&2
    exit 1
)

# Prints the names of the units that mention a launcher. An instance of a template has no file, so it must be enabled or loaded.
units() {
    {
        for directory in $UNIT_DIRECTORIES; do
            grep -lsE "$LAUNCHER" "$directory"/*.service "$directory"/*.wants/*.service "$directory"/*.service.d/*.conf
        done | sed 's|[.]d/[^/]*$||; s|.*/||'
        ! systemd_runs || systemctl list-units --all --plain --no-legend '*@*.service' | awk '{ print $1 }'
    } | grep -v '[@-][.]service$' | sort -u
}

# Prints the ids of the running servers. A server in a container has its own paths and its own Java.
servers() {
    grep -lsaE -e '-Dtriad[.]launcher=(mqbroker|mqnamesrv)' /proc/[0-9]*/cmdline | cut -d / -f 3 | while read -r pid; do
        [ "$(readlink "/proc/$pid/ns/pid")" != "$(readlink /proc/self/ns/pid)" ] || printf '%s\n' "$pid"
    done
}

# Prints a server's home and arguments as read_unit does.
read_server() { # process id
    tr '\0' '\n' 2>/dev/null <"/proc/$1/cmdline" | sed 's/^-Dtriad[.]home=/home=/; t
        s/^/argument=/'
}

# Whatever starts a server, as by hand or another supervisor, has given it the Java that it runs on.
check_server() { # process id
    java=$(readlink "/proc/$1/exe") || return 0
    version=$(released_version "${java% (deleted)}")
    [ -z "$version" ] || is_supported_java "$version" ||
        (die "process $1: Java $OLDEST_JAVA or newer is needed, $java is $version; restart this server on the newer Java first")
}

real_home() { # what read_unit or read_server has printed; fails for RocketMQ, whose scripts have the same names
    home=$(last_value home "$1")
    [ -n "$home" ] && lib_of "$home" >/dev/null && (cd "$home" && pwd -P)
}

# Prints the service's installation if one of its arguments is one of the files.
home_if_serving() ( # what read_unit or read_server has printed, working directory, files...
    settings=$1
    cd "$2" 2>/dev/null || exit 0
    shift 2
    printf '%s\n' "$settings" | sed -n 's/^argument=\(--configFile=\)\{0,1\}//p' | while IFS= read -r argument; do
        for file in "$@"; do
            case $file in /*) ;; *) file=$START/$file ;; esac
            # shellcheck disable=SC3013 # dash, BusyBox and bash have -ef
            [ ! "$argument" -ef "$file" ] || real_home "$settings"
        done
    done
)

is_affected() { # what read_unit or read_server has printed
    home=$(real_home "$1") && printf '%s\n' "$HOMES" | grep -qxF "$home"
}

status=0
if [ "${1:-}" = --units ]; then
    shift
    for path in "$@"; do
        check_unit "${path##*/}" "$path" || status=1
    done
    exit "$status"
fi

START=$PWD
UNITS=$(units)
SERVERS=$(servers)
HOMES=$(
    for unit in $UNITS; do
        path=$(unit_file "$unit") && home_if_serving "$(read_unit "$unit" "$path")" / "$@"
    done
    for pid in $SERVERS; do
        home_if_serving "$(read_server "$pid")" "/proc/$pid/cwd" "$@"
    done
)
[ -n "$HOMES" ] || exit 0
UNITS=$(
    for unit in $UNITS; do
        path=$(unit_file "$unit") && is_affected "$(read_unit "$unit" "$path")" && printf '%s\n' "$unit"
    done
)
for unit in $UNITS; do
    # As a unit's ExecStartPre, the check has that unit's Java already. Another unit must not keep it from starting.
    ! grep -qs "/$unit\$" /proc/self/cgroup || exit 0
done
for unit in $UNITS; do
    if systemd_runs && [ "$(systemctl show -p NeedDaemonReload --value "$unit")" = yes ]; then
        (die "$unit: systemd has not read this unit's last change; run: systemctl daemon-reload") || status=1
    else
        check_unit "$unit" "$(unit_file "$unit")" || status=1
    fi
done
[ "$status" = 0 ] || exit 1
for pid in $SERVERS; do
    ! is_affected "$(read_server "$pid")" || check_server "$pid" || status=1
done
exit "$status"
