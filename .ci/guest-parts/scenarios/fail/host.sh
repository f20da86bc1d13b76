#!/bin/bash
# A command fails in the guest, so .ci/guest must print the guest's logs and exit with 1.
phase fail 60
