package io.triadmq.ops.cli.access;

import io.triadmq.client.admin.Users;
import io.triadmq.ops.cli.input.DryRunOption;
import io.triadmq.ops.cli.output.CountProgress;
import io.triadmq.ops.cli.output.Terminal;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.env.Environment;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Stores many users or rules at one node with few requests, and prints each change once it is made. */
final class AccountWriter {
    /**
     * The change of one account.
     *
     * @param shared the change as a part of a shared request; null if it cannot be one
     * @param alone makes the change with requests of its own, also after the brokers have refused the shared one
     */
    record Change(String description, AccountList.@Nullable Account shared, Runnable alone) {}

    /** Accounts that change concurrently. The brokers still make the changes in turn, but their audit records share fsyncs. */
    private static final int MAX_IN_FLIGHT = 16;

    private final CommandSpec command;
    private final DryRunOption dryRun;
    private final Users users;

    AccountWriter(CommandSpec command, DryRunOption dryRun, Users users) {
        this.command = command;
        this.dryRun = dryRun;
        this.users = users;
    }

    /** Makes the changes that can share requests first. */
    void write(String address, List<Change> changes, boolean replacesRules) {
        CountProgress progress = new CountProgress(command, "storing", changes.size(), "accounts");
        List<Change> sharing =
                changes.stream().filter(change -> change.shared() != null).toList();
        Iterator<Change> unreported = sharing.iterator();
        long done = 0;
        for (AccountList list : AccountList.split(
                sharing.stream()
                        .map(change -> Objects.requireNonNull(change.shared()))
                        .toList(),
                replacesRules)) {
            boolean stored = list.accounts().size() > 1 && !dryRun.isGiven() && users.putAllAt(address, list);
            for (int i = 0; i < list.accounts().size(); i++) {
                Change change = unreported.next();
                dryRun.run(change.description(), stored ? () -> {} : change.alone()::run);
                progress.update(++done);
            }
        }
        List<Change> singles =
                changes.stream().filter(change -> change.shared() == null).toList();
        for (List<Change> part :
                singles.stream().gather(Gatherers.windowFixed(MAX_IN_FLIGHT)).toList()) {
            makeConcurrently(part);
            done += part.size();
            progress.update(done);
        }
    }

    /** Waits for all changes and prints those that were made. Then throws the first failure, if any. */
    private void makeConcurrently(List<Change> changes) {
        Environment environment = Environment.current();
        List<CompletableFuture<Void>> running = changes.stream()
                .map(change -> CompletableFuture.runAsync(
                        dryRun.isGiven() ? () -> {} : change.alone(),
                        task -> environment.newThread("account-writer", task).start()))
                .toList();
        RuntimeException failure = null;
        for (int i = 0; i < changes.size(); i++) {
            try {
                environment.join(running.get(i));
                dryRun.say(changes.get(i).description());
            } catch (CompletionException e) {
                RuntimeException cause = e.getCause() instanceof RuntimeException thrown ? thrown : e;
                if (failure == null) {
                    failure = cause;
                } else {
                    Terminal.inform(
                            command, "may not have " + changes.get(i).description() + ": " + cause.getMessage());
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
