package io.triadmq.broker.service.access.quota;

import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.message.NameRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sets, deletes and lists quotas. Changes run on the leader and call their callback exactly once. Thread-safe; never blocks.
 */
public final class QuotaService {
    private static final String PREFIX = "quota/";
    private static final int MAX_USER_CHARS = 255;

    private final Settings settings;
    private final CommandProposer proposer;

    public QuotaService(Settings settings, CommandProposer proposer) {
        this.settings = settings;
        this.proposer = proposer;
    }

    /** Creates a quota, or changes the limits that {@code change} sets. */
    public void put(Quota change, Consumer<Outcome<?>> done) {
        String setting;
        try {
            setting = settingOf(change.kind(), change.name());
            checkLimits(change);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        String before = settings.get(setting);
        Quota quota = before == null ? change : change.or(read(before));
        proposer.propose(
                new MetadataCommand.PutSetting(setting, new String(quota.toJson(), StandardCharsets.UTF_8)), done);
    }

    /** Succeeds also if there is no such quota, because a client that got no response retries. */
    public void delete(String kind, String name, Consumer<Outcome<?>> done) {
        String setting;
        try {
            setting = settingOf(kind, name);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        proposer.propose(new MetadataCommand.PutSetting(setting, ""), done);
    }

    public List<Quota> list() {
        return storedIn(settings);
    }

    /** The quotas of the user and of the topic with this name. */
    public List<Quota> named(String name) {
        return Stream.of(Quota.USER, Quota.TOPIC)
                .flatMap(kind -> Stream.ofNullable(settings.get(PREFIX + kind + "/" + name)))
                .map(QuotaService::read)
                .toList();
    }

    static List<Quota> storedIn(Settings settings) {
        return settings.startingWith(PREFIX).values().stream()
                .map(QuotaService::read)
                .toList();
    }

    private static Quota read(String text) {
        return BodyCodec.decode(text.getBytes(StandardCharsets.UTF_8), Quota.class);
    }

    private static String settingOf(String kind, String name) {
        String problem;
        if (kind.equals(Quota.TOPIC)) {
            problem = name.equals(Quota.DEFAULT) ? null : NameRules.topicProblem(name);
        } else if (kind.equals(Quota.USER)) {
            problem = name.isEmpty() || name.length() > MAX_USER_CHARS
                    ? "a user's name has 1 to " + MAX_USER_CHARS + " characters"
                    : null;
        } else {
            problem = "kind is '" + kind + "', expected " + Quota.USER + " or " + Quota.TOPIC;
        }
        if (problem != null) {
            throw RefusedException.invalid(problem);
        }
        return PREFIX + kind + "/" + name;
    }

    private static void checkLimits(Quota quota) {
        List<Long> limits = Stream.of(
                        quota.sendMessages(), quota.sendBytes(), quota.consumeMessages(), quota.consumeBytes())
                .filter(Objects::nonNull)
                .toList();
        if (limits.isEmpty()) {
            throw RefusedException.invalid("a quota needs at least one limit");
        }
        for (long limit : limits) {
            if (limit != Quota.UNLIMITED && (limit < 1 || limit > Quota.MAX_LIMIT)) {
                throw RefusedException.invalid("a limit is " + limit + ", expected 1 to " + Quota.MAX_LIMIT
                        + " a second, or " + Quota.UNLIMITED + " for no limit");
            }
        }
    }
}
