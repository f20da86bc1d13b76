#!/bin/bash
# Adds the base image, and a second archive whose compose.yaml fits the guest, because .ci/image takes nothing but an archive.
# shellcheck disable=SC2154 # .ci/guest sets the variables
add_release
ln "$root/base-image.tar" "$input"
cp "$checkout/.ci/image" "$input"
"$jdk/bin/javac" -d "$input/parts" "$checkout/tests/system-tests/src/test/java/io/triadmq/chaos/deploy/AnonymousClient.java"

unpacked=$input/$(basename "$archive" .tar.gz)
cp -a "$release" "$unpacked"
# Prometheus and Grafana are the last services, and the guest cannot pull their images.
# Under emulation, Docker needs seconds to start a health check, so six containers with the file's interval would occupy both cores.
sed -i -e '/^  prometheus:$/,/^volumes:$/{/^volumes:$/!d}' \
    -e 's/^\( *\)interval: 5s$/\1interval: 120s\n\1start_interval: 15s/' -e 's/start_period: .*/start_period: 300s/' \
    -e '/^  TRIAD_CONF_brokerName: /a\  TRIAD_CONF_electionTimeout: "2000"' \
    -e '/^  TRIAD_CONF_brokerName: /a\  TRIAD_CONF_transactionCheckInterval: "5000"' \
    "$unpacked/deploy/compose/compose.yaml"
cp "$unpacked/deploy/compose/compose.yaml" "$input"
tar -c -C "$input" "${unpacked##*/}" | gzip --fast >"$input/adapted.tar.gz"
rm -r "$unpacked"
