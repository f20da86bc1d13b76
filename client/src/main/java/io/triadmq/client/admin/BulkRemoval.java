package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;

/**
 * Removes many items in parts, and tracks the outcome of each. A part shares one request. If the brokers refuse it, single requests
 * find the refused items; they also serve older brokers. Every request, shared or single, directly follows a check of its items.
 *
 * <p>An outage ends the run, because each further request would wait for a timeout. An instance serves one run. Blocks.
 */
abstract class BulkRemoval<T> {
    private final AdminCalls calls;
    private final Map<T, RequestFailedException> failures = new LinkedHashMap<>();
    private final Set<T> unfinished = new LinkedHashSet<>();

    /** The items that a request may have changed, wholly or partly. Their failures count as unknown outcomes. */
    final Set<T> touched = new HashSet<>();

    BulkRemoval(AdminCalls calls) {
        this.calls = calls;
    }

    /** Returns why some of the items must stay. Changes nothing. */
    abstract Map<T, RequestFailedException> check(List<T> items);

    /** Must keep {@link #touched} up to date, also if it throws. */
    abstract void removeTogether(List<T> items);

    /** Must keep {@link #touched} up to date, also if it throws. */
    abstract void removeAlone(T item);

    /** Returns the failures. An item without one is removed, and an item with any code but OUTCOME_UNKNOWN is unchanged. */
    final Map<T, RequestFailedException> run(List<T> items, int partSize) {
        unfinished.addAll(items);
        try {
            unfinished.stream().gather(Gatherers.windowFixed(partSize)).toList().forEach(this::removePart);
        } catch (RequestFailedException outage) {
            List.copyOf(unfinished).forEach(item -> fail(item, outage));
        }
        return failures;
    }

    private void removePart(List<T> part) {
        var _ = calls.groups(); // learns the NameServers' version
        List<T> left = part;
        if (part.size() > 1 && calls.answersUnknownRequests()) {
            left = passingCheck(part);
            if (left.size() > 1 && isRemovedTogether(left)) {
                left.forEach(unfinished::remove);
                return;
            }
        }
        for (T item : left) {
            try {
                if (!passingCheck(List.of(item)).isEmpty()) {
                    removeAlone(item);
                    unfinished.remove(item);
                }
            } catch (RequestFailedException e) {
                requireRefusal(e);
                fail(item, e);
            }
        }
    }

    private List<T> passingCheck(List<T> items) {
        check(items).forEach(this::fail);
        return items.stream().filter(unfinished::contains).toList();
    }

    private boolean isRemovedTogether(List<T> items) {
        try {
            removeTogether(items);
            return true;
        } catch (RequestFailedException e) {
            requireRefusal(e);
            return false;
        }
    }

    private static void requireRefusal(RequestFailedException failure) {
        if (isOutage(failure)) {
            throw failure;
        }
    }

    /** The client has retried until its timeout, and any of the attempts may have been executed. */
    static boolean isOutage(RequestFailedException failure) {
        return CatalogCalls.leavesOutcomeOpen(failure) || failure.code() == ResponseCode.SYSTEM_BUSY;
    }

    private void fail(T item, RequestFailedException failure) {
        unfinished.remove(item);
        int codeIfUnchanged = isOutage(failure) ? ResponseCode.SERVICE_NOT_AVAILABLE : failure.code();
        failures.put(
                item,
                touched.contains(item)
                        ? new RequestFailedException(
                                TriadCode.OUTCOME_UNKNOWN,
                                failure.getMessage() + "; the deletion may have happened, wholly or partly")
                        : new RequestFailedException(codeIfUnchanged, String.valueOf(failure.getMessage())));
    }
}
