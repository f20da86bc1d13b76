#!/bin/bash
# Checks what the other scenarios rely on: the address, the record's serial port, the power cut and the reboot.
phase write 60
phase read 60
# shellcheck disable=SC2154 # .ci/guest sets it
grep -qx 'written' "$run/write.record" || fail "the record has not left the guest"
