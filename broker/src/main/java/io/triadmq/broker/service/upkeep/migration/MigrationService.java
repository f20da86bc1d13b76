package io.triadmq.broker.service.upkeep.migration;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.MetadataCommand.PutSetting;
import io.triadmq.broker.store.state.TopicTable;
import io.triadmq.protocol.migration.MigratedTopic;
import io.triadmq.protocol.migration.Migration;
import io.triadmq.protocol.migration.MigrationSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the progress of a migration for {@code triad migrate}, which decides each step. Runs on the leader.
 * Thread-safe.
 *
 * <p>A migration moves topics from a RocketMQ cluster, the source, to TriadMQ.
 */
public final class MigrationService {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationService.class);

    private static final int MAX_NAME_SERVERS = 16;
    private static final int MAX_SETTING_CHARS = 16_384;
    private static final int MAX_PORT = 65_535;
    private static final Pattern ADDRESS = Pattern.compile("[\\w.:\\[\\]-]{1,255}:([1-9]\\d{0,4})");

    private final MigrationState state;
    private final TopicTable topics;
    private final CommandProposer proposer;

    public MigrationService(MigrationState state, TopicTable topics, CommandProposer proposer) {
        this.state = state;
        this.topics = topics;
        this.proposer = proposer;
    }

    public Outcome<Migration> get() {
        return Outcome.done(state.read());
    }

    /** The migration without its topics and RocketMQ's NameServers. */
    public Outcome<Migration> getBrief() {
        MigrationSource source = state.source();
        MigrationSource brief = source == null
                ? null
                : new MigrationSource(List.of(), source.brokerGroups(), source.finished(), source.allTopics());
        return Outcome.done(new Migration(brief, List.of()));
    }

    /** Replaces the source, if the change names one, and the topics that it names. */
    public void put(Migration change, Consumer<Outcome<?>> done) {
        List<PutSetting> commands;
        try {
            commands = commandsOf(change);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        MigrationSource source = change.source();
        if (source != null) {
            LOG.info("event=migration nameServers={} finished={}", source.nameServers(), source.finished());
        }
        change.topics().forEach(topic -> LOG.info("event=migration topic={} stage={}", topic.topic(), topic.stage()));
        proposer.proposeAll(commands, done);
    }

    /** Removes a part of the migration. The caller repeats this until nothing is left. */
    public void end(Consumer<Outcome<?>> done) {
        LOG.info("event=migration-ending");
        proposer.proposeAll(state.nextRemovals(), done);
    }

    private List<PutSetting> commandsOf(Migration change) {
        List<PutSetting> commands = new ArrayList<>();
        MigrationSource source = change.source();
        if (source != null) {
            check(source);
            commands.add(state.put(source));
        } else if (state.source() == null) {
            throw new RefusedException(Cause.ILLEGAL_OPERATION, "no migration runs; begin with triad migrate start");
        }
        if (change.topics().size() > Migration.MAX_CHANGED_TOPICS) {
            throw RefusedException.invalid("one request changes at most " + Migration.MAX_CHANGED_TOPICS + " topics");
        }
        for (MigratedTopic topic : change.topics()) {
            check(topic);
            commands.add(MigrationState.put(topic));
        }
        if (commands.stream().anyMatch(command -> command.text().length() > MAX_SETTING_CHARS)) {
            throw RefusedException.invalid(
                    "the source and each topic take at most " + MAX_SETTING_CHARS + " characters");
        }
        return commands;
    }

    private static void check(MigrationSource source) {
        int count = source.nameServers().size();
        if (count == 0 || count > MAX_NAME_SERVERS) {
            throw RefusedException.invalid(count + " NameServers, expected 1 to " + MAX_NAME_SERVERS);
        }
        for (String address : source.nameServers()) {
            Matcher parts = ADDRESS.matcher(address);
            if (!parts.matches() || Integer.parseInt(parts.group(1)) > MAX_PORT) {
                throw RefusedException.invalid("NameServer '" + address + "', expected host:port");
            }
        }
    }

    private void check(MigratedTopic topic) {
        if (topic.topic() == null || topic.stage() == null) {
            throw RefusedException.invalid("a migrated topic needs a name and a known stage");
        }
        if (topics.get(topic.topic()) == null) {
            throw new RefusedException(Cause.NO_SUCH_TOPIC, "there is no topic " + topic.topic());
        }
    }
}
