package io.triadmq.broker.remoting.catalog;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Peers;
import io.triadmq.broker.service.catalog.topic.GroupValidator;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.CatalogRecord;
import io.triadmq.broker.store.model.Feature;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes the request that declares a lane depend on all broker groups. A broker group that lacks the lane would give its messages to the
 * parent. Runs in the catalog's owner. Thread-safe.
 */
public final class LaneRequests {
    private final Catalog catalog;
    private final Peers peers;

    public LaneRequests(Catalog catalog, Peers peers) {
        this.catalog = catalog;
        this.peers = peers;
    }

    /** Whether the request creates a lane, or switches lanes on. */
    boolean addsLanes(Command request) {
        return groupsIn(request).stream().anyMatch(config -> {
            CatalogRecord.ConsumerGroup known = catalog.group(config.groupName());
            return known == null ? declaresLanes(config) : !known.settings().hasLanes() && switchesOn(config);
        });
    }

    /**
     * Whether the request may succeed only when all broker groups have applied it: it adds lanes, or repeats a request that did. A
     * change of other settings, such as a pause, must work while a broker group is down. Call it before the request runs.
     */
    boolean needsAllBrokerGroups(Command request) {
        if (groupsIn(request).stream().noneMatch(LaneRequests::declaresLanes)) {
            return false;
        }
        FieldChange change = FieldChange.in(request);
        return addsLanes(request)
                || (change != null
                        && (change.changed().isEmpty()
                                || change.changed().stream()
                                        .anyMatch(field -> field.endsWith(GroupAttributes.LANE_OF.name()))));
    }

    private static boolean declaresLanes(SubscriptionGroupConfig config) {
        return !GroupValidator.requested(config, GroupAttributes.LANE_OF).isEmpty() || switchesOn(config);
    }

    private static boolean switchesOn(SubscriptionGroupConfig config) {
        return Boolean.parseBoolean(GroupValidator.requested(config, GroupAttributes.LANES));
    }

    /** The body of UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST. */
    record GroupList(@Nullable List<SubscriptionGroupConfig> groupConfigList) implements Body {}

    static List<SubscriptionGroupConfig> groupsIn(Command request) {
        return switch (request.code()) {
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP ->
                List.of(BodyCodec.decode(request.body(), SubscriptionGroupConfig.class));
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST ->
                Objects.requireNonNullElse(
                        BodyCodec.decode(request.body(), GroupList.class).groupConfigList(), List.of());
            default -> List.of();
        };
    }

    /** Refuses unless every broker group answers that it allows lanes. Blocks. */
    void requireAllReady() {
        Set<String> members = catalog.cluster().active();
        Map<String, Boolean> answers = CatalogFailure.await(peers.askAll(members, new PeerCall.AllowsLanes()));
        for (String member : members) {
            Boolean allows = answers.get(member);
            if (allows == null) {
                throw RefusedException.invalid("lanes need every broker group, but " + member
                        + " does not answer or runs an older release, so nothing is changed; see triad status");
            }
            if (!allows) {
                throw RefusedException.invalid("lanes need feature level " + Feature.LANES.level() + " in broker group "
                        + member + "; run triad upgrade finalize");
            }
        }
    }

    /** The response if the change is stored, but some broker groups have not applied it. */
    static Command notEverywhere(Command request, Set<String> pending) {
        return Command.response(
                request,
                ResponseCode.SYSTEM_ERROR,
                "the change is stored, but " + String.join(", ", pending)
                        + " has not applied it, and still ignores the lane; send no message with the lane until a repetition of this request succeeds");
    }
}
