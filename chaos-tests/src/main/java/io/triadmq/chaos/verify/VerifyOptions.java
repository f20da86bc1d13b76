package io.triadmq.chaos.verify;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The choices of a run that its judgement does not depend on.
 *
 * @param faults null: the run injects no fault
 * @param hold the shortest duration of an injected fault
 * @param timeout of each command, and of each wait for the cluster's recovery
 * @param keep whether the run's topics and consumer groups stay
 * @param environment edits the variables of each fault command
 */
public record VerifyOptions(
        @Nullable FaultsFile faults,
        Duration hold,
        Duration timeout,
        boolean keep,
        Consumer<Map<String, String>> environment) {}
