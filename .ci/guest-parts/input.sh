#!/bin/bash
# Sourced by .ci/guest. Fills the read-only disk that the guest mounts at /input. The host does what would be slow under emulation.
# shellcheck disable=SC2154 # .ci/guest sets the variables

# Adds the release archive, the load program, and a class archive, which halves the start of each JVM.
add_release() {
    local built=("$checkout"/ops/target/triadmq-*.tar.gz) classes
    archive=${archive:-${built[-1]}}
    [ -f "$archive" ] || fail "$archive is missing; ./mvnw -DskipTests package builds it"
    release=$checkout/target/guest/release-$(cat "$archive" "$jdk/release" | sha256sum | cut -c 1-12)
    if [ ! -f "$release.jsa" ]; then
        say "unpacking $archive and creating its class archive"
        rm -rf "$checkout"/target/guest/release-*
        mkdir "$release"
        tar -xzf "$archive" -C "$release" --strip-components=1
        classes=$(JAVA_HOME=$jdk TRIAD_CACHE_DIR=$(mktemp -d) "$release/bin/triad-class-archive")
        mv "$classes" "$release.jsa"
        rm -r "${classes%/classes/*}"
    fi
    cp "$archive" "$input"
    ln "$release.jsa" "$input/classes.jsa"
    "$jdk/bin/javac" -proc:none -cp "$release/lib/*" -d "$input/parts" "$parts/Load.java"
}

prepare_input() {
    rm -rf "$input" "$run/input.img"
    mkdir -p "$input"
    cp -R "$parts" "$input/parts"
    cp "$checkout"/docs/operate/{install,containers}.md "$input"
    # shellcheck source=/dev/null
    [ ! -f "$parts/scenarios/$scenario/input.sh" ] || . "$parts/scenarios/$scenario/input.sh"
    mkfs.ext4 -q -O ^has_journal -d "$input" "$run/input.img" 4G >/dev/null
    rm -rf "$input"
}

# Lists the commands of a page that the guest has not run as printed, and the scenario's adaptations.
report_commands() { # page
    local command
    say "Commands of $1 that have not run as printed:"
    awk -f "$parts/commands.awk" "$checkout/docs/operate/$1" | while IFS= read -r command; do
        grep -qxF "as printed: $command" "$run"/*.log || echo "    $command"
    done
    say "Adaptations:"
    sed -n 's/^adapted: /    /p' "$run"/*.log | awk '!seen[$0]++'
}
