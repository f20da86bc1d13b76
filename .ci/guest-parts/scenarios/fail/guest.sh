#!/bin/bash

phase_fail() {
    systemctl is-active no-such-unit
    echo "the phase has ignored a failed command"
}
