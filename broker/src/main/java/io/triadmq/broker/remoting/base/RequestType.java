package io.triadmq.broker.remoting.base;

import io.triadmq.broker.cluster.messaging.forward.RetrySafety;
import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The one declaration of a request code: its audit record, rights, retry safety, thread and handler. The builder has one step for each, so
 * a declaration that omits one does not compile.
 *
 * @param <F> the request family, which holds what its handlers need
 * @param audits one for each action that the codes stand for; empty for a request that leaves no audit record
 * @param answerOnly the request only asks for something, so the broker drops it when it is one-way
 * @param before wraps the placed handler in a step that runs on the receiving node, before any forwarding
 */
public record RequestType<F>(
        List<Integer> codes,
        List<Audit> audits,
        boolean answerOnly,
        AccessRule access,
        RetrySafety retry,
        Placement placement,
        BiFunction<F, RequestHandler, RequestHandler> before,
        BiFunction<F, Viewers, RequestHandler> handler) {

    /** The first audit, or null. A refused request to which it does not apply is recorded as a missing right. */
    public @Nullable Audit audit() {
        return audits.isEmpty() ? null : audits.get(0);
    }

    /** Starts the declaration of codes with which an operator or a tool changes something. They share a handler. */
    public static AccessStep change(Audit audit, Integer... codes) {
        return change(List.of(audit), codes);
    }

    /** For codes whose action depends on the request. At most one of the audits may apply to a request. */
    public static AccessStep change(List<Audit> audits, Integer... codes) {
        return start(List.of(codes), audits, /* answerOnly= */ false);
    }

    /** For the routine work of producers, consumers and nodes, which leaves no audit record. */
    public static AccessStep traffic(Integer... codes) {
        return start(List.of(codes), List.of(), /* answerOnly= */ false);
    }

    /** For codes that change nothing. */
    public static AccessStep read(Integer... codes) {
        return traffic(codes);
    }

    /** As {@link #read}, for codes that have no body and may wait for their answer. */
    public static AccessStep query(Integer... codes) {
        return start(List.of(codes), List.of(), /* answerOnly= */ true);
    }

    private static AccessStep start(List<Integer> codes, List<Audit> audits, boolean answerOnly) {
        return access -> retry -> placement -> new HandlerStep(codes, audits, answerOnly, access, retry, placement);
    }

    /** First step: who may send the request. */
    public interface AccessStep {
        RetryStep requires(AccessRule access);

        default RetryStep requires(Rights rights) {
            return requires(AccessRule.users(rights));
        }
    }

    /** Second step: whether a node may retry the request. */
    public interface RetryStep {
        PlacementStep retry(RetrySafety retry);
    }

    /** Third step: where the handler runs. */
    public interface PlacementStep {
        HandlerStep runs(Placement placement);
    }

    /** Last step: the handler. */
    public record HandlerStep(
            List<Integer> codes,
            List<Audit> audits,
            boolean answerOnly,
            AccessRule access,
            RetrySafety retry,
            Placement placement) {
        public <F> RequestType<F> handledBy(Function<F, RequestHandler> handler) {
            return handledBy((family, placed) -> placed, handler);
        }

        public <F> RequestType<F> handledBy(
                BiFunction<F, RequestHandler, RequestHandler> before, Function<F, RequestHandler> handler) {
            return new RequestType<>(
                    codes, audits, answerOnly, access, retry, placement, before, (family, _) -> handler.apply(family));
        }

        /** For a request whose rights have a {@linkplain AccessRule#orPart part}. */
        public <F> RequestType<F> listedBy(Function<F, ListHandler> handler) {
            return new RequestType<>(
                    codes,
                    audits,
                    answerOnly,
                    access,
                    retry,
                    placement,
                    (_, placed) -> placed,
                    (family, viewers) -> viewers.serving(handler.apply(family)));
        }
    }
}
