package io.triadmq.spring.autoconfigure;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.TopicSpec;
import io.triadmq.client.route.DaemonThreads;
import io.triadmq.protocol.body.TopicConfig;
import io.triadmq.protocol.command.ResponseCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Creates the missing topics that the application declares as {@link TopicSpec} beans, before the listeners start. It never changes an
 * existing topic: other queues would move its keys, and a restart would undo an operator's change.
 *
 * <p>No answer of the cluster fails the application's start. If the cluster is down or refuses a topic, the start waits
 * up to {@code triadmq.producer.send-timeout}, and the starter logs the cause. A background thread tries again until
 * every topic exists.
 *
 * <p>The starter creates the topics in the application's namespace and in every running broker group. It warns if an
 * existing topic differs from its bean.
 */
final class DeclaredTopics implements SmartInitializingSingleton, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeclaredTopics.class);

    /** The pause between attempts grows by 1 s up to this. */
    private static final int LONGEST_PAUSE_SECONDS = 15;

    private final ObjectProvider<TopicSpec> beans;
    private final ClientBuilders builders;
    private final Duration startTimeout;
    private final CountDownLatch firstAttempt = new CountDownLatch(1);
    private final ExecutorService creator = Executors.newSingleThreadExecutor(DaemonThreads.named("triad-topics"));

    /** The code of each topic's last failure, so that each cause is logged once. Owned by the creator's thread. */
    private final Map<String, Integer> lastFailures = new HashMap<>();

    /** @param startTimeout how long the application's start waits for the first attempt */
    DeclaredTopics(ObjectProvider<TopicSpec> beans, ClientBuilders builders, Duration startTimeout) {
        this.beans = beans;
        this.builders = builders;
        this.startTimeout = startTimeout;
    }

    @Override
    public void afterSingletonsInstantiated() {
        List<TopicSpec> declared = beans.orderedStream().map(this::inNamespace).toList();
        if (declared.isEmpty()) {
            return;
        }
        creator.execute(() -> createAll(declared));
        try {
            if (!firstAttempt.await(startTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the application starts before the cluster has confirmed its declared topics");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private TopicSpec inNamespace(TopicSpec spec) {
        return new TopicSpec(
                builders.namespace().onWire(spec.name()),
                spec.readQueues(),
                spec.writeQueues(),
                spec.permission(),
                spec.ordered(),
                spec.attributes());
    }

    private void createAll(List<TopicSpec> declared) {
        List<TopicSpec> missing = new ArrayList<>(declared);
        try (Admin admin = builders.admin()) {
            for (int attempt = 0; !missing.isEmpty() && !creator.isShutdown(); attempt++) {
                TimeUnit.SECONDS.sleep(Math.min(attempt, LONGEST_PAUSE_SECONDS));
                missing.removeIf(spec -> !creator.isShutdown() && tryCreate(admin, spec));
                firstAttempt.countDown();
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            firstAttempt.countDown();
            creator.shutdown();
        }
    }

    /** Returns whether the topic exists now. */
    private boolean tryCreate(Admin admin, TopicSpec spec) {
        try {
            createAndCompare(admin, spec);
            if (lastFailures.containsKey(spec.name())) {
                LOG.info("the declared topic {} exists now", spec.name());
            }
            return true;
        } catch (RuntimeException e) {
            int code = e instanceof RequestFailedException failed ? failed.code() : RequestFailedException.NO_ANSWER;
            if (!Objects.equals(lastFailures.put(spec.name(), code), code) && !creator.isShutdown()) {
                LOG.warn("cannot create the declared topic {}: {}. TriadMQ keeps trying", spec.name(), e.getMessage());
            }
            return false;
        }
    }

    private static void createAndCompare(Admin admin, TopicSpec spec) {
        try {
            admin.createTopicIfAbsent(spec)
                    .forEach((brokerGroup, actual) -> warnOfDifferences(spec, brokerGroup, actual));
        } catch (RequestFailedException e) {
            // A user who may only send and consume cannot read a topic's settings, but anybody can read its route.
            if (e.code() != ResponseCode.NO_PERMISSION
                    || admin.route(spec.name()).isEmpty()) {
                throw e;
            }
        }
    }

    private static void warnOfDifferences(TopicSpec spec, String brokerGroup, TopicConfig actual) {
        List<String> differences = new ArrayList<>();
        compare("queues", spec.writeQueues(), actual.writeQueueNums(), differences);
        compare("permission", spec.permission(), actual.perm(), differences);
        compare("ordered", spec.ordered(), actual.order(), differences);
        spec.attributes()
                .forEach((name, value) ->
                        compare(name, value, actual.attributes().getOrDefault(name, "unset"), differences));
        if (!differences.isEmpty()) {
            LOG.warn(
                    "topic {} differs from its bean in broker group {}, and stays as it is: {}."
                            + " Correct the bean, or change the topic with triad topic expand or triad topic create",
                    spec.name(),
                    brokerGroup,
                    String.join(", ", differences));
        }
    }

    private static void compare(String setting, @Nullable Object declared, Object actual, List<String> differences) {
        if (declared != null && !declared.equals(actual)) {
            differences.add(setting + " " + actual + " instead of " + declared);
        }
    }

    @Override
    public void close() {
        creator.shutdownNow();
    }
}
