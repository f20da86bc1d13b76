package io.triadmq.broker.service.catalog.owner;

import io.triadmq.broker.service.catalog.copy.CatalogFailure;
import io.triadmq.broker.service.catalog.copy.PeerCall;
import io.triadmq.broker.service.catalog.copy.Peers;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.attribute.Attribute;
import io.triadmq.protocol.attribute.TopicAttributes;
import org.jspecify.annotations.Nullable;

/**
 * Lets each broker group check a topic's attributes before they are stored for the whole cluster. Some attributes
 * depend on a broker group's own settings.
 * {@link TopicAttributes} declares which do. Runs in the "owner", the broker group that decides all changes of topics.
 * Thread-safe; blocks.
 */
public final class AttributeChecks {

    private final Peers peers;

    public AttributeChecks(Peers peers) {
        this.peers = peers;
    }

    /**
     * Asks the broker group only if such an attribute gets a new value, so other changes still succeed while it is down.
     *
     * @param before the broker group's part of the topic; null if it has none yet
     * @param ifRefused the cause to report when the broker group refuses the attributes
     * @throws RefusedException if the broker group refuses the attributes, or does not answer
     */
    void require(String group, Topic.@Nullable Part before, TopicSettings wanted, Cause ifRefused) {
        Attribute<?> changed = TopicAttributes.ALL.stream()
                .filter(attribute -> attribute.limitingSetting().isPresent() && getsNewValue(attribute, before, wanted))
                .findFirst()
                .orElse(null);
        if (changed == null) {
            return;
        }
        try {
            CatalogFailure.await(peers.ask(group, new PeerCall.CheckAttributes(wanted)));
        } catch (RuntimeException failure) {
            Cause cause = failure instanceof RefusedException refusal
                            && refusal.outcome() instanceof Outcome.Refused<?> refused
                    ? refused.cause()
                    : Cause.NOT_READY;
            String reason = CatalogFailure.reasonOf(failure);
            if (cause == Cause.INVALID_REQUEST) {
                throw new RefusedException(ifRefused, "in broker group " + group + ", " + reason);
            }
            throw CatalogFailure.retryable("attribute " + changed.name() + " must fit the "
                    + changed.limitingSetting().orElseThrow() + " of broker group " + group
                    + ", which cannot be asked now: " + reason);
        }
    }

    private static boolean getsNewValue(Attribute<?> attribute, Topic.@Nullable Part before, TopicSettings wanted) {
        boolean unchanged = before != null
                && attribute.parse(before.settings().attributes()).equals(attribute.parse(wanted.attributes()));
        return !unchanged && !attribute.isDefault(wanted.attributes());
    }
}
