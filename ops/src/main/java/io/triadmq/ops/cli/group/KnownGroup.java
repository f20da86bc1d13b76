package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.message.SystemTopic;

/** Tells a consumer group about which there is nothing to say from one that nobody knows, which is mostly a slip of the pen. */
public final class KnownGroup {
    private KnownGroup() {}

    /** @throws CommandFailure if a group has no settings, offsets, members, retries or dead letters */
    public static void require(Admin admin, String group) {
        if (!isKnown(admin, group)) {
            throw missing(group);
        }
    }

    private static boolean isKnown(Admin admin, String group) {
        try {
            return admin.topic(SystemTopic.deadLetterTopic(group)).isPresent()
                    || hasOffsets(admin, group)
                    || !admin.consumerGroups().members(group).isEmpty()
                    || exists(admin, group);
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return true; // who may read dead letters need not be allowed to ask for groups
        }
    }

    /**
     * @throws CommandFailure if there is nothing of a group to delete
     * @param keepOffsets whether offsets are not enough, which cloning makes, or a deletion leaves
     */
    static void requireDeletable(Admin admin, String group, boolean keepOffsets) {
        if (exists(admin, group)) {
            return;
        }
        if (!hasOffsets(admin, group)) {
            throw missing(group);
        }
        if (keepOffsets) {
            throw new CommandFailure("consumer group " + group
                    + " has only its offsets left, and --keep-offsets keeps them; triad group delete " + group
                    + " deletes them");
        }
    }

    private static boolean exists(Admin admin, String group) {
        return admin.consumerGroups().names().contains(group)
                || admin.topic(SystemTopic.retryTopic(group)).isPresent(); // deleting it may have failed half way
    }

    private static boolean hasOffsets(Admin admin, String group) {
        return !admin.consumerGroups().availableProgress(group, null).isEmpty();
    }

    static CommandFailure missing(String group) {
        return new CommandFailure("there is no consumer group " + group + "; see triad group list");
    }
}
