#!/bin/bash

phase_write() {
    ip -brief address | grep -F 10.0.0.5
    echo durable >fsynced
    : >cached
    sync fsynced cached .
    echo volatile >cached
    echo written >"$RECORD"
}

phase_read() {
    [ "$(cat fsynced)" = durable ] || die "the power cut has lost fsynced data"
    [ "$(cat cached)" != volatile ] || die "the power cut has kept the page cache"
    echo "the power cut has kept the fsynced file, and lost the other"
    reboot_afterwards
}
