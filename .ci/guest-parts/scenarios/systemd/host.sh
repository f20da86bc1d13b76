#!/bin/bash
# Installs a secure cluster with the commands of install.md. Nothing starts the units after a boot but systemd.
# Each phase ends with a power cut, except "restart", which ends with a reboot.
# shellcheck disable=SC2154 # .ci/guest sets the variables
phase install 1800
phase cut1 600
phase cut2 600
phase cut3 600
phase cut4 600
phase cut5 600
phase restart 1500
require_intact cut{1..5} restart
journal=$run/restart.console
grep -a ': ready to stop: ' "$journal" || fail "ExecStop has not prepared the leader's stop"
! grep -aE 'triadmq-.*[.]service: .*(timed out|Failed with result)' "$journal" || fail "a unit has failed, or has not stopped in time"
report_commands install.md

# The control shows that this power cut and this judge can find a loss. The messages from before the reboot must outlast it.
phase control 600
phase check 600
require_intact cut{1..5} restart check
judge control check
[[ $verdict = lost:* ]] || fail "the judge expected a loss under ASYNC_FLUSH, so the run with the default flush proves nothing"
