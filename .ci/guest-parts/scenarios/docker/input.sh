#!/bin/bash
# Adds the base image, and a second archive whose compose.yaml fits the guest, because .ci/image takes nothing but an archive.
# shellcheck disable=SC2154 # .ci/guest sets the variables
add_release
ln "$root/base-image.tar" "$input"
cp "$checkout/.ci/image" "$input"

unpacked=$input/$(basename "$archive" .tar.gz)
cp -a "$release" "$unpacked"
# Prometheus and Grafana are the last services, and the guest cannot pull their images.
sed -i -e '/^  prometheus:$/,/^volumes:$/{/^volumes:$/!d}' \
    -e 's/^\( *interval:\).*/\1 15s/; s/^\( *timeout:\).*/\1 30s/; s/^\( *start_period:\).*/\1 420s/' \
    -e 's/^  TRIAD_CONF_brokerName: .*/&\n  TRIAD_CONF_electionTimeout: "10000"\n  TRIAD_CONF_syncFlushTimeout: "30000"/' \
    -e 's/^    TRIAD_CONF_externalListenPort: .*/&\n    TRIAD_CONF_nodeSilenceMillis: "60000"/' \
    "$unpacked/deploy/compose/compose.yaml"
cp "$unpacked/deploy/compose/compose.yaml" "$input"
tar -c -C "$input" "${unpacked##*/}" | gzip --fast >"$input/adapted.tar.gz"
rm -r "$unpacked"
