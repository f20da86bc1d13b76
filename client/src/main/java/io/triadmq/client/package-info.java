/**
 * The types that producers and consumers share: messages, queues, listeners, results, filters, exceptions and security
 * settings.
 *
 * <p>The producers are in {@code produce} and {@code jdbc}, the consumers in {@code consume}, deduplication in
 * {@code consume.dedup}, metrics and traces in {@code micrometer}, {@code trace} and {@code opentelemetry}, and
 * administration in {@code admin}. The packages named {@code internal} and {@code route} are not for applications.
 *
 * <p><b>Stability.</b> A program that follows the manual runs unchanged on later releases, which may add classes,
 * methods, record components, default methods and enum constants. Packages named {@code internal}, the classes of
 * {@code io.triadmq.protocol} that neither the manual nor a stable signature shows, and the relocated libraries below
 * {@code io.triadmq.shaded} and {@code io.triadmq.testkit.shaded} are not stable.
 *
 * <p><b>Dependencies.</b> {@code triadmq-bom} sets the versions of TriadMQ's artifacts, and of no other library. The
 * client depends on {@code triadmq-protocol-shaded}, which has private copies of Netty, Jackson and BoringSSL below
 * {@code io.triadmq.shaded}. That Netty's system properties and loggers start with {@code io.triadmq.shaded.io.netty}.
 * An application that uses Netty or Jackson itself must declare it. The ordinary dependencies are {@code slf4j-api},
 * {@code jspecify}, {@code lz4-java} and {@code zstd-jni}. The native libraries of the last two cannot be relocated.
 *
 * <p>Do not add {@code triadmq-protocol} to an application. It has the same classes without relocation, and needs Netty
 * 4.2. An application that embeds {@code triadmq-broker} or {@code triadmq-ops} also needs Netty 4.2. The testkit does
 * not.
 *
 * <p><b>JVM options.</b> The client loads a native library for TLS, and for a body that is compressed with LZ4 or zstd.
 * The JVM then warns of a restricted method, which does not affect the client. To end the warning, start Java with
 * {@code --enable-native-access=ALL-UNNAMED}, or put {@code Enable-Native-Access: ALL-UNNAMED} into the manifest of an
 * executable jar. With that option the client also uses Netty's epoll transport on Linux, and otherwise the JDK's NIO.
 *
 * <p>The client, the NameServer and the commands that open no store work with {@code
 * --sun-misc-unsafe-memory-access=deny}, which a later JDK will make the default. The broker, the testkit, {@code
 * JRaftCommitLog} and the commands {@code dev}, {@code store verify}, {@code node recover -c}, {@code backup restore}
 * and {@code backup verify --rehearse} then fail before they open a store, and name the remedy {@code
 * --sun-misc-unsafe-memory-access=allow}. SOFAJRaft needs protobuf 3, which fails when {@code Unsafe} is denied. The
 * broker also uses {@code Unsafe} through JCTools and Protostuff. The release's scripts pass the option, and its
 * systemd units and image start those scripts.
 *
 * <p><b>Retries in an outage.</b> When a broker group has had no reachable leader for 4 s, a client sends one of its
 * waiting retries every 500 ms as a probe. The other retries follow when a node serves the probe, or when a NameServer
 * names a new leader. A node that is electing holds the probe, and so answers it as soon as there is a leader. Without
 * NameServers, a client can need 500 ms to notice that a single-node broker group is back. If the client reaches a
 * NameServer but no node, probing begins after 1 s and repeats once per second, because the NameServer reports the next
 * leader.
 *
 * <p>A first attempt never waits. Sends do not take turns: a producer retries each queue every 100 ms until the send
 * timeout. The pause between heartbeats to an unreachable node doubles from 1 s up to 5 s. A member without queues
 * sends no probes, so it can register that much later than the node returns. A new leader or a change of the
 * subscriptions ends the pause.
 */
@NullMarked
package io.triadmq.client;

import org.jspecify.annotations.NullMarked;
