#!/bin/bash

phase_hang() {
    systemctl halt --force --force
}
