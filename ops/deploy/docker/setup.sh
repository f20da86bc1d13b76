#!/bin/sh
# Prepares the image around the release in /opt/triadmq. The Dockerfile runs it as root.
set -eu

# RocketMQ's image has the same ids, so directories that were prepared for it are writable here.
groupadd --gid 3000 triadmq
useradd --uid 3000 --gid 3000 --home-dir /home/rocketmq --no-create-home --shell /usr/sbin/nologin triadmq
# OpenShift and "docker run --user ID" run any user id in group 0.
install -d -o 3000 -g 0 -m 775 /home/rocketmq /home/rocketmq/store /home/rocketmq/logs
# Older tutorials mount their volumes below /root.
chmod 711 /root

cd /opt/triadmq
# A base image with an old Java must fail the build, not the container that replaces a running node.
WHAT=setup.sh sh -c '. bin/jvm.sh && find_java'
# A command that bypasses the entrypoint still writes to the volumes.
ln -s /home/rocketmq/store data
ln -s /home/rocketmq/logs logs
cp deploy/docker/logback.xml conf/logback-broker.xml
cp deploy/docker/logback.xml conf/logback-namesrv.xml
ln -s ../deploy/docker/probe.sh bin/triad-probe
