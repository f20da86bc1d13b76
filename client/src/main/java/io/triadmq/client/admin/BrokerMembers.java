package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.GroupRoster;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.command.TriadCode.MemberField;
import java.util.Collection;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Lists and changes the members of broker groups, one step per call. Every call is idempotent, and returns the members
 * after it.
 *
 * <p>A call that fails throws {@link RequestFailedException}. With the code {@link ResponseCode#ILLEGAL_OPERATION} the
 * leader has refused the change permanently. With {@link ResponseCode#SYSTEM_ERROR} it has refused it for now, for example
 * because a learner is not caught up. Without an answer, the change may have been made. Thread-safe; blocks.
 */
public final class BrokerMembers {
    private final AdminCalls calls;

    BrokerMembers(AdminCalls calls) {
        this.calls = calls;
    }

    /** The members, and how much of the log each one holds. Needs a leader. */
    public GroupRoster list(String brokerName) {
        return call(brokerName, () -> Command.request(TriadCode.LIST_MEMBERS));
    }

    /**
     * Makes a running node with an empty store a learner. The leader then copies its data to it.
     *
     * @param node {@code id-host:raftPort}, as in {@code dLegerPeers}
     */
    public GroupRoster addLearner(String brokerName, String node) {
        return call(brokerName, () -> Command.request(TriadCode.ADD_LEARNER).with(MemberField.NODE, node));
    }

    /** Makes learners that are caught up voters, all in one change. */
    public GroupRoster promote(String brokerName, Collection<String> learnerIds) {
        return call(
                brokerName,
                () -> Command.request(TriadCode.PROMOTE_LEARNERS).with(MemberField.IDS, String.join(",", learnerIds)));
    }

    /** Makes a learner that is caught up a voter and removes another member, in one change. */
    public GroupRoster replace(String brokerName, String oldId, String learnerId) {
        return call(
                brokerName,
                () -> Command.request(TriadCode.PROMOTE_LEARNERS)
                        .with(MemberField.IDS, learnerId)
                        .with(MemberField.REPLACES, oldId));
    }

    /** Removes a voter or a learner. A leader transfers its leadership first. */
    public GroupRoster remove(String brokerName, String nodeId) {
        return call(brokerName, () -> Command.request(TriadCode.REMOVE_MEMBER).with(MemberField.ID, nodeId));
    }

    private GroupRoster call(String brokerName, Supplier<Command> request) {
        Command answer = calls.ask(brokerName, request);
        if (answer.code() != ResponseCode.SUCCESS) {
            throw new RequestFailedException(
                    answer.code(),
                    brokerName + ": " + Objects.requireNonNullElse(answer.remark(), "code " + answer.code()));
        }
        return BodyCodec.decode(answer.body(), GroupRoster.class);
    }
}
