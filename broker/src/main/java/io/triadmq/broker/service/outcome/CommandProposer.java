package io.triadmq.broker.service.outcome;

import io.triadmq.broker.store.entry.CommandResult;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.sequencer.Proposals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Proposes replicated commands for a service and reports each result as an {@link Outcome}. Callbacks run on the apply thread or
 * another internal thread and must not block. Thread-safe.
 */
public final class CommandProposer {
    private final Proposals proposals;
    private final ProposalOutcomes outcomes;

    public CommandProposer(Proposals proposals, ProposalOutcomes outcomes) {
        this.proposals = proposals;
        this.outcomes = outcomes;
    }

    public void propose(GroupCommand command, Consumer<? super Outcome<CommandResult>> done) {
        proposals.propose(command, outcome -> done.accept(outcomes.of(outcome)));
    }

    /** Proposes all commands at once. When all have ended, reports their {@linkplain Outcome#ofBoth common outcome}. */
    public void proposeAll(List<? extends GroupCommand> commands, Consumer<Outcome<?>> done) {
        List<CompletableFuture<Outcome<?>>> each = new ArrayList<>();
        inOneEntry(() -> commands.forEach(command -> {
            CompletableFuture<Outcome<?>> one = new CompletableFuture<>();
            each.add(one);
            propose(command, one::complete);
        }));
        CompletableFuture<Outcome<?>> all = CompletableFuture.completedFuture(Outcome.done(commands.size()));
        for (CompletableFuture<Outcome<?>> one : each) {
            all = all.thenCombine(one, Outcome::ofBoth);
        }
        var unused = all.thenAccept(done);
    }

    /** See {@link Proposals#inOneEntry}. */
    public void inOneEntry(Runnable work) {
        proposals.inOneEntry(work);
    }

    public ProposalOutcomes outcomes() {
        return outcomes;
    }
}
