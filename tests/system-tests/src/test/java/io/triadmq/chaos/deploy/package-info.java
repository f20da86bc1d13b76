/**
 * Tests of the release archive and the deployment files. Linux namespaces stand in for servers and containers.
 *
 * <p>No container runtime, kubelet or systemd takes part; {@code .ci/guest} runs Docker and systemd. {@code ImageIT} and {@code
 * TutorialIT} run the Dockerfile's steps and the entrypoint without the base image. {@code HelmIT} runs the rendered servers and the
 * restore as processes, and {@code HelmRolloutIT} and {@code HelmSecurityIT} add Kubernetes' API server and controllers. The zones that
 * Kubernetes 1.35 copies to pods have not run. Of the fault samples for kubectl and Docker, only {@code stop} and {@code start} have
 * run, and kubectl's only against a script.
 */
package io.triadmq.chaos.deploy;
