package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.Quota;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * Rate limits of users and topics. They belong to the {@link ClusterCatalog}; each broker group counts by itself. Every call blocks
 * and throws {@link RequestFailedException} when it fails. Thread-safe.
 */
public final class Quotas {
    private final AdminCalls calls;

    Quotas(AdminCalls calls) {
        this.calls = calls;
    }

    /** All quotas, by broker group. */
    public SortedMap<String, List<Quota>> all() {
        return calls.catalog()
                .readEach(group -> BodyCodec.decodeList(
                        call(group, () -> Command.request(TriadCode.LIST_QUOTAS), "the quotas")
                                .body(),
                        Quota.class));
    }

    /** Creates a quota, or changes the limits that {@code quota} sets. */
    public void put(Quota quota) {
        everywhere(
                () -> Command.request(TriadCode.PUT_QUOTA).withBody(quota.toJson()),
                "quota of " + quota.kind() + " " + quota.name());
    }

    /**
     * Deletes a quota, if there is one.
     *
     * @param kind {@link Quota#USER} or {@link Quota#TOPIC}
     */
    public void delete(String kind, String name) {
        everywhere(
                () -> Command.request(TriadCode.DELETE_QUOTA).with("kind", kind).with("name", name),
                "deleting the quota of " + kind + " " + name);
    }

    private void everywhere(Supplier<Command> request, String what) {
        calls.catalog().changeWith(group -> call(group, () -> CatalogCalls.awaiting(request.get()), what), what);
    }

    private Command call(String group, Supplier<Command> request, String what) {
        return AdminCalls.require(calls.ask(group, request), what + " in group " + group);
    }
}
