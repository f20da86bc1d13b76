#!/bin/bash
# Builds the image on a real Docker engine, and runs the commands of containers.md and .ci/image.
phase build 600
phase run 600
phase compose 1200
require_intact compose
phase image-check 900
report_commands containers.md
