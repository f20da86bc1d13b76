#!/bin/bash
# Builds the image on a real Docker engine, and runs the commands of containers.md and .ci/image.
phase build 1200
phase run 1200
phase compose 2400
require_intact compose
phase compose-again 1200
require_intact compose compose-again
phase image-check 1800
report_commands containers.md
