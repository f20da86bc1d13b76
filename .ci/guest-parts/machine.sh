#!/bin/bash
# Sourced by .ci/guest. Builds the root file system, boots the guest, and cuts its power.
#
# The guest's three serial ports go to PHASE.console (kernel and journal), PHASE.log (the agent) and PHASE.record (messages).
# The agent reports with the lines "@started", "@failed", "@passed" (cut the power now) and "@rebooting" (wait for the shutdown).
# shellcheck disable=SC2154 # .ci/guest sets the variables

# An emulated boot has taken 137 s beside other work.
BOOT_SECONDS=240
# The time beyond a phase's limit in which the agent can still print the guest's logs.
GRACE_SECONDS=45
# An emulated JVM misses the fixed timeouts of the product, such as the 2 s in which "triad status" expects an answer. So an emulated
# guest's clock runs slower than the host's by this factor, and the guest sees a machine that is faster by the same factor.
SLOWDOWN=5
FAKETIME_LIBRARY=/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1
accelerator=${GUEST_ACCEL:-$([ -w /dev/kvm ] && echo kvm || echo tcg)}
qemu=''

prepare_root() {
    local tool
    for tool in qemu-system-x86_64 qemu-img mkfs.ext4 java; do
        command -v "$tool" >/dev/null || fail "$tool is missing; the comment of .ci/guest lists what it needs"
    done
    [ -f "$FAKETIME_LIBRARY" ] || fail "libfaketime is missing; the comment of .ci/guest lists what it needs"
    jdk=${JAVA_HOME:-$(dirname "$(dirname "$(realpath "$(command -v java)")")")}
    root=$checkout/target/guest/root-$(cat "$parts/build-root" "$jdk/release" | sha256sum | cut -c 1-12)
    [ ! -f "$root/root.img" ] || return 0
    [ "$(id -u)" = 0 ] || fail "only root can build the root file system; run: sudo $parts/build-root $root $jdk"
    say "building the root file system; its log is $root.log"
    "$parts/build-root" "$root" "$jdk" >"$root.log" 2>&1 || {
        tail -n 20 "$root.log"
        fail "the root file system was not built"
    }
}

# SIGKILL loses the guest's memory, with its page cache. A flush of the guest reaches the host's page cache, which outlives QEMU,
# so "cache=unsafe" saves the host's fsyncs and loses nothing that the guest has fsynced.
cut_power() {
    [ -n "$qemu" ] || return 0
    kill -KILL "$qemu" 2>/dev/null || true
    wait "$qemu" 2>/dev/null || true
    rm -f /dev/shm/{faketime_shm,sem.faketime_sem}_"$qemu"
    qemu=''
}

power_on() { # phase, time limit, backing disk
    local files=$run/$1 format=qcow2 seconds=$2 clock=()
    [[ $3 = *.qcow2 ]] || format=raw
    if [ "$accelerator" = tcg ]; then
        seconds=$(($2 / SLOWDOWN))
        clock=("LD_PRELOAD=$FAKETIME_LIBRARY" "FAKETIME=+0 x$((1000 / SLOWDOWN))e-3" FAKETIME_DONT_FAKE_MONOTONIC=0)
    fi
    qemu-img create -q -f qcow2 -b "$3" -F "$format" "$files.qcow2"
    : >"$files.log"
    # The masked units only slow the boot, and Docker loads its own AppArmor profile.
    # With --pdeathsig, QEMU also ends if this script is killed.
    setpriv --pdeathsig KILL env "${clock[@]}" qemu-system-x86_64 -nodefaults -display none -nic none -no-reboot \
        -machine "accel=$accelerator" -cpu Westmere -smp 2 -m 6G -device virtio-rng-pci \
        -kernel "$root/vmlinuz" -initrd "$root/initrd.img" \
        -append "root=/dev/vda rw console=ttyS0 quiet mitigations=off panic=-1 fsck.mode=skip systemd.show_status=false
            systemd.mask=apparmor.service systemd.mask=ldconfig.service cryptomgr.notests tsc=reliable
            systemd.journald.forward_to_console=1 guest.scenario=$scenario guest.phase=$1 guest.seconds=$seconds" \
        -drive "file=$files.qcow2,format=qcow2,if=virtio,cache=unsafe" -drive "file=$run/input.img,format=raw,if=virtio,readonly=on" \
        -serial "file:$files.console" -serial "file:$files.log" -serial "file:$files.record" </dev/null >"$files.qemu" 2>&1 9>&- &
    qemu=$!
}

# Prints the agent's lines until the phase ends, and sets "outcome".
follow() { # phase, time limit
    local deadline=$((SECONDS + BOOT_SECONDS)) state=booting running=true line='' part
    while true; do
        while IFS= read -r part; do
            line=$line${part%$'\r'}
            case $line in
                @started) state=running deadline=$((SECONDS + $2 + GRACE_SECONDS)) && say "$1: the guest has booted" ;;
                @rebooting) state=rebooting && say "$1: rebooting" ;;
                @passed | @failed) outcome=${line#@} && return ;;
                *) say "$1| $line" ;;
            esac
            line=''
        done
        line=$line$part
        if ! $running; then
            outcome="ended while $state"
            # A panic ends QEMU too.
            if [ "$state" = rebooting ] && grep -aq 'reboot: Restarting system' "$run/$1.console"; then outcome=passed; fi
            return
        elif [ "$SECONDS" -ge "$deadline" ]; then
            outcome="hung while $state"
            return
        fi
        sleep 0.2
        kill -0 "$qemu" 2>/dev/null || running=false
    done <"$run/$1.log"
}

boot() { # phase, time limit, backing disk
    local attempt
    for attempt in 1 2; do
        say "$1: booting, with $2 s for the phase"
        power_on "$@"
        follow "$1" "$2"
        cut_power
        # An emulated boot hangs now and then, and a nested KVM may open but run no guest. The scenario has done nothing yet.
        [[ $attempt = 1 && $outcome = *booting ]] || break
        say "$1: the guest $outcome; trying once more"
        accelerator=${GUEST_ACCEL:-tcg}
    done
    if [ "$outcome" != passed ]; then
        tail -n 40 "$run/$1.qemu" "$run/$1.console" || true
        fail "the guest $outcome in the phase $1"
    fi
    say "$1: passed, and the power is off"
}
