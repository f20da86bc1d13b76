#!/bin/bash
# The guest's kernel halts, so .ci/guest must kill QEMU 60 s after the boot, print the console, and exit with 1.
phase hang 15
