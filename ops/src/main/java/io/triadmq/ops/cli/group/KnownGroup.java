package io.triadmq.ops.cli.group;

import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.Admin;
import io.triadmq.ops.cli.output.CommandFailure;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.ShellWords;
import io.triadmq.protocol.message.SystemTopic;

/** Checks that a consumer group exists, so that a command reports a mistyped name instead of an empty result. */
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
            return true; // a user who may read dead letters may lack the right to list consumer groups
        }
    }

    /**
     * @param keepOffsets whether the deletion keeps the offsets; a consumer group that has only offsets then has
     *     nothing to delete
     * @throws CommandFailure if there is nothing to delete
     */
    static void requireDeletable(Admin admin, String group, boolean keepOffsets) {
        if (exists(admin, group)) {
            return;
        }
        try {
            if (!hasOffsets(admin, group)) {
                throw missing(group);
            }
        } catch (RequestFailedException e) {
            if (e.code() != ResponseCode.NO_PERMISSION) {
                throw e;
            }
            return; // without Get, the user may delete a consumer group that no list shows
        }
        if (keepOffsets) {
            throw new CommandFailure("consumer group " + group
                    + " has only its offsets left, and --keep-offsets keeps them; triad group delete "
                    + ShellWords.quote(group)
                    + " deletes them");
        }
    }

    private static boolean exists(Admin admin, String group) {
        return admin.consumerGroups().names().contains(group)
                || admin.topic(SystemTopic.retryTopic(group)).isPresent(); // left by an incomplete deletion
    }

    private static boolean hasOffsets(Admin admin, String group) {
        return !admin.consumerGroups().availableProgress(group, null).isEmpty();
    }

    static CommandFailure missing(String group) {
        return new CommandFailure("there is no consumer group " + group + "; see triad group list");
    }
}
