#!/bin/bash
add_release
