package io.triadmq.protocol.command;

/**
 * Request and response codes that only TriadMQ speaks. They live in a range that RocketMQ does not use and that fits
 * the 16 bits of the binary header. Field names are short because claims travel every second.
 *
 * <p>Stock clients never see the response codes below: they are answered only to requests that carry a producer id.
 */
public final class TriadCode {
    /**
     * Broker to NameServer, every second and at once when something changed: "this node exists, this is its role in
     * this term". Fields: {@link ClaimField}. Answer: {@code v}, the version of the group's topic table that this
     * NameServer holds (-1: none), so that the broker sends a table only where it is missing or older. In the binary
     * header a claim stays below 200 bytes.
     */
    public static final int CLAIM = 21001;

    /**
     * Broker to NameServer: one chunk of the group's topic table. Fields {@code c} (cluster), {@code b} (group),
     * {@code v} (table version: log index of the last change, so any member may send it and the highest wins),
     * {@code k} (chunk number, from 0), {@code m} (chunk count). Body: TopicConfigSerializeWrapper JSON of the chunk.
     */
    public static final int TOPIC_TABLE = 21002;

    /**
     * Client to NameServer, long poll: answered when the routing revision is no longer {@code rev}, or after
     * {@code waitMillis}. Fields {@code rev} (String, empty at first), {@code waitMillis}. Answer: {@code rev}. A server at
     * its limit of long polls answers SYSTEM_BUSY at once, with {@code rev} and with {@code retryMillis}, before which the
     * client should not ask it again.
     *
     * <p>With {@code listed=true}, the body lists the client's routes, and only a change of those ends the long poll. See
     * protocol/PROTOCOL.md#route-watches.
     */
    public static final int WATCH_ROUTES = 21003;

    /**
     * Broker to NameServer: the changes of the broker group's topic table, so that a new topic does not need the whole
     * table. Fields {@code c}, {@code b}, {@code v} as in {@link #TOPIC_TABLE}, and {@code s}: the version after which all
     * changes are here. Body: {@code TopicChanges}. Answer: {@code v}, the version that this NameServer holds now; it is
     * lower than the one sent when the changes do not build on its version, and then it needs the whole table.
     */
    public static final int TOPIC_CHANGES = 21005;

    /** Broker to NameServer: this node leaves in an orderly way. Fields as {@link #CLAIM}. */
    public static final int LEAVE = 21004;

    /**
     * Producer to leader: ends every earlier epoch of a producer on one queue. Fields {@code topic}, {@code queueId},
     * {@code pid}, {@code pep} (the new epoch, at least 1), {@code psq} (optional: the first sequence whose queue offset
     * the sender needs). Answer: {@code lastEpoch}, {@code lastSeq} (the last sequence that was stored before; -1: none),
     * {@code places} (queue offsets of messages up to that one, as {@link OffsetRuns}; -1: not known). After the answer
     * nothing of an older epoch can be stored any more, so the sender knows the outcome of every earlier attempt.
     *
     * <p>A retry is safe: a fence to the epoch that is already current changes nothing, not even when messages of that
     * epoch were stored meanwhile, and gets the same answer as the first one. A fence to an epoch below the current one
     * changes nothing and is answered {@link #PRODUCER_FENCED}. A producer that the queue does not know (never seen, or
     * expired) gets {@code lastEpoch} = {@code lastSeq} = -1 and starts at sequence 0 of the new epoch.
     */
    public static final int FENCE_PRODUCER = 21010;

    /**
     * Producer to leader: creates a topic as its first message would, without a message, so that a new topic is in all
     * broker groups at once. Fields {@code topic}, {@code queues} (the most that it gets). Answered when the NameServers
     * know the topic, also when it existed; refused as that message would be.
     */
    public static final int MAKE_TOPIC = 21011;

    /** Ask one node for its state. Answer: {@link NodeStatus} as JSON body. Served by every node for itself, never forwarded. */
    public static final int NODE_STATUS = 21020;

    /**
     * Transfers leadership to another member. Fields {@code target} (node id, optional: any) and {@code beforeStop} (optional:
     * true if the leader is about to be stopped, so that the transfer is no lasting choice).
     */
    public static final int TRANSFER_LEADER = 21021;

    /**
     * Tells one node that it will be stopped, so that it declines leadership. Field {@code seconds}: for how long; 0 cancels. Never
     * forwarded.
     */
    public static final int PREPARE_STOP = 21027;

    /**
     * Follower to leader: which consumers are connected to the follower, so that the leader can name every member of a
     * group. Body: JSON of a membership report. Only between the nodes of a broker group.
     */
    public static final int MEMBERSHIP_REPORT = 21022;

    /**
     * Follower to leader: the follower's zone, whether it is current, and the reads that it has served for consumer groups that read in
     * their zone. Body: JSON of a zone report. Answer: {@code appliedIndex}. Only between the nodes of a broker group.
     */
    public static final int ZONE_REPORT = 21410;

    /**
     * Tool to any node: takes a snapshot of that node once it has applied everything that was committed before. Answer:
     * {@code BackupSnapshot}. The backup requests are for super users only.
     */
    public static final int BACKUP_OPEN = 21060;

    /**
     * Reads a snapshot. Fields {@code snapshot}, {@code offset}, {@code length} (up to 1 MiB), and {@code file} for a state
     * file; without it {@code offset} is a position of the log. Answer: the bytes.
     */
    public static final int BACKUP_READ = 21061;

    /** Fields {@code snapshot}, {@code file}. Answer: {@code sha256} of that state file, in hex. */
    public static final int BACKUP_DIGEST = 21062;

    /** Closes the {@code snapshot}; with {@code stateOnly} its log stays readable. */
    public static final int BACKUP_CLOSE = 21063;

    /** Answer: the snapshot is closed, or retention has deleted that part of its log. */
    public static final int SNAPSHOT_GONE = 21069;

    /**
     * Raises the broker group's feature level to the highest that its leader knows. Answer: {@code level}, the level now.
     * SYSTEM_ERROR names each member that does not answer or does not know the level. Asking again is safe.
     */
    public static final int FINALIZE_UPGRADE = 21030;

    /**
     * An operator confirms a broker group's clock. Fields: {@code now}, the tool's time in milliseconds, and {@code force}. The answer's
     * field {@code node} names the node whose clock counts.
     */
    public static final int CONFIRM_CLOCK = 21180;

    /**
     * The members of a broker group. Answer, as of the three requests below: {@code GroupRoster}. Those three are
     * idempotent. They are refused with ILLEGAL_OPERATION when a retry cannot help, and with SYSTEM_ERROR when it can.
     */
    public static final int LIST_MEMBERS = 21040;

    /** Adds a member without a vote, which the leader then fills. Field {@link MemberField#NODE}. */
    public static final int ADD_LEARNER = 21041;

    /** Makes learners voters. Fields {@link MemberField#IDS} and, optionally, {@link MemberField#REPLACES}. */
    public static final int PROMOTE_LEARNERS = 21042;

    /** Removes a voter or a learner. Field {@link MemberField#ID}. */
    public static final int REMOVE_MEMBER = 21043;

    /** Leader to NameServer, every second. Body and answer: {@code GroupReport}. */
    public static final int GROUP_REPORT = 21050;

    /** Broker to NameServer: compares cluster settings, or delivers some. Body and answer: {@code SettingsExchange}. */
    public static final int EXCHANGE_SETTINGS = 21051;

    /** NameServer to leader, one-way: the cluster settings have changed, so send a {@link #GROUP_REPORT} now. */
    public static final int SETTINGS_CHANGED = 21052;

    /** Tool to NameServer: removes a broker group that does not run from the expected ones. Field {@code brokerName}. */
    public static final int FORGET_GROUP = 21053;

    /** Tool to NameServer. Answer: a {@code KVTable} from each broker group that topics live on to some of their names. */
    public static final int EXPECTED_GROUPS = 21054;

    /** Starts or ends the drain of a broker group. Body: {@code DrainOrder}. Asking again is safe. */
    public static final int DRAIN_GROUP = 21055;

    /** Asks what a broker group still holds. Answer: {@code DrainStatus}. */
    public static final int DRAIN_STATUS = 21056;

    /** Leader to follower. Answer: {@link NodeStatus} if the follower would take over to spread leaders; else no body. */
    public static final int WILLING_TO_LEAD = 21057;

    /** Response to a send with {@link SendField#LAYOUT}: this attempt stored nothing. The remark names the layout to use. */
    public static final int LAYOUT_CHANGED = 21129;

    /** Response to a request with a {@code FieldChange} whose values are stale. The remark says what has changed. */
    public static final int STALE_CHANGE = 21128;

    /** Asks a broker group for the progress of a migration from RocketMQ. Answer: {@code Migration}. */
    public static final int GET_MIGRATION = 21090;

    /** Begins or changes a migration. Body: {@code Migration}. */
    public static final int PUT_MIGRATION = 21091;

    /** Removes a part of a migration. The sender retries it until {@link #GET_MIGRATION} shows nothing. */
    public static final int END_MIGRATION = 21092;

    /**
     * Producer to leader: half messages for one queue. Fields, body and answer as of SEND_MESSAGE_V2, or of SEND_BATCH_MESSAGE if
     * {@code m} is true. Only this request honours the properties {@code __TRIAD_TX…}.
     */
    public static final int SEND_HALF_MESSAGES = 21093;

    /**
     * Producer to leader: up to 256 END_TRANSACTION of one {@code producerGroup}. The fields {@code commitLogOffset}, {@code
     * commitOrRollback} and {@code msgId}, and those of the answer, are lists with commas. After an error, some may be resolved.
     */
    public static final int END_TRANSACTIONS = 21094;

    /**
     * Consumer to leader: up to 256 UPDATE_CONSUMER_OFFSET of one {@code consumerGroup}, in the body {@code OffsetCommits}.
     * The answer's field {@code codes} lists their response codes. After an error, some may be saved.
     */
    public static final int UPDATE_CONSUMER_OFFSETS = 21360;

    /**
     * Tool to leader: one page of the half messages that are open, waiting or parked. Optional fields {@code fromPosition}, {@code
     * id}, {@code topic}, {@code producerGroup}, {@code state}. Answer: {@code TransactionPage}.
     */
    public static final int LIST_TRANSACTIONS = 21095;

    /**
     * Tool to leader. Fields {@code topic}, {@code max}, and optionally {@code fromDue} and {@code fromId}. Answer: the
     * topic's next scheduled messages by due time, and the position for the next request.
     */
    public static final int LIST_SCHEDULED_MESSAGES = 21349;

    /**
     * Tool to leader. Fields {@code topic}, which is {@code *} for all topics, and optionally {@code fromDue} and {@code
     * fromId}. Answer: the count per topic in one range of the timers, and the position for the next request.
     */
    public static final int COUNT_SCHEDULED_MESSAGES = 21350;

    /** Tool to leader. Answer: for each consumer group with a backlog, its size and the age of its oldest message. */
    public static final int GET_CONSUMER_LAGS = 21351;

    /**
     * Tool to leader; a follower answers {@link #NOT_LEADER}. The optional field {@code group} selects one consumer group. Answer:
     * the states of the consumer groups that the sender may see.
     */
    public static final int GET_CONSUMER_STATES = 21355;

    /** Tool to leader. Answer: the unfinished messages of each consumer group and topic, and which of them are abandoned. */
    public static final int GET_BACKLOGS = 21400;

    /**
     * Tool to leader. Fields {@code position}, {@code msgId} and {@code action}: {@code commit}, {@code
     * rollback} or {@code recheck}. Answer: as of END_TRANSACTION.
     */
    public static final int RESOLVE_TRANSACTION = 21096;

    /**
     * Tool to leader: up to 100 RESOLVE_TRANSACTION with one {@code action}, in order and in shared log entries. Body: {@code Resolutions}.
     * It fails if a message has the other resolution. After an error, some may be resolved.
     */
    public static final int RESOLVE_TRANSACTIONS = 21443;

    /**
     * Producer to leader: as {@link #SEND_HALF_MESSAGES} with one message, whose delay is honoured.
     */
    public static final int SEND_DELAYED_HALF_MESSAGE = 21097;

    /**
     * Producer to leader: asks for the queue offsets of messages that were stored as {@linkplain SendField#WAITING waiting}. Fields
     * {@code topic}, {@code queueId} and {@code positions}. Answer: {@code offsets}, one per position. Both are {@link OffsetRuns}.
     */
    public static final int GET_SEND_OFFSETS = 21098;

    /**
     * Producer to leader: as SEND_MESSAGE_V2 with one delayed message or half message, which has the property {@code
     * __TRIAD_NAME}. Only this request honours the name. The answer also has {@code holders}.
     */
    public static final int SEND_NAMED_MESSAGE = 21341;

    /**
     * Tool to leader. Fields {@code topic} and {@code name}. Answer: {@code held}, which is true while an open transaction
     * sets or cancels the name. If a message of the name is pending, also {@code due}, and its record as the body.
     */
    public static final int GET_NAMED_MESSAGE = 21342;

    /**
     * Producer to leader. Field {@code topic}. Answer: {@code holders}, and {@code moved}, which is false if this
     * broker group holds no name of the topic that belongs to another broker group in that layout.
     */
    public static final int GET_MOVED_NAMES = 21343;

    /**
     * NameServer to any broker node: may the sender of a request change this NameServer? Body and fields: {@link
     * AccessQuestion}. Answer: SUCCESS, or NO_PERMISSION with the reason. Needs the node credentials.
     */
    public static final int CHECK_ACCESS = 21070;

    /** Broker to any broker node or NameServer: does it accept a node secret? Fields and answer: {@link SecretProbe}. */
    public static final int PROBE_NODE_SECRET = 21077;

    /**
     * Sets a user's password, and keeps the current one valid as the previous password. Field: {@code username}. Body: a
     * {@code UserInfo} with the new password. It has its own code because an older broker would ignore a field, and refuse the
     * current password at once.
     */
    public static final int ROTATE_PASSWORD = 21078;

    /** Ends the validity of a user's previous password. Field: {@code username}. Succeeds also if the user has none. */
    public static final int DROP_PREVIOUS_PASSWORD = 21079;

    /**
     * Leader to follower: which cluster key the follower wants to seal with. Answer: {@code node} (its id), and {@code key}
     * (the id of the first key in its {@code clusterKeyFile}; absent without that file), and {@code keys} (all ids, with commas).
     */
    public static final int GET_CLUSTER_KEY_ID = 21071;

    /** Creates a quota or changes the limits that it names. Body: {@code Quota}. */
    public static final int PUT_QUOTA = 21072;

    /** Deletes a quota. Fields {@code kind} and {@code name}. Succeeds if there is none. */
    public static final int DELETE_QUOTA = 21073;

    /** Answer: a JSON list of the broker group's quotas. The optional field {@code name} selects those with this name. */
    public static final int LIST_QUOTAS = 21074;

    /**
     * Client to leader. Field {@code producerGroup} or {@code consumerGroup}. Answer: fields {@code now} and {@code oldest}, the time
     * of the oldest message that can still be checked with that producer group or delivered to that consumer group. Field
     * {@code known} is false if the consumer group has no offset there. The answer also has the fields of {@code ClusterDescription}.
     */
    public static final int GET_OLDEST_MESSAGE_TIME = 21140;

    /**
     * Producer to leader: the open half messages of a {@code producerGroup}'s database transactions that are due for a check, or whose
     * sender has disconnected. It lists only topics to which the user may publish. Optional field {@code fromPosition}. Answer:
     * {@code AbandonedPage}.
     */
    public static final int LIST_ABANDONED_TRANSACTIONS = 21147;

    /**
     * Tool to any node: the offsets of all queues of a {@code topic} between two store times, {@code fromMillis} (inclusive) and
     * {@code untilMillis} (exclusive). Answer: a {@code TopicStatsTable}, {@code readQueues} (how many queues consumers can read) and
     * {@code stale}. A node that reaches no leader answers only if the request has {@code allowStale}.
     */
    public static final int GET_QUEUE_SPANS = 21085;

    /** Tool to leader. Fields {@code group}, {@code topic}, {@code queueId}, {@code queueOffset}. Answer: {@code DeliveryState}. */
    public static final int GET_DELIVERY_STATE = 21086;

    /**
     * Answer: a {@code TopicList} of the topics on which the sender has Get, Sub or Pub. With {@code groups=true}, of the consumer
     * groups on which it has Get.
     */
    public static final int LIST_PERMITTED_NAMES = 21193;

    /**
     * Moves consumer group {@code group} back to the messages of {@code topic} that one member's filter left out although another
     * member wanted them. The response's field {@code messages} is their number.
     */
    public static final int REPLAY_PASSED_OVER = 21266;

    /** Forgets those messages instead. It has the fields of {@link #REPLAY_PASSED_OVER}. */
    public static final int DISMISS_PASSED_OVER = 21267;

    /**
     * As {@link #DISMISS_PASSED_OVER}, but refused if a message was passed over at or after the epoch milliseconds in {@code before}.
     * It has its own code, because an older broker would ignore that field.
     */
    public static final int DISMISS_PASSED_OVER_BEFORE = 21277;

    /**
     * Tool to leader: what a reset would do. Fields {@code group}, {@code topic}, {@code timestamp} (-1 for the end) and {@code
     * forwardOnly}. Without a time, it counts the waiting retries of the topic, or of all topics. Answer: {@code ResetEffect}.
     */
    public static final int PLAN_RESET = 21240;

    /** Tool to leader: as INVOKE_BROKER_TO_RESET_OFFSET with a {@code timestamp}, but no queue goes back. */
    public static final int SKIP_TO_TIME = 21241;

    /**
     * Deletes the offsets, locks and leases of consumer group {@code group} in {@code topic}, in one broker group. Refused while a
     * member subscribes to the topic. With {@code dryRun=true} it only checks that.
     */
    public static final int DROP_SUBSCRIPTION = 21268;

    /** Succeeds if consumer group {@code group} is the lane with the name {@code lane}. */
    public static final int CHECK_LANE = 21420;

    /**
     * Succeeds if the broker group obeys a time to live and the lane of a named message. A broker of 0.8.0 would store such a message
     * and ignore that part, so a producer asks once before it sends one to {@code topic}.
     */
    public static final int CHECK_SEND_FEATURES = 21421;

    /** Response: the message may or may not have been stored. */
    public static final int OUTCOME_UNKNOWN = 21100;

    /** Response: a sequence arrived before its predecessor; nothing stored. Field {@code expected}. */
    public static final int SEQUENCE_GAP = 21101;

    /** Response: a newer epoch of this producer exists for the queue; nothing stored. Field {@code epoch}. */
    public static final int PRODUCER_FENCED = 21102;

    /** Response: certainly not stored, no leader here. Field {@code leader} (host:port) when one is known. */
    public static final int NOT_LEADER = 21103;

    /**
     * Response to UPDATE_CONSUMER_OFFSET: the queue is locked by another member of the consumer group, and no offset is
     * committed.
     */
    public static final int LOCK_LOST = 21104;

    /** Response to END_TRANSACTION with {@link TransactionField#BEGINS}: the message will not be delivered any more. */
    public static final int TRANSACTION_ENDED = 21105;

    private TriadCode() {}

    /** Optional fields of END_TRANSACTION. */
    public static final class TransactionField {
        /**
         * The sender has waited long for the response to its half message, and is about to run the transaction. The brokers
         * must send no check for this many milliseconds; 0 means their usual delay for a new message. Sent with
         * {@code commitOrRollback} 0. {@link #TRANSACTION_ENDED} means that a check was already sent, and the transaction
         * must not run.
         */
        public static final String BEGINS = "begins";

        /**
         * In the answer to a half message or a resolution: {@code true} if the broker group accepts several in one request.
         */
        public static final String BATCHES = "batches";

        private TransactionField() {}
    }

    /** Optional fields of POP_MESSAGE and its response. */
    public static final class PopField {
        /** {@code true}: later messages of the same key or queue wait for the messages of this response. */
        public static final String ORDERED = "orderedDelivery";

        /** In the request: replaces {@code maxMsgNums}, which RocketMQ's brokers accept only up to 32. */
        public static final String LARGE_BATCH = "largeBatch";

        private PopField() {}
    }

    /** Optional fields of LOCK_BATCH_MQ and UNLOCK_BATCH_MQ. */
    public static final class LockField {
        /** {@code true}: the answer numbers the ownership of each queue. */
        public static final String WITH_EPOCHS = "lockEpochs";

        /**
         * The sequence number of the sender's lock requests, from 1. A delayed request neither releases a lock that a later
         * one has acquired, nor acquires one that a later one has released.
         */
        public static final String NUMBER = "lockRequest";

        /** {@code true}: the client's connection has had no heartbeat. The node that has the connection sets it. */
        public static final String UNREGISTERED = "lockerUnregistered";

        private LockField() {}
    }

    /** Header fields of {@link #CLAIM} and {@link #LEAVE}. */
    public static final class ClaimField {
        /** Cluster name. */
        public static final String CLUSTER = "c";
        /** Broker group name ({@code brokerName}). */
        public static final String GROUP = "b";
        /** Node id within the group, for example {@code n0}. */
        public static final String NODE = "n";
        /** Number of the node in the peer list, from 1: its brokerId while it follows. A leader is shown as 0. */
        public static final String NUMBER = "i";
        /** Address for clients, {@code host:port}. */
        public static final String ADDRESS = "a";
        /** {@code L} leader, {@code F} follower. */
        public static final String ROLE = "r";
        /** Raft term in which the role holds. */
        public static final String TERM = "t";
        /** Version of the topic table this node holds: log index of the last change. */
        public static final String TOPICS = "v";
        /** Of {@link #TOPIC_CHANGES}: the version on which the changes build. */
        public static final String SINCE = "s";
        /** Of the answer: {@code true} when the NameServer knows no live leader of the group. */
        public static final String LEADERLESS = "leaderless";
        /**
         * The number of the last deletion of a topic whose name is in use again; absent if there is none. The answer has the highest
         * one that any node of the store has claimed.
         */
        public static final String REUSED = "reused";
        /** Of the answer, also of a refusal: {@code true} when a store of another origin has had the broker group's name. */
        public static final String PREDECESSOR = "predecessor";
        /** Zone label, optional. */
        public static final String ZONE = "z";
        /**
         * Distinguishes the broker group from another one of its name. It is equal on all its nodes, for as long as it
         * exists.
         */
        public static final String FINGERPRINT = "f";
        /** Starts the fingerprint of a broker group that was restored from a backup. */
        public static final String RESTORED_PREFIX = "restored-";
        /**
         * Log time at which the group began; 0 while the node does not know. It grows when the stores of all nodes are
         * wiped, because terms and versions then restart.
         */
        public static final String FOUNDED = "g";

        /** Time of the group's last recovery, 0 if there was none; absent before 0.3.0. */
        public static final String RECOVERED = "e";

        /** {@code true} when the group is established; otherwise absent. */
        public static final String ESTABLISHED = "o";

        /** When the node started. Of two nodes on copies of one store, the earlier one stays the member. */
        public static final String STARTED = "u";

        /** Of a leader: the node ids of all members, separated by commas. Routes leave every other node out. */
        public static final String MEMBERS = "ids";

        /** The node's {@code brokerPermission}; absent when it allows reads and writes. */
        public static final String PERMISSION = "perm";

        private ClaimField() {}
    }

    /** Fields of the requests that change the members of a broker group. */
    public static final class MemberField {
        /** {@code id-host:raftPort}. */
        public static final String NODE = "node";
        /** A node id. */
        public static final String ID = "id";
        /** Node ids, separated by commas. */
        public static final String IDS = "ids";
        /** Node id of the member that is removed in the same change; {@link #IDS} then has one id. */
        public static final String REPLACES = "replaces";

        private MemberField() {}
    }

    /** Optional fields of requests about topics. */
    public static final class TopicField {
        /** Of UPDATE_AND_CREATE_TOPIC: {@code false} lets sharding keys move without a barrier. */
        public static final String KEEP_ORDER = "keepOrder";

        /**
         * Of UPDATE_AND_CREATE_TOPIC: consumer groups that begin with the first message if the topic is new, separated by
         * {@code ;}. Those whose members the broker knows do so without being named.
         */
        public static final String AWAITED_BY = "awaitedBy";

        /** Of QUERY_TOPIC_CONSUME_BY_WHO: {@code true} for only the consumer groups that have committed offsets. */
        public static final String SAVED_ONLY = "savedOnly";

        /**
         * Of VIEW_MESSAGE_BY_ID: {@code true} also returns a message that has expired in its topic but is still in the log.
         * It is used to find the topic of a message that a consumer sends back.
         */
        public static final String EXPIRED_TOO = "expiredToo";

        private TopicField() {}
    }

    /** Optional fields of VIEW_MESSAGE_BY_ID and QUERY_MESSAGE. */
    public static final class MessageField {
        /**
         * {@code true}: messages with the address of the node that has stored them. Without it they have the present
         * leader's, which stock tools use to find their consumers.
         */
        public static final String AS_STORED = "asStored";

        private MessageField() {}
    }

    /** Optional fields of UPDATE_BROKER_CONFIG. */
    public static final class ConfigField {
        /** {@code true}: the node does not pass the change on to the others of its group. */
        public static final String THIS_NODE_ONLY = "thisNodeOnly";

        private ConfigField() {}
    }

    /** Optional fields of CONSUMER_SEND_MSG_BACK. */
    public static final class SendBackField {
        /** The delay before the retry in milliseconds; it replaces {@code delayLevel}. */
        public static final String DELAY_MILLIS = "delayMillis";

        /** In the answer: {@code true} when the log does not have the message any more. */
        public static final String GONE = "gone";

        private SendBackField() {}
    }

    /** Optional fields of UPDATE_CONSUMER_OFFSET, and of other requests about the offsets of a group. */
    public static final class OffsetField {
        /** {@code true}: the offset is set also when that moves it back. Without it a committed offset only grows. */
        public static final String RESET = "reset";

        /**
         * {@code true}: the application has moved the consumer's position since the last commit, perhaps backwards. The
         * offset is then set too, but the other members keep their positions. It does not undo a {@link #RESET} that the
         * sender has not followed.
         */
        public static final String SOUGHT = "sought";

        /**
         * The lock epoch under which the sender consumed. The offset is committed only while the queue has no later owner.
         */
        public static final String LOCK_EPOCH = "lockEpoch";

        /**
         * The number of the last reset of the consumer group's offset in the queue; 0 if there was none. The response to
         * QUERY_CONSUMER_OFFSET has it, and so has the response to a PULL_MESSAGE that a reset redirects. In PULL_MESSAGE
         * and UPDATE_CONSUMER_OFFSET, a consumer names the reset that its position follows. After a later reset, the broker
         * sends it the new position and ignores its commits.
         */
        public static final String LAST_RESET = "lastReset";

        /**
         * Of PULL_MESSAGE: the {@link #LAST_RESET} that the offset follows, also from a broadcasting consumer. An accepted loss of
         * the log's end has such a number too. With -1 the broker answers at once, with only the current number.
         */
        public static final String FOLLOWS = "follows";

        /** Of a pull's response: {@code true} if a loss moves the consumer, which must not pass over unfinished messages. */
        public static final String AFTER_LOSS = "afterLoss";

        /**
         * Of a pull, its response, a commit, and a response with finished offsets: {@code TOPIC_ID@FOUNDED}. It changes when the
         * queue's offsets begin again.
         */
        public static final String QUEUE_EPOCH = "queueEpoch";

        /**
         * Of GET_MAX_OFFSET and SEARCH_OFFSET_BY_TIMESTAMP: {@code true} asks where a consumer without an offset starts. That is earlier
         * if its consumer group has begun to read, or after a loss.
         */
        public static final String FOR_START = "forStart";

        /**
         * Of GET_MAX_OFFSET with {@link #FOR_START}: {@code true} says that the application has asked for the end, or broadcasts. Any other
         * consumer starts no later than its consumer group's creation.
         */
        public static final String END_REQUESTED = "endRequested";

        /**
         * Of the response to a GET_MAX_OFFSET that has a stored position's {@link #FOLLOWS} and {@link #QUEUE_EPOCH}: the highest offset
         * from which that position skips no message.
         */
        public static final String VALID_UP_TO = "validUpTo";

        /** Of QUERY_CONSUMER_OFFSET: {@code true} lets a node answer from its own state while its group has no leader. */
        public static final String ALLOW_STALE = "allowStale";

        /** Between nodes: the consumer's client id, which the node that it is connected to knows. */
        public static final String SAVED_BY = "savedBy";

        private OffsetField() {}
    }

    /**
     * Optional fields of SEND_MESSAGE, SEND_MESSAGE_V2 and SEND_BATCH_MESSAGE that make a send idempotent, and of forwarded
     * requests.
     *
     * <p>A producer sends a queue's requests in order of their sequences, numbers the messages of an epoch from 0 without a
     * hole, and retries a request only with the same messages under the same numbers. Per producer and queue apply keeps
     * the epoch, the next sequence, and a reference to the stored messages: the next sequence is stored, a lower one is a
     * duplicate (answered with the original offset, or with {@code queueOffset} -1 and an empty {@code msgId} when the
     * message is not kept any more), a higher one is {@link #SEQUENCE_GAP}. An older epoch is {@link #PRODUCER_FENCED}. An
     * unknown producer starts at sequence 0.
     */
    public static final class SendField {
        /** Producer id: random, non-zero 64 bits, as signed decimal. */
        public static final String PRODUCER_ID = "pid";
        /** Producer epoch for this queue, from 0. */
        public static final String PRODUCER_EPOCH = "pep";
        /** Sequence of the (first) message in this queue and epoch, from 0; a batch uses consecutive numbers. */
        public static final String SEQUENCE = "psq";

        /** The {@code QueueLayout} that the queue was chosen from by a key, or {@link #ANY_LAYOUT}. */
        public static final String LAYOUT = "lay";

        /** The value of {@link #LAYOUT} if no key decided the queue. */
        public static final String ANY_LAYOUT = "*";

        /** The layout in the producer's route, with the broker groups that are closed for writes. Absent if equal to {@link #LAYOUT}. */
        public static final String ROUTE_LAYOUT = "rlay";
        /**
         * Of {@link #FENCE_PRODUCER}: {@code true} for the producer's half and delayed messages, whose sequences are
         * counted apart from those of its other messages. Instead of a queue offset, such a message has its position.
         */
        public static final String HALF = "half";

        /** {@code true}: a message of this send with a key waits behind the pending half messages of that key. */
        public static final String KEY_ORDER = "ord";

        /**
         * In the answer: the indexes of the messages that were stored as waiting, as {@link OffsetRuns}. The others have consecutive
         * offsets from {@code queueOffset} on.
         */
        public static final String WAITING = "waiting";

        /** In the answer: {@code true} when the message had been stored by an earlier attempt. */
        public static final String DUPLICATE = "dup";
        /**
         * In the answer "no service": {@code true} when the request was not executed and will not be. Stock clients get that
         * answer for an outcome that is not known, too.
         */
        public static final String NOT_EXECUTED = "notExecuted";
        /**
         * Set by a node that forwards: the client's address {@code ip:port}. Such a request is forwarded again only if it is
         * one-way.
         */
        public static final String FORWARDED_FOR = "fwd";

        /** Set by a node that forwards: the access key of the client, whose signature the node replaces with its own. */
        public static final String FORWARDED_USER = "fwdUser";

        /** Set by a node that forwards a one-way request as a two-way request, to learn its outcome. */
        public static final String FORWARDED_ONE_WAY = "fwdOneWay";

        /**
         * The most messages whose queue offsets a fence returns. A producer keeps at most this many in flight for a queue,
         * so that each can get its original offset after any failure.
         */
        public static final int MAX_PLACES = 4096;

        private SendField() {}
    }
}
