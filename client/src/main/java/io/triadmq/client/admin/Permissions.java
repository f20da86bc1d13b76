package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicList;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.internal.PermittedField;
import io.triadmq.protocol.message.SystemTopic;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the brokers what this client's user may see, so that a tool causes no refusal. The answers enforce nothing: the brokers check
 * every request. Calls block and throw {@link RequestFailedException} when they fail. Thread-safe.
 *
 * <p>A user without rights on the cluster sees a topic in the list, with its settings and team, if it has Get, Sub or
 * Pub on the topic. Get on the topic adds its size, traffic, problems and transactions, and the names of its consumer
 * groups. Get or Sub shows its scheduled messages, and a message by its id. Get on a consumer group shows it in the
 * list, with its settings, lag and filter counts. Get or Sub shows its state, problems and dead letters. A listener's
 * error needs Get or Sub on both the consumer group and the message's topic. The trash shows a name on which the user
 * has Delete. Get or List on {@code Topic:*} or {@code Group:*} allows the whole list.
 *
 * <p>Such a user sees no node's settings, disk use or traffic, no producers, users, quotas or failovers, and no audit
 * trail, and cannot resolve a transaction. The tools refuse a name on which the user has no right at all before they
 * look it up, so another team's name gets the same answer as an unused one.
 *
 * <p>A broker before 0.8.0 refuses a part of a list. The tools then ask it for each permitted topic and consumer group,
 * and the refusals go to the audit trail. With such a broker, the user cannot list the trash or the transactions, and a
 * team's verdict can be {@code UNKNOWN}.
 */
public final class Permissions {
    private static final Logger LOG = LoggerFactory.getLogger(Permissions.class);

    private static final String GET = "Get";
    private static final String ANY_ACTION = "Pub,Sub,Create,Update,Delete,Get";

    private final AdminCalls calls;

    /** @param exact false if a broker before 0.8.0 has answered, which knows only existing names, and takes Sub or Pub for Get on a topic */
    private record Verdict(Set<String> permitted, boolean exact, boolean listsAll, boolean mayUpdateCluster) {}

    Permissions(AdminCalls calls) {
        this.calls = calls;
    }

    /**
     * Chooses what a user without Get on the cluster gets for a list of the whole cluster: by default a refusal, or else the part that
     * the user may see. That concerns the lists of topics, consumer groups, teams, dead letters, scheduled messages, transactions and
     * the trash, the traffic figures, and the search for an id in all topics. A name that such a list lacks may still exist.
     */
    public void listOnlyPermitted(boolean on) {
        calls.listOnlyPermitted(on);
    }

    /** Those of these topics on which the user has Get, in their order. */
    public List<String> topicsWithGet(Collection<String> topics) {
        return topics.stream()
                .filter(ask(/* groups= */ false, GET, topics).permitted()::contains)
                .toList();
    }

    /** Those of these consumer groups on which the user has Get, in their order. */
    public List<String> groupsWithGet(Collection<String> groups) {
        return groups.stream()
                .filter(ask(/* groups= */ true, GET, groups).permitted()::contains)
                .toList();
    }

    /** Whether the user lacks Get on a topic, which need not exist. False if the brokers cannot tell. */
    public boolean lacksGetOnTopic(String topic) {
        return lacks(/* groups= */ false, GET, topic);
    }

    /** As {@link #lacksGetOnTopic}, for a consumer group. */
    public boolean lacksGetOnGroup(String group) {
        return lacks(/* groups= */ true, GET, group);
    }

    /** As {@link #lacksGetOnTopic}, for the search by key, which needs Sub or Get. */
    public boolean cannotSearch(String topic) {
        return lacks(/* groups= */ false, "Get,Sub", topic);
    }

    /**
     * Whether the user has no right at all on a topic, which need not exist, and may not list all topics. A tool then refuses the
     * name before it looks the name up, so that the answer does not depend on other teams' topics. False if no broker tells.
     */
    public boolean hidesTopic(String topic) {
        return hides(/* groups= */ false, topic);
    }

    /** As {@link #hidesTopic}, for a consumer group. A right to work with its dead letters counts too. */
    public boolean hidesGroup(String group) {
        return hides(/* groups= */ true, group)
                && lacks(/* groups= */ false, "Sub,Update,Get", SystemTopic.deadLetterTopic(group));
    }

    /** Whether the lists of topics are whole for this user. */
    public boolean listsAllTopics() {
        return ask(/* groups= */ false, GET, List.of(SystemTopic.SELF_TEST)).listsAll();
    }

    /** Whether the lists of consumer groups are whole for this user. The brokers say so with the answer for any name. */
    public boolean listsAllGroups() {
        return ask(/* groups= */ true, GET, SystemTopic.TOOL_GROUPS).listsAll();
    }

    private boolean hides(boolean groups, String name) {
        try {
            Verdict verdict = ask(groups, ANY_ACTION, List.of(name));
            return !verdict.listsAll()
                    && !verdict.mayUpdateCluster()
                    && !verdict.permitted().contains(name);
        } catch (RequestFailedException e) {
            LOG.debug("the rights on {} are unknown: {}", name, e.getMessage());
            return false;
        }
    }

    private boolean lacks(boolean groups, String actions, String name) {
        Verdict verdict = ask(groups, actions, List.of(name));
        return verdict.exact() && !verdict.permitted().contains(name);
    }

    /** Removes the topics that the user has nothing to do with. Names are public, so all stay if no broker tells. */
    void retainListed(Set<String> topics) {
        try {
            Verdict verdict = ask(/* groups= */ false, "Get,Sub,Pub", topics);
            if (verdict.exact() && !verdict.listsAll()) {
                topics.retainAll(verdict.permitted());
            }
        } catch (RequestFailedException e) {
            LOG.debug("the list has all topics: {}", e.getMessage());
        }
    }

    /** Rules do not apply to an unsigned request: the brokers allow it everything or nothing. */
    private Verdict ask(boolean groups, String actions, Collection<String> names) {
        Verdict everything = new Verdict(
                new HashSet<>(names), /* exact= */ true, /* listsAll= */ true, /* mayUpdateCluster= */ true);
        if (!calls.signs() || names.isEmpty()) {
            return everything;
        }
        byte[] body = new TopicList(new TreeSet<>(names)).toJson();
        Supplier<Command> request = () -> Command.request(TriadCode.LIST_PERMITTED_NAMES)
                .with("groups", Boolean.toString(groups))
                .with(PermittedField.ACTIONS, actions)
                .withBody(body);
        CatalogCalls catalog = calls.catalog();
        Command answer = CatalogCalls.ifPermitted(
                        () -> catalog.askAny(catalog.registered(), request, "the user's rights"))
                .orElse(null);
        if (answer == null) {
            return everything; // the brokers do not know the request, or refuse the user, as the next request will show
        }
        Set<String> permitted =
                new HashSet<>(BodyCodec.decode(answer.body(), TopicList.class).topicList());
        boolean exact = answer.fields().get(PermittedField.ACTIONS) != null;
        if (!exact) {
            permitted.addAll(groups ? new Users(calls).permittedGroups() : new Users(calls).permittedTopics());
        }
        return new Verdict(
                permitted,
                exact,
                answer.fields().booleanOr(PermittedField.LISTS_ALL, false),
                answer.fields().booleanOr(PermittedField.UPDATES_CLUSTER, true));
    }
}
