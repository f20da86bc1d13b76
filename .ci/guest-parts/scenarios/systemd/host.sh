#!/bin/bash
# Installs a secure cluster with the commands of install.md. Nothing starts the units after a boot but systemd.
phase install 1200
# shellcheck disable=SC2154 # .ci/guest sets it
journal=$run/install.console
grep -a ': ready to stop: ' "$journal" || fail "ExecStop has not prepared the leader's stop"
! grep -aE 'triadmq-.*[.]service: .*(timed out|Failed with result)' "$journal" || fail "a unit has failed, or has not stopped in time"
phase cut1 360
phase cut2 360
phase cut3 360
phase cut4 360
phase cut5 360
phase check 600
require_intact install cut{1..5} check
report_commands install.md

# The control shows that this power cut and this judge can find a loss.
phase control 360
phase control-check 420
judge control control-check
# shellcheck disable=SC2154 # judge sets it
[[ $verdict = lost:* ]] || fail "the judge expected a loss under ASYNC_FLUSH, so the run with the default flush proves nothing"
