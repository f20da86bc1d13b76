# The TriadMQ image. Build it in an unpacked release:
#   docker build -f deploy/docker/Dockerfile -t triadmq:0.9.0 .
# or in a checkout, after ./mvnw -DskipTests package:
#   docker build -f ops/deploy/docker/Dockerfile -t triadmq:0.9.0 ops
#
# The image runs as user and group 3000, or as any user in group 0, as on OpenShift. The store is /home/rocketmq/store, unless
# storePathRootDir is set, or /root/store or /opt/store is mounted. Logs go to the standard output, and to rocketmqlogs/ in
# /home/rocketmq/logs or in a mounted /root/logs or /opt/logs. "docker run --read-only" needs "--tmpfs /tmp", for the settings and the
# native libraries. With TRIAD_CONF_metricsExporterType=PROM, "triad-probe 5557 /readyz" is a health check. Only the gRPC port of a single
# broker may be published under another number. The build fails if it cannot create the class archive; "--build-arg CLASS_ARCHIVE=false"
# leaves the archive out.

# Any Debian or Ubuntu image with a JRE 25 or newer works. The tag names Ubuntu 24.04, because a tag without that suffix moves
# to each new Ubuntu. It names no patch of the JRE, so a rebuild gets security fixes.
ARG BASE_IMAGE=eclipse-temurin:25-jre-noble

FROM ${BASE_IMAGE} AS release
# Only named paths are copied, because the context may also hold the keys and passwords of "triad init", and Docker's
# legacy builder ignores Dockerfile.dockerignore. A release has the paths with brackets, and a checkout has the archive instead.
# Each COPY needs one source that exists, which is this file.
COPY deploy/docker/Dockerfile BUIL[D] LICENS[E] NOTIC[E] THIRD-PARTY.tx[t] targe[t]/triadmq-0.9.0.tar.g[z] /context/
COPY deploy/docker/Dockerfile bi[n] /context/bin/
COPY deploy/docker/Dockerfile con[f] /context/conf/
COPY deploy/docker/Dockerfile li[b] /context/lib/
COPY deploy/docker/Dockerfile license[s] /context/licenses/
COPY deploy/docker /context/deploy/docker/
RUN rm /context/Dockerfile /context/*/Dockerfile && if [ -f /context/BUILD ]; then mv /context /release; else \
        mkdir /release && tar -xzf /context/triadmq-0.9.0.tar.gz -C /release --strip-components=1; \
    fi && chmod -R a+rX /release

FROM ${BASE_IMAGE}
COPY --from=release /release /opt/triadmq
RUN sh /opt/triadmq/deploy/docker/setup.sh
# The class archive is part of the image, so the first start is fast too, with any user and a read-only root.
ENV TRIAD_CACHE_DIR=/opt/triadmq/cache
ENV TRIAD_CLASS_ARCHIVE=existing
ARG CLASS_ARCHIVE=true
RUN [ "$CLASS_ARCHIVE" = false ] || /opt/triadmq/bin/triad-class-archive || { \
        echo "To build an image whose processes start more slowly, add --build-arg CLASS_ARCHIVE=false." >&2; exit 1; }

ENV PATH=/opt/triadmq/bin:${PATH}
ENV LANG=C.UTF-8
ENV LC_ALL=C.UTF-8
ENV HOME=/home/rocketmq
ENV ROCKETMQ_HOME=/opt/triadmq
USER 3000:3000
# RocketMQ's tutorials run "sh mqbroker" and "sh mqadmin" from this directory.
WORKDIR /opt/triadmq/bin
VOLUME ["/home/rocketmq/store", "/home/rocketmq/logs"]
# NameServer; broker for old clients, clients, Raft and gRPC; metrics of broker and NameServer; console.
EXPOSE 9876 10909 10911 10912 8081 5557 5558 8080
ENTRYPOINT ["/opt/triadmq/deploy/docker/entrypoint.sh"]
CMD ["broker"]
