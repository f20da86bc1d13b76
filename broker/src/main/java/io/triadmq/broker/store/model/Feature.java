package io.triadmq.broker.store.model;

/**
 * Declares which feature level each use of the log, the state and the Raft port needs. The feature level is a broker
 * group's format version, which is raised after all its nodes are upgraded.
 *
 * <p>Every member of a broker group understands everything up to the group's level, so a node may write only what that
 * level allows. Every serving broker group has {@link FeatureLevel#FLOOR}. So only apply, which replays old logs, and the codec, which writes each
 * command's level, use the constants up to that level.
 *
 * <p>A new entry kind, flag, field, row or behaviour of apply gets a constant here, at a level that is not
 * released yet, and its writer asks {@link FeatureLevel#allows} first. A command declares its level in {@code
 * CommandType}. {@code raft-log/FORMAT.md} has the table of levels.
 *
 * @param level the first feature level that allows the feature
 */
public record Feature(int level) {
    /** The entries, commands and rows of the first release. */
    public static final Feature BASE = new Feature(FeatureLevel.FIRST);

    /** The command that starts a restored broker group. */
    public static final Feature RESTORE = new Feature(3);

    /** A term that begins after a gap records an accepted loss; the rows and the command that follow from it. */
    public static final Feature LOSS_RECORD = new Feature(4);

    /** The command and the rows that hold the messages finished beyond a consumer offset. */
    public static final Feature FINISHED_OFFSETS = new Feature(4);

    /** Order keys in leases, and acknowledgements that wait for earlier messages. */
    public static final Feature ORDERED_LEASES = new Feature(4);

    /** Attempt ids in unordered leases, so that a retry gets the messages of a lost response. */
    public static final Feature UNORDERED_ATTEMPTS = new Feature(4);

    /** Half messages that are checked until they are resolved, keep commit order, share a request, or are parked. */
    public static final Feature MANAGED_TRANSACTIONS = new Feature(4);

    /** Leases with a key, of which apply hands out only the oldest. */
    public static final Feature ORDER_PER_KEY = new Feature(4);

    /**
     * The commands and rows of the catalog (the cluster's shared metadata), and the time of a password in a user's
     * record.
     */
    public static final Feature CATALOG = new Feature(4);

    /** The commands that correct the broker group's time, and the row that records its steps. */
    public static final Feature TIME_STEPS = new Feature(5);

    /** The command and the rows that record which topic of a name a broadcasting consumer has read. */
    public static final Feature BROADCAST_POSITIONS = new Feature(5);

    /** The command that appends the record of a half message or an unread message again, and its rows. */
    public static final Feature RECORD_COPIES = new Feature(5);

    /** Deletions that go to the trash, and its rows and commands. */
    public static final Feature TRASH = new Feature(5);

    /** The command and the rows of the audit trail. */
    public static final Feature AUDIT = new Feature(5);

    /** The commands and the rows that list the segments which nodes read from the archive. */
    public static final Feature ARCHIVED_SEGMENTS = new Feature(5);

    /**
     * The command and the rows of a catalog that has an owner (one broker group that decides all changes), and the keys
     * that apply holds back for it.
     */
    public static final Feature OWNED_CATALOG = new Feature(5);

    /** A power cut does not count as a loss of the catalog, and the row that says so. An older node does not fsync the catalog. */
    public static final Feature FSYNCED_CATALOG = new Feature(6);

    /** The command that deletes a consumer group's offsets, locks and leases in one topic. */
    public static final Feature DROPPED_SUBSCRIPTIONS = new Feature(6);

    /** The settings {@code rollout/…}. An older leader would let them go stale. */
    public static final Feature ROLLOUTS = new Feature(6);

    /** The settings {@code admitted/…}. An older leader would let them go stale. */
    public static final Feature SENIORITY = new Feature(9);

    /** The command and the rows that say which dead letters are resent or discarded. */
    public static final Feature DEAD_LETTER_STATES = new Feature(6);

    /** Sends that resend a dead letter. Apply stores such a message only if the dead letter is open, and marks it as resent. */
    public static final Feature CONDITIONAL_RESENDS = new Feature(9);

    /** The time to live in sends, retries, and the rows of the index, timers and half messages. */
    public static final Feature MESSAGE_EXPIRY = new Feature(9);

    /** The note that a reset has dropped a message's scheduled retry. */
    public static final Feature DROPPED_RETRIES = new Feature(9);

    /** A Raft port without TLS demands the node credentials. An older node cannot prove them. */
    public static final Feature RAFT_PORT_PROOF = new Feature(9);

    /** Sends that set or cancel a named delayed message, and the names in the rows of timers and half messages. */
    public static final Feature NAMED_TIMERS = new Feature(6);

    /** The command with which a test brings all delayed messages forward. */
    public static final Feature ADVANCED_TIMERS = new Feature(6);

    /** The commands and the rows that record where a consumer group was created, and where it subscribed to a topic. */
    public static final Feature RECORDED_STARTS = new Feature(9);

    /** The row that makes a loss stay pending until each consumer group has passed it. An older node would forget its resumptions. */
    public static final Feature PENDING_LOSSES = new Feature(9);

    /** The commands and the rows that record where consumer groups start, which filters they read with, and why they fail. */
    public static final Feature CONSUMPTION_HISTORY = new Feature(7);

    /** Stored records whose checksum covers all their bytes. An older node would take them for corrupt. */
    public static final Feature EXTENDED_CHECKSUMS = new Feature(7);

    /** The command and the rows that count a failure without repeating its error. */
    public static final Feature FAILURE_COUNTS = new Feature(8);

    /** The notes of dropped and of unconfirmed messages, and the restarts in a consumer group's history of reads. */
    public static final Feature DELIVERY_ENDINGS = new Feature(8);

    /** Retention that keeps unfinished work on a full disk, and the settings {@code idle/…} and {@code unread-topic/…}. */
    public static final Feature UNFINISHED_WORK_KEPT = new Feature(9);

    /** Lanes of consumer groups, and the settings {@code lane…}. An older leader would give their messages to the parent. */
    public static final Feature LANES = new Feature(9);

    /** FIFO topics and orderly consumer groups order every POP consumer, without a default retry limit. An older leader would not. */
    public static final Feature ORDER_BY_DEFAULT = new Feature(9);

    /** A POP response has more than 32 messages. An older leader would repeat only 32 of them after a lost response. */
    public static final Feature LARGE_POP_BATCHES = new Feature(9);
}
