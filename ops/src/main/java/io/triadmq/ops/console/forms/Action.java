package io.triadmq.ops.console.forms;

import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Problem;
import org.jspecify.annotations.Nullable;

/**
 * An operation that the console offers, such as creating a topic. It has two steps that precede the user's
 * confirmation, and neither step changes the cluster.
 *
 * @param form builds the input form; null if the URL has all parameters
 * @param plan validates the input and returns the change to confirm, or throws {@link Problem}. It runs again when the
 *     user confirms
 * @param edits whether the form begins with the values of an existing object. The change then has only the fields that
 *     the user has edited; see {@link Form#refreshed}
 */
public record Action(@Nullable Step<Form> form, Step<Change> plan, boolean edits) {
    /** Builds a step's result from the request. May block on brokers. */
    public interface Step<T> {
        T of(ConsoleRequest request) throws InterruptedException;
    }

    public Action(@Nullable Step<Form> form, Step<Change> plan) {
        this(form, plan, /* edits= */ false);
    }

    public static Action editing(Step<Form> form, Step<Change> plan) {
        return new Action(form, plan, /* edits= */ true);
    }

    public static Action withoutForm(Step<Change> plan) {
        return new Action(null, plan);
    }

    /** This action, for operators only. A user who does not even see the whole cluster is turned away before any request. */
    public Action ofCluster() {
        return new Action(form == null ? null : ofCluster(form), ofCluster(plan), edits);
    }

    private static <T> Step<T> ofCluster(Step<T> step) {
        return request -> {
            if (!request.cluster().seesWholeClusterNow()) {
                throw Problem.forbidden("needsCluster");
            }
            return step.of(request);
        };
    }
}
