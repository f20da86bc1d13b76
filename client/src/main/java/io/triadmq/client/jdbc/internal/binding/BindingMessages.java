package io.triadmq.client.jdbc.internal.binding;

import io.triadmq.client.jdbc.internal.database.Schema;
import io.triadmq.protocol.internal.ClusterDescription;
import io.triadmq.protocol.internal.ShellWords;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the errors and warnings about a binding, with their remedies.
 *
 * @param waitingRows gives the number of the producer group's rows in words, without a query
 */
record BindingMessages(BindingRow row, List<String> nameServers, Supplier<String> waitingRows) {
    private static final String PAGE = "See docs/develop/outbox.md#the-outboxs-cluster";

    String refusal(Connection connection, BindingRules.Refusal refusal, Binding stored, ClusterView view)
            throws SQLException {
        String conflict = boundTo(stored) + ", and this instance uses " + view.describe() + ", so it sends no rows. ";
        String advice = row.adviceForCopy(connection);
        String move =
                (advice == null ? "" : "A move would send " + waitingRows.get() + " to this cluster. " + advice + " ")
                        + "To send all rows to this instance's cluster, run `" + command()
                        + " --dry-run` and follow its output, or run `" + row.statementFor(view.binding()) + "`. ";
        String wait = " runs, and for " + InstanceRows.ALIVE_MILLIS / 1_000 + " s after a crash. ";
        String remedy = switch (refusal) {
            case BOUND_ELSEWHERE -> "Check this instance's NameServer address. " + move;
            case BOUND_CLUSTER_IN_USE -> "The binding stays while an instance of the bound cluster" + wait + move;
            case OTHER_INSTANCES ->
                "A development cluster gets no rows while an instance of a non-development or unknown cluster" + wait
                        + "If that instance is gone for good, restart this one. ";
        };
        return conflict + remedy + PAGE;
    }

    String foreignBrokerGroup(String brokerGroup, ClusterDescription cluster, Binding binding) {
        return boundTo(binding) + ", but broker group " + brokerGroup + " belongs to " + ClusterView.describe(cluster)
                + ". " + PAGE;
    }

    /** Returns why a relay that sends under this binding is not protected; null if it is, or if it will soon bind by itself. */
    @Nullable
    String warning(Binding binding, ClusterView view) {
        String risk = boundTo(binding) + ", so an instance with a wrong NameServer address can take its rows. ";
        if (binding.equals(Binding.NONE) && view.needsUpgrade()) {
            return risk + "It is bound once all brokers in the routes are TriadMQ's.  " + PAGE;
        }
        return binding.equals(Binding.ANY) ? risk + PAGE : null;
    }

    private String boundTo(Binding binding) {
        return "producer group " + row.group() + " is bound to " + binding.describe();
    }

    /** Leaves out the database's URL, which may contain a password. */
    private String command() {
        String prefix = row.schema().prefix();
        return "triad outbox bind --url JDBC_URL --group " + ShellWords.quote(row.group())
                + (prefix.equals(Schema.DEFAULT_PREFIX) ? "" : " --table-prefix " + ShellWords.quote(prefix))
                + " -n " + ShellWords.quote(String.join(";", nameServers));
    }
}
