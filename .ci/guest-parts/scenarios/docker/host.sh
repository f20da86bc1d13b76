#!/bin/bash
# Builds the image on a real Docker engine, and runs the commands of containers.md and .ci/image.
phase build 900
phase run 900
phase compose 1200
require_intact compose
phase compose-again 900
require_intact compose compose-again
phase image-check 1200
report_commands containers.md
