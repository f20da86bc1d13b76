package io.triadmq.ops.console;

import io.triadmq.client.admin.Admin;
import io.triadmq.client.admin.GroupMember;
import io.triadmq.client.admin.QueueProgress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** All consumer groups, and how far one of them is. */
final class GroupPages implements Page {
    private final Admin admin;
    private final Templates templates;

    GroupPages(Admin admin, Templates templates) {
        this.admin = admin;
        this.templates = templates;
    }

    /** @param agree whether all members want the same messages; if not, the group misses some */
    record Group(String name, int members, long left, boolean agree, boolean paused, long filtered) {
        String link() {
            return Links.to("groups", name);
        }

        String lettersLink() {
            return Links.to("dead-letters", name);
        }
    }

    record One(Group group, List<Queue> queues, List<GroupMember> members) {}

    record Queue(
            String topic,
            String broker,
            int number,
            long end,
            long saved,
            long left,
            @Nullable Instant lastConsumed) {
        static Queue of(QueueProgress progress) {
            return new Queue(
                    progress.queue().topic(),
                    progress.queue().brokerName(),
                    progress.queue().queueId(),
                    progress.endOffset(),
                    progress.savedOffset(),
                    progress.lag(),
                    progress.lastConsumedMillis() == 0 ? null : Instant.ofEpochMilli(progress.lastConsumedMillis()));
        }
    }

    @Override
    public Reply answer(Visit visit) {
        Set<String> paused = admin.consumerGroups().paused();
        Map<String, Long> filtered = admin.consumerGroups().filteredOut();
        String name = visit.word(1);
        if (!name.isEmpty()) {
            List<QueueProgress> progress = admin.progress(name, null);
            List<GroupMember> members = admin.consumerGroups().members(name);
            Group group = group(name, progress, members, paused, filtered);
            return templates.page(
                    visit,
                    "group",
                    new One(group, progress.stream().map(Queue::of).toList(), members));
        }
        Found<Group> groups = Found.among(admin.consumerGroups().names(), Function.identity(), visit)
                .map(each -> group(
                        each, admin.progress(each, null), admin.consumerGroups().members(each), paused, filtered));
        return templates.page(visit, "groups", groups);
    }

    private static Group group(
            String name,
            List<QueueProgress> progress,
            List<GroupMember> members,
            Set<String> paused,
            Map<String, Long> filtered) {
        return new Group(
                name,
                members.size(),
                progress.stream().mapToLong(QueueProgress::lag).sum(),
                GroupMember.agree(members),
                paused.contains(name),
                filtered.getOrDefault(name, 0L));
    }
}
