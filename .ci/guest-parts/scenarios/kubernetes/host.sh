#!/bin/bash
# Installs the chart with the commands of containers.md under a real kubelet, and deletes the leader's pod under load.
phase build 1500
phase chart 3300
require_intact chart
report_commands containers.md
