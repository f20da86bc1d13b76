#!/bin/bash
# Sourced in the guest by the scenarios that need the image. Their input.sh adds base-image.tar.
export BUILDKIT_PROGRESS=plain

start_docker() {
    # Without this file, Docker can give containers public DNS servers. At the guest's own address, a lookup fails at once.
    mkdir -p /etc/docker
    echo '{"dns": ["10.0.0.5"]}' >/etc/docker/daemon.json
    systemctl start docker
}

# Unpacks the release in the home directory, and sets "base_image".
build_image() {
    start_docker
    tar -xzf /input/triadmq-*.tar.gz
    use_release
    seed_class_archive "$HOME/.cache/triadmq"
    cd "$RELEASE" || return
    base_image=$(sed -n 's/^ARG BASE_IMAGE=//p' deploy/docker/Dockerfile)
    adapted "the base image is a minimal Debian with the host's JDK and only the C1 compiler, under the name of Temurin's image"
    docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
        --change 'ENV JAVA_OPT_EXT=-XX:TieredStopAtLevel=1' /input/base-image.tar "$base_image"
    printed 'docker build'
}
