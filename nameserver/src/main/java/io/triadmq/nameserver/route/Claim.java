package io.triadmq.nameserver.route;

import io.triadmq.protocol.command.AddressAliases;
import io.triadmq.protocol.identity.GroupIdentity;

/**
 * A broker node's registration. The node sends it every second as a heartbeat, and at every change.
 *
 * @param cluster cluster name
 * @param group broker group ({@code brokerName})
 * @param nodeId id within the broker group, for example {@code n0}
 * @param number position in the peer list, from 1; the node's brokerId while it is a follower
 * @param address {@code host:port} for clients
 * @param leader whether the node leads {@code term}
 * @param term the node's Raft term
 * @param topicsVersion version of the node's topic table, -1 when it has none
 * @param zone zone label, empty when none
 * @param identity distinguishes the broker group from others with the same name
 * @param started the node's start time in epoch milliseconds; 0 if not reported
 * @param permission mask for the permissions of the broker group's topics while this node has brokerId 0
 * @param aliases further addresses for clients
 */
public record Claim(
        String cluster,
        String group,
        String nodeId,
        int number,
        String address,
        boolean leader,
        long term,
        long topicsVersion,
        String zone,
        GroupIdentity identity,
        long started,
        int permission,
        AddressAliases aliases) {
    /** The mask of a node that restricts nothing. */
    public static final int UNRESTRICTED = -1;

    /** Far above any name in use; names end up in logs and in every route. */
    private static final int MAX_NAME_CHARS = 255;

    public Claim {
        checkName("cluster", cluster);
        checkName("group", group);
        checkName("node id", nodeId);
        checkName("address", address);
        if (!zone.isEmpty()) {
            checkName("zone", zone);
        }
        if (!identity.groupId().isEmpty()) {
            checkName("fingerprint", identity.groupId());
        }
        if (number < 1) {
            throw new IllegalArgumentException("a node's number starts at 1, got " + number + " for " + nodeId);
        }
        if (address.indexOf(':') < 1) {
            throw new IllegalArgumentException("a node's address is host:port, got '" + address + "'");
        }
    }

    /** Creates the claim of a node in a new broker group, without a permission mask or aliases. */
    public Claim(
            String cluster,
            String group,
            String nodeId,
            int number,
            String address,
            boolean leader,
            long term,
            long topicsVersion,
            String zone,
            String fingerprint,
            long founded) {
        this(
                cluster,
                group,
                nodeId,
                number,
                address,
                leader,
                term,
                topicsVersion,
                zone,
                new GroupIdentity(fingerprint, founded, 0, /* established= */ false),
                0,
                UNRESTRICTED,
                AddressAliases.NONE);
    }

    private static void checkName(String what, String name) {
        boolean printable = name.chars().noneMatch(Character::isISOControl);
        if (name.isEmpty() || name.length() > MAX_NAME_CHARS || !printable) {
            throw new IllegalArgumentException("a registration's " + what + " has 1 to " + MAX_NAME_CHARS
                    + " printable characters, got " + name.length() + " characters");
        }
    }
}
