package io.triadmq.ops.console.groups;

import io.triadmq.client.MessageQueue;
import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupActivity;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.GroupSpec;
import io.triadmq.client.admin.QueueProgress;
import io.triadmq.client.admin.Teams;
import io.triadmq.ops.cluster.ConsumerSurvey;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.history.InternalNames;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.FilteredRows;
import io.triadmq.ops.console.web.Formats;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Page;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.TeamLink;
import io.triadmq.ops.console.web.Templates;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.deadletter.BlockingMessage;
import io.triadmq.protocol.deadletter.DeadLetterState;
import io.triadmq.protocol.internal.ConsumerState;
import io.triadmq.protocol.internal.GroupChoices;
import io.triadmq.protocol.message.SystemTopic;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shows the list of consumer groups, and a detail page with one consumer group's settings, members and lag.
 *
 * <p>A consumer group's page lists the 50 messages that have blocked longest. RocketMQ's clients report no busy threads
 * and running calls, and gRPC clients no call figures at all. A frozen member delays the page by about 6 s.
 */
public final class GroupPages implements Page {
    /** The details of a blocking message take a request, so the page shows only those that have blocked longest. */
    private static final int MAX_BLOCKERS = 50;

    private final Templates templates;

    public GroupPages(Templates templates) {
        this.templates = templates;
    }

    /**
     * @param agree whether all members have the same subscriptions and message model; if not, messages may be missed
     * @param lagSeconds the age of the oldest unconsumed message; null if a broker is too old to tell
     * @param openLetters null if unknown
     */
    record Group(
            String name,
            GroupState state,
            @Nullable TeamLink team,
            int members,
            long left,
            boolean agree,
            boolean paused,
            long filtered,
            @Nullable Long lagSeconds,
            List<BlockingMessage> blocking,
            @Nullable Long openLetters) {
        boolean hasBlockers() {
            return !blocking.isEmpty();
        }

        /** A long call with {@code keysInParallel} can be skipped too, but does not make its consumer group stuck. */
        boolean isBlocked() {
            return hasBlockers() && (state.value() == null || state.value() == ConsumerState.STUCK);
        }

        boolean hasOpenLetters() {
            return openLetters != null && openLetters > 0;
        }

        boolean isUnattended() {
            return state.value() == null && members == 0 && left > 0;
        }

        String retriesLink() {
            return Links.to("scheduled", SystemTopic.retryTopic(name));
        }

        String link() {
            return Links.to("groups", name);
        }

        String encoded() {
            return Links.encoded(name);
        }

        String lettersLink() {
            return Links.to("dead-letters", name);
        }
    }

    record Listing(FilteredRows<Group> list, GroupSelection selection) {}

    /** @param settings null if no broker group has any */
    record One(
            Group group,
            @Nullable GroupSpec settings,
            boolean editable,
            List<Blocker> blockers,
            List<Queue> queues,
            List<MemberRow> members) {
        boolean hasMoreBlockers() {
            return group.blocking().size() > blockers.size();
        }

        boolean readsInZone() {
            return settings != null && GroupAttributes.READ_IN_ZONE.read(settings.attributes());
        }

        /** The declared attributes that are set, without those that have their own places on the page. */
        String otherAttributes() {
            if (settings == null) {
                return "";
            }
            Map<String, String> others = new HashMap<>(settings.attributes());
            others.remove(GroupAttributes.ORDER_PER_KEY.name());
            others.remove(GroupAttributes.READ_IN_ZONE.name());
            others.remove(GroupAttributes.TEAM.name());
            others.remove(GroupChoices.RETRIES);
            return Inputs.lines(others);
        }
    }

    /**
     * A message that blocks a queue or a key.
     *
     * @param details null if they cannot be read
     */
    record Blocker(
            String topic,
            String place,
            String duration,
            @Nullable BlockerDetails details,
            String skipLink) {
        static Blocker of(Admin admin, String group, BlockingMessage message) {
            MessageQueue queue = new MessageQueue(message.topic(), message.brokerName(), message.queueId());
            return new Blocker(
                    message.topic(),
                    message.brokerName() + ":" + message.queueId() + ":" + message.queueOffset(),
                    Formats.duration(message.seconds() * 1_000),
                    BlockerDetails.read(admin, group, queue, message.queueOffset())
                            .orElse(null),
                    Links.skip(group, queue, message.queueOffset()));
        }
    }

    /** @param ownersKnown whether a queue without {@code owners} really has no consumer */
    record Queue(QueueProgress progress, List<String> owners, boolean ownersKnown) {
        MessageQueue queue() {
            return progress.queue();
        }

        String topicLink() {
            return Links.to("topics", queue().topic());
        }

        @Nullable
        Long lagSeconds() {
            return longestLagSeconds(List.of(progress));
        }

        /** When the last consumed message was stored. Brokers do not know when it was consumed. */
        @Nullable
        Instant consumedUpTo() {
            return progress.lastConsumedMillis() == 0 ? null : Instant.ofEpochMilli(progress.lastConsumedMillis());
        }
    }

    @Override
    public Reply answer(ConsoleRequest request) throws InterruptedException {
        Admin admin = request.admin();
        Set<String> paused = admin.consumerGroups().paused();
        Map<String, Long> filtered = admin.consumerGroups().filteredOut();
        Optional<Teams> teams = ClusterClient.ifAvailable(admin::teams);
        String name = request.pathSegment(1);
        ConsumerSurvey survey = request.cluster().consumerStates(name.isEmpty() ? null : name);
        if (!name.isEmpty()) {
            request.cluster().requireGetOnGroup(name);
            List<QueueProgress> progress = admin.consumerGroups().availableProgress(name, null);
            return templates.page(
                    request,
                    "group",
                    one(
                            group(admin, name, GroupState.of(survey, name, request), progress, paused, filtered, teams),
                            progress,
                            request));
        }
        List<String> names = admin
                .permissions()
                .groupsWithGet(admin.consumerGroups().names())
                .stream()
                .filter(each -> InternalNames.isConsumerGroup(each) == request.wantsSystem())
                .toList();
        GroupSelection selection =
                GroupSelection.of(request, teams.<Set<String>>map(Teams::names).orElse(Set.of()));
        List<String> selected = selection.apply(
                names, each -> teams.map(all -> all.ofConsumerGroup(each)).orElse(""), survey);
        FilteredRows<Group> groups = FilteredRows.among(selected, Function.identity(), request)
                .map(each -> group(
                        admin,
                        each,
                        GroupState.of(survey, each, request),
                        admin.consumerGroups().availableProgress(each, null),
                        paused,
                        filtered,
                        teams));
        return templates.page(request, "groups", new Listing(groups, selection));
    }

    private static One one(Group group, List<QueueProgress> progress, ConsoleRequest request) {
        Admin admin = request.admin();
        String name = group.name();
        GroupSpec settings = GroupChanges.settingsOf(admin, name).orElse(null);
        if (settings != null || !progress.isEmpty()) {
            request.cluster().sampler().watchConsumerGroup(name);
        }
        GroupActivity activity = admin.liveConsumers().activity(name);
        List<Blocker> blockers = group.blocking().stream()
                .sorted(Comparator.comparingLong(BlockingMessage::seconds).reversed())
                .limit(MAX_BLOCKERS)
                .map(message -> Blocker.of(admin, name, message))
                .toList();
        List<Queue> queues = progress.stream()
                .map(each -> new Queue(each, activity.owners(each.queue()), activity.ownersKnown()))
                .toList();
        return new One(
                group,
                settings,
                settings != null && !InternalNames.isConsumerGroup(name),
                blockers,
                queues,
                activity.members().stream().map(MemberRow::of).toList());
    }

    private static Group group(
            Admin admin,
            String name,
            GroupState state,
            List<QueueProgress> progress,
            Set<String> paused,
            Map<String, Long> filtered,
            Optional<Teams> teams) {
        List<GroupMember> members = admin.consumerGroups().members(name);
        Optional<Long> openLetters = ClusterClient.ifAvailable(() -> admin.deadLetters().queues(name).stream()
                .mapToLong(queue -> queue.count(DeadLetterState.OPEN))
                .sum());
        return new Group(
                name,
                state,
                TeamLink.of(teams.map(all -> all.ofConsumerGroup(name)).orElse("")),
                members.size(),
                progress.stream().mapToLong(QueueProgress::lag).sum(),
                GroupMember.agree(members),
                paused.contains(name),
                filtered.getOrDefault(name, 0L),
                longestLagSeconds(progress),
                admin.consumerGroups().blockingMessages(name),
                openLetters.orElse(null));
    }

    /** Null if the lag of any queue is unknown. */
    private static @Nullable Long longestLagSeconds(List<QueueProgress> queues) {
        long longest = 0;
        for (QueueProgress queue : queues) {
            Optional<Duration> lag = queue.lagTime();
            if (lag.isEmpty()) {
                return null;
            }
            longest = Math.max(longest, lag.get().toSeconds());
        }
        return longest;
    }
}
