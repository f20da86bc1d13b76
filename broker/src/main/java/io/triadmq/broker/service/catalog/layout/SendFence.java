package io.triadmq.broker.service.catalog.layout;

import io.triadmq.broker.service.catalog.copy.KeyedTopics;
import io.triadmq.broker.service.catalog.copy.MembershipState;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.catalog.Catalog;
import io.triadmq.broker.store.catalog.LocalRecord;
import io.triadmq.broker.store.catalog.Topic;
import io.triadmq.broker.store.entry.SendRequest;
import io.triadmq.broker.store.model.NameChange;
import io.triadmq.broker.store.model.OrderKey;
import io.triadmq.broker.store.model.TopicSettings;
import io.triadmq.protocol.layout.QueueLayout;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a send that would put a key into another queue than the topic's layout prescribes. A producer with an
 * outdated route thus cannot reorder a key's messages.
 *
 * <p>The layout is the list of queues that sharding keys are hashed over, and comes from the catalog, the cluster-wide
 * metadata. Keyed sends are also refused during a change of the layout: from its announcement (the "seal") until this
 * broker group has recorded its queues' end offsets (the "barrier"). Thread-safe.
 */
public final class SendFence {

    private final MembershipState membershipState;
    private final Catalog catalog;
    private final LayoutStore store;
    private final KeyedTopics keyed;
    private final Lock admission;

    public SendFence(
            MembershipState membershipState,
            Catalog catalog,
            LayoutStore store,
            KeyedTopics keyed,
            SendAdmission admission) {
        this.keyed = keyed;
        this.admission = admission.sendLock();
        this.membershipState = membershipState;
        this.catalog = catalog;
        this.store = store;
    }

    /**
     * On the leader: runs {@code propose} unless the send is fenced.
     *
     * @return the refusal, or null
     */
    public <T> @Nullable Outcome<T> admit(String topic, int queueId, QueueChoice choice, Runnable propose) {
        if (choice == QueueChoice.Plain.ANY) {
            propose.run();
            return null;
        }
        admission.lock();
        try {
            Outcome<T> refusal = refusalOf(topic, queueId, choice);
            if (refusal == null) {
                Topic shared = choice instanceof QueueChoice.Plain ? null : catalog.topic(topic);
                if (shared != null) {
                    keyed.mark(shared);
                }
                propose.run();
            }
            return refusal;
        } finally {
            admission.unlock();
        }
    }

    /**
     * Whether {@link #admit} will direct the producer to another broker group. That refusal helps the producer more
     * than any other.
     */
    public boolean redirects(String name, QueueChoice choice) {
        Topic topic = catalog.topic(name);
        String layout = topic != null ? topic.layout() : store.get(name).layout();
        return !(choice instanceof QueueChoice.Plain)
                && !layout.isEmpty()
                && QueueLayout.parse(layout).queuesIn(membershipState.group()) == 0;
    }

    /** As {@link #admit}, for a send that will not be proposed. */
    public <T> @Nullable Outcome<T> refusalOf(String name, int queueId, QueueChoice choice) {

        Topic topic = catalog.topic(name);
        if (topic == null || choice == QueueChoice.Plain.ANY) {
            return null;
        }
        LayoutState local = topic.move().epoch() == 0 ? LayoutState.NONE : store.get(name);
        boolean lacksBarrier = local.epoch() < topic.move().epoch();
        Topic.Seal seal = topic.seal();
        if (choice == QueueChoice.Plain.UNSTATED) {
            boolean paused = local.pauseMillis() > 0
                    || (seal != null && seal.pauseMillis() > 0)
                    || (lacksBarrier && topic.move().pauseMillis() > 0);
            return queueId < 0 ? null : refusalOfUnstated(topic, queueId, paused);
        }
        if (!membershipState.isStoreConfirmed()) {
            return Outcome.refused(
                    Cause.LAYOUT_CHANGING,
                    membershipState.group()
                            + " was restored or recovered, and takes keyed sends when it has reached the catalog's owner; see triad status");
        }
        if (seal != null || lacksBarrier) {
            return Outcome.refused(Cause.LAYOUT_CHANGING, "the queues of topic " + name + " are changing");
        }
        if (topic.layout().isEmpty()) {
            return Outcome.refused(Cause.FORBIDDEN, "no broker group has a write queue for topic " + name);
        }
        if (choice instanceof QueueChoice.MovedName moved) {
            // This copy of the catalog is behind, or the name has moved back and may have a later message here.
            return MovedNames.belongsTo(membershipState.group(), topic, moved.name())
                    ? Outcome.refused(Cause.LAYOUT_CHANGING, "the queues of topic " + name + " are changing")
                    : null;
        }
        QueueLayout layout;
        if (choice instanceof QueueChoice.FromLayout from) {
            layout = layoutFor(topic, from.route());
            if (layout.equals(from.used())) {
                return null;
            }
        } else {
            layout = QueueLayout.parse(topic.layout());
            if (new QueueLayout.Slot(membershipState.group(), queueId)
                    .equals(layout.slotOf(((QueueChoice.ByKey) choice).key()))) {
                return null;
            }
        }
        return Outcome.refused(Cause.LAYOUT_CHANGED, layout.asRefusal());
    }

    private <T> @Nullable Outcome<T> refusalOfUnstated(Topic topic, int queueId, boolean paused) {
        if (paused) {
            return Outcome.refused(
                    Cause.FORBIDDEN,
                    "the queues of topic " + topic.name()
                            + " are changing. To keep each key's order, it takes no messages from RocketMQ's producers until all have read the new route");
        }
        return topic.move().epoch() > 0
                        && queueId >= QueueLayout.parse(topic.layout()).queuesIn(membershipState.group())
                ? Outcome.refused(
                        Cause.FORBIDDEN,
                        "queue " + queueId + " of " + membershipState.group() + " takes no messages for topic "
                                + topic.name() + ", whose queues are " + topic.layout())
                : null;
    }

    /**
     * The layout that a producer must use. During a migration, the topic also has queues in RocketMQ's brokers, and
     * only the producer's route names those queues.
     */
    private QueueLayout layoutFor(Topic topic, QueueLayout route) {
        if (route.toString().equals(topic.layout())) {
            return route;
        }
        QueueLayout own = QueueLayout.parse(topic.layout());
        Map<String, Integer> queues = new TreeMap<>(route.withoutEmptyGroups().queues());
        queues.keySet().removeAll(catalog.cluster().members().keySet());
        if (queues.isEmpty() || topic.move().epoch() > 0 || catalog.orderEntry(topic.name()) != null) {
            return own;
        }
        queues.putAll(own.queues());
        return new QueueLayout(queues);
    }

    /**
     * Refuses a send whose key has a pending half message in its former queue. Sends of TriadMQ's client are exempt,
     * because apply makes them wait in the log. Also refuses a named message of another broker group.
     *
     * @throws RefusedException if the producer must retry later
     */
    public void requireKeyHere(TopicSettings topic, QueueChoice choice, SendRequest send) {
        SendRequest.Later later = send.later();
        NameChange named = later == null ? null : later.named();
        if (named != null && !(choice instanceof QueueChoice.MovedName)) {
            requireOwnName(topic, NameChange.withoutLane(named.name()));
        }
        LocalRecord.Hold hold = catalog.hasHolds() ? catalog.hold(topic.id()) : null;
        SendRequest.Half half = send.half();
        boolean waitsInLog = half == null ? send.keyOrder() : half.untilResolved();
        if (hold != null
                && !waitsInLog
                && later == null
                && !(choice instanceof QueueChoice.Plain)
                && send.messages().stream()
                        .anyMatch(message -> hold.keys().contains(OrderKey.ofRecord(message.record(), 0)))) {
            throw new RefusedException(
                    Cause.LAYOUT_CHANGING,
                    "the key has moved to another queue of " + topic.name()
                            + ", and waits for a transaction from before that");
        }
    }

    /**
     * Refuses a named delayed message whose name hashes to another broker group. A later cancel would look there, and
     * miss the message.
     */
    private void requireOwnName(TopicSettings local, String name) {
        Topic topic = catalog.hasOwner() ? catalog.topic(local.name()) : null;
        if (topic != null && !MovedNames.belongsTo(membershipState.group(), topic, name)) {
            throw new RefusedException(
                    Cause.ILLEGAL_MESSAGE,
                    "the name " + name + " does not belong to " + membershipState.group() + " in the queues "
                            + topic.layout() + " of topic " + topic.name()
                            + "; a topic that still has queues in RocketMQ's brokers takes no named messages");
        }
    }
}
