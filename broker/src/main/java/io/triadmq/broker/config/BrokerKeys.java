package io.triadmq.broker.config;

import static io.triadmq.broker.config.ConfigKey.Agreement.IDENTITY;
import static io.triadmq.broker.config.ConfigKey.Agreement.PER_NODE;
import static io.triadmq.broker.config.ConfigKey.Agreement.PROTECTION;
import static io.triadmq.broker.config.ConfigKey.Agreement.RETENTION;
import static io.triadmq.broker.config.ConfigKey.Agreement.SHARED;

import io.triadmq.broker.config.ConfigKey.Agreement;
import io.triadmq.broker.config.ConfigKey.Section;
import io.triadmq.protocol.message.DelayLevels;
import io.triadmq.protocol.tls.TlsKey;
import java.util.stream.Stream;

/**
 * Declares the broker's keys in print order. The tables of {@code docs/reference/settings.md} are generated from them.
 *
 * <p>{@link #used} declares a key that has an effect. Its arguments are the section in that page, whether the nodes of
 * a broker group must agree on the value, the name, the default, whether {@code mqbroker -m} prints the key, and the
 * description. {@link #accepted} declares a key of RocketMQ that is read but ignored, with the reason.
 *
 * <p>To add a setting, declare it here, or in {@code NameServerKey} or {@code TlsKey}, and read it in a config record.
 * Then generate the reference pages, as {@code CONTRIBUTING.md} shows.
 */
final class BrokerKeys {
    private static final String ROCKSDB = "the index is in RocksDB, which has no such files";
    private static final String RAFT = "every acknowledgement waits for a majority of the group";
    private static final String TIMERS = "delayed messages are kept in RocksDB, by their due time in milliseconds";

    private BrokerKeys() {}

    static Stream<ConfigKey> all() {
        return Stream.concat(
                own(),
                Stream.of(TlsKey.values())
                        .map(key -> used(
                                Section.TLS,
                                agreementOn(key),
                                key.key(),
                                key.serverDefault(),
                                false,
                                key.description())));
    }

    private static Agreement agreementOn(TlsKey key) {
        return switch (key) {
            case SERVER_MODE, SERVER_CLIENT_AUTH, SERVER_VERIFY_CLIENT, TEST_MODE -> SHARED;
            case ENABLE,
                    CONFIG_FILE,
                    SERVER_CERT,
                    SERVER_KEY,
                    SERVER_KEY_PASSWORD,
                    SERVER_TRUST,
                    CLIENT_VERIFY_SERVER,
                    CLIENT_VERIFY_HOST_NAME,
                    CLIENT_TRUST,
                    CLIENT_CERT,
                    CLIENT_KEY,
                    CLIENT_KEY_PASSWORD,
                    PROTOCOLS,
                    CIPHERS -> PER_NODE;
        };
    }

    private static Stream<ConfigKey> own() {
        return Stream.of(
                used(Section.GROUP, IDENTITY, "brokerClusterName", "DefaultCluster", true, """
                        The cluster that the broker group belongs to."""),
                used(Section.GROUP, PER_NODE, "previousClusterName", "", false, """
                        The store's present `brokerClusterName`, while you [rename the
                        cluster](../operate/operations.md#renaming-a-cluster)."""),
                used(Section.GROUP, IDENTITY, "brokerName", "broker-a", true, """
                        The broker group's name, the same on all its nodes. Letters, digits, `.`, `-`, `_` and one
                        `@` are allowed."""),
                used(Section.GROUP, PER_NODE, "brokerId", "", true, """
                        Without `dLegerPeers`, a value above 0 marks a
                        [slave](../start/migrating.md#master-and-slave-files) and gives it its node id. Otherwise
                        only checked: the broker reports `0` on a node that is not the first peer.
                        Default: from `dLegerPeers`"""),
                used(Section.GROUP, PER_NODE, "brokerRole", "ASYNC_MASTER", true, """
                        The nodes elect a leader, and every acknowledgement waits for a majority of the voters.
                        The only slave of a `SYNC_MASTER` votes, and that of an `ASYNC_MASTER` does not. A `SLAVE`
                        [leads only while no other node can](../operate/nodes.md#choose-which-node-leads); without
                        `dLegerPeers` it [joins its master](../start/migrating.md#master-and-slave-files)."""),
                used(Section.NAME_SERVERS, SHARED, "namesrvAddr", "", true, """
                        `host:port;host:port`. `-n`, `-Drocketmq.namesrv.addr` and `NAMESRV_ADDR` set it too."""),
                used(Section.ADDRESSES, PER_NODE, "brokerIP1", "", true, """
                        The address that is advertised to clients. `TRIAD_ADVERTISED_ADDR` sets it too.
                        Default: a local address; `127.0.0.1` on a broker that serves only loopback"""),
                used(Section.ADDRESSES, PER_NODE, "brokerIP2", "", true, """
                        Without `dLegerPeers`, the address under which the node creates its broker group.
                        Default: `brokerIP1`"""),
                used(Section.ADDRESSES, SHARED, "groupAddress", "", false, """
                        A [load balancer](../operate/client-addresses.md#one-address-for-a-broker-group) in front
                        of all members, as `HOST` or `HOST:PORT`."""),
                used(Section.ADDRESSES, PER_NODE, "externalAddress", "", false, """
                        The node's address for [clients
                        outside](../operate/client-addresses.md#clients-inside-and-outside-a-network) the brokers'
                        network."""),
                used(Section.ADDRESSES, SHARED, "externalGroupAddress", "", false, """
                        The load balancer's address for clients outside the brokers' network."""),
                used(Section.ADDRESSES, PER_NODE, "bindAddress", "0.0.0.0", true, """
                        The address to listen on. A value other than loopback needs [security or
                        `authenticationEnabled=false`](../operate/security.md#whom-a-server-serves)."""),
                used(Section.ADDRESSES, PER_NODE, "listenPort", "10911", true, "The port for clients."),
                used(Section.ADDRESSES, PER_NODE, "raftPort", "", true, """
                        The port for the other nodes. `authenticationEnabled` or
                        [`raftTlsMode`](#tls-on-the-raft-port) protects it. A broker group of one node opens none, and may
                        change its address and ports.
                        Default: `listenPort` + 1"""),
                used(Section.ADDRESSES, PER_NODE, GrpcConfig.PORT, "", true, """
                        The port for [gRPC SDKs](../develop/grpc.md#endpoints), on `bindAddress`; 0 turns it off.
                        A broker starts without the default port if that is taken, and does not start without a
                        port that is set. It must differ from the remoting and metrics ports.
                        Default: `8081` if `listenPort` is 10911 and the metrics do not use 8081, otherwise `0`"""),
                accepted(GrpcConfig.NAMESPACES, "the cluster stores this setting"),
                used(Section.RAFT_TLS, SHARED, RaftTlsConfig.MODE, "disabled", false, """
                        `disabled`, `permissive` or `enforcing`. Only `enforcing` requires a certificate."""),
                used(Section.RAFT_TLS, PER_NODE, RaftTlsConfig.CERTIFICATE, "", false, """
                        This node's certificate as PEM, with its intermediate CAs. Required unless the mode is
                        `disabled`."""),
                used(Section.RAFT_TLS, PER_NODE, RaftTlsConfig.KEY, "", false, """
                        The private key, not encrypted.
                        Default: the certificate's file"""),
                used(Section.RAFT_TLS, PER_NODE, RaftTlsConfig.TRUSTED, "", false, """
                        The CAs of the nodes, which must sign no client certificates. Required unless the mode is
                        `disabled`."""),
                used(Section.ADDRESSES, PER_NODE, "vipChannelEnable", "true", false, """
                        Also listen on `listenPort` − 2, which RocketMQ's clients before 4.5 use."""),
                used(Section.GROUP, PER_NODE, "zone", "", false, """
                        The node's [availability zone or site](../operate/sites.md). A leader sends backlog readers only to
                        followers in its zone. Producers can prefer nearby brokers
                        ([`QueueSelector.byZone`](../develop/ordering.md))."""),
                used(Section.GROUP, PER_NODE, LiveConfig.SPREAD_LEADERS, "true", false, """
                        The node gives and takes leadership to [spread the
                        leaders](../operate/nodes.md#spreading-leaders) of broker groups that share
                        machines."""),
                used(Section.GROUP, PER_NODE, LiveConfig.MACHINE_NAME, "", false, """
                        The node's machine, for spreading leaders. `TRIAD_MACHINE_NAME` sets it too.
                        Default: the host of the node's Raft address"""),
                accepted("enableDLegerCommitLog", "every log is replicated by Raft"),
                used(Section.GROUP, PER_NODE, "dLegerGroup", "", true, """
                        Only checked: the broker reports a name that differs from `brokerName`.
                        Default: `brokerName`"""),
                used(Section.GROUP, PER_NODE, "dLegerPeers", "", true, """
                        The founders of a new broker group, or the nodes that a [new
                        member](../operate/nodes.md#add-replace-and-remove-nodes) asks, and itself:
                        `n0-host:raftPort;n1-host:raftPort;n2-host:raftPort`.
                        Default: this node alone"""),
                used(Section.GROUP, PER_NODE, "dLegerSelfId", "", true, """
                        This node, for example `n0`.
                        Default: derived from the ports"""),
                used(Section.STORAGE, PER_NODE, "storePathRootDir", "", true, """
                        The store. A node does not start empty while a [release beside its
                        own](../operate/upgrading.md#before-you-start) holds the store that it had there.
                        Default: `~/triadmq-store`"""),
                used(Section.STORAGE, PER_NODE, "storePathCommitLog", "", true, """
                        The log's directory. Of several directories, only the first is used.
                        Default: `commitlog` in the store"""),
                used(Section.STORAGE, PER_NODE, "storePathDLedgerCommitLog", "", false, """
                        The log's directory, unless a log already exists in `storePathCommitLog`."""),
                used(Section.STORAGE, PER_NODE, "storePathConsumeQueue", "", false, """
                        The directory of the index and all other state. It can be on another disk than the log.
                        Default: `state` in the store"""),
                used(Section.STORAGE, PER_NODE, DevelopmentMode.KEY, "false", false, """
                        Relaxes the checks of the disk, the clock and the system for a [developer's
                        machine](#development-mode). Never use it in production."""),
                accepted("storePathIndex", ROCKSDB),
                accepted("storeCheckpoint", ROCKSDB),
                accepted("abortFile", "the broker detects an unclean stop from the log's tail"),
                used(Section.STORAGE, SHARED, "flushDiskType", "SYNC_FLUSH", true, """
                        With `SYNC_FLUSH`, a majority fsyncs a message before it is acknowledged. `ASYNC_FLUSH` is
                        faster, but a power cut of a majority can [lose acknowledged
                        messages](../start/guarantees.md#durability)."""),
                used(Section.STORAGE, PER_NODE, "flushIntervalCommitLog", "500", false, """
                        Milliseconds between two fsyncs under `ASYNC_FLUSH`."""),
                used(Section.STORAGE, IDENTITY, "mappedFileSizeCommitLog", "1073741824", true, """
                        The size of a log segment. It is fixed for the life of the broker group."""),
                used(Section.STORAGE, IDENTITY, "mapedFileSizeCommitLog", "", false, """
                        The older spelling of `mappedFileSizeCommitLog`."""),
                used(Section.GROUP, PER_NODE, "raftCompression", "none", false, """
                        `none` or `zstd`. Two nodes with `zstd` [compress the
                        entries](../operate/sizing.md#compression-between-nodes) between them."""),
                used(Section.GROUP, SHARED, "electionTimeout", "1000", false, """
                        Milliseconds of silence after which the followers replace the leader. Above 1000 it also
                        scales the limits for a stalled leader."""),
                used(Section.SENDS, PER_NODE, "maxInFlightBytes", "", false, """
                        Bytes of sends that are not stored yet. Above this, the broker answers "busy". It must
                        [fit the heap](../operate/sizing.md#the-minimum-heap).
                        Default: 1/16 of the heap, 8 to 64 MiB"""),
                used(Section.GROUP, PER_NODE, "maxHaTransferByteInSecond", "52428800", false, """
                        The rate limit for a snapshot that a node fetches from the leader. Entries written
                        meanwhile follow at full speed."""),
                used(Section.RETENTION, RETENTION, "fileReservedTime", "72", true, "Hours that messages are kept."),
                used(Section.RETENTION, PER_NODE, "deleteWhen", "04", true, """
                        The hour of the day at which expired messages are deleted."""),
                used(Section.RETENTION, PER_NODE, "diskMaxUsedSpaceRatio", "75", true, """
                        Above this, expired messages are deleted at any hour."""),
                used(Section.RETENTION, RETENTION, "diskSpaceCleanForciblyRatio", "0.85", false, """
                        Above this, finished messages are deleted before they expire."""),
                used(Section.RETENTION, RETENTION, "cleanFileForciblyEnable", "true", false, """
                        With `false`, no message is deleted before `fileReservedTime`, and a full disk refuses
                        sends."""),
                used(Section.RETENTION, RETENTION, RetentionConfig.PROTECT_UNREAD, "true", false, """
                        Keep [unfinished work](../start/guarantees.md#retention), such as backlogs and open dead
                        letters, even if a full disk then refuses sends. With `false`, deletion ignores consumers."""),
                used(Section.RETENTION, PER_NODE, "diskSpaceWarningLevelRatio", "0.90", false, """
                        Above this, the node refuses sends and transfers leadership."""),
                used(Section.ARCHIVE, PROTECTION, ArchiveConfig.URL, "", false, """
                        `s3://BUCKET/PREFIX` with its [options](../operate/backup.md#urls), or a directory that
                        all nodes share. Use the same value on all nodes of the cluster."""),
                used(Section.ARCHIVE, SHARED, ArchiveConfig.INTERVAL, "5000", false, """
                        Milliseconds between two uploads of the log. A lost site loses about this much."""),
                used(Section.ARCHIVE, SHARED, ArchiveConfig.CHECKPOINT_INTERVAL, "14400000", false, """
                        Milliseconds between two checkpoints. A restore replays the log since the last one."""),
                used(Section.ARCHIVE, RETENTION, ArchiveConfig.KEEP, "168", false, """
                        Hours that a restore can go back. With 0 the broker never deletes from the archive."""),
                used(Section.ARCHIVE, PER_NODE, ArchiveConfig.SCRUB_BYTES, "-1", false, """
                        Bytes that the leader may [download per day](../operate/backup.md#is-the-archive-restorable) to find
                        corrupt files. -1 is 0.4 % of the archive, but at most 1 GiB. 0 turns the scrub off."""),
                used(Section.ARCHIVE, PER_NODE, ArchiveConfig.LOCAL_TIME, "0", false, """
                        Hours of the log that a node keeps on a [small disk](../operate/backup.md#small-disks).
                        Consumers read older messages from the archive. 0 is no limit."""),
                used(Section.ARCHIVE, PER_NODE, ArchiveConfig.LOCAL_BYTES, "0", false, """
                        The same limit in bytes. The lower of the two applies."""),
                used(Section.TOPICS, SHARED, "autoCreateTopicEnable", "true", true, """
                        Create a topic at its first use. Use `false` in production: a mistyped name is then
                        refused, with the command that would create it."""),
                used(Section.TOPICS, SHARED, "autoCreateSubscriptionGroup", "true", true, """
                        Create a consumer group at its first use. Use `false` in production."""),
                used(Section.CONSUMERS, SHARED, TopicPolicy.REJECT_CONFLICTS, "incompatible", true, """
                        Which members a consumer group refuses when [subscriptions differ](../develop/deployments.md).
                        With `incompatible`, a new member gets no messages if neither its subscription nor the admitted
                        one covers the other. With `false`, no member is refused, and each skips the others'
                        messages. With `true`, every member that differs from the admitted ones is refused, so a new
                        tag's messages are skipped until the last old member has left."""),
                used(Section.CONSUMERS, SHARED, SubscriptionPolicy.RESTART_GRACE, "15000", false, """
                        Milliseconds for which narrower or refused members keep waiting after the last member with
                        the covering or admitted subscription has left, because it may be restarting."""),
                used(Section.TOPICS, SHARED, "defaultTopicQueueNums", "8", true, """
                        The most queues that an automatically created topic gets."""),
                used(Section.SENDS, SHARED, "maxMessageSize", "4194304", true, """
                        Larger bodies are refused. The maximum is 8 MiB, and no more than a segment. It must [fit
                        the heap](../operate/sizing.md#the-minimum-heap); if it is not set, a small heap lowers the default."""),
                used(Section.SENDS, PER_NODE, "syncFlushTimeout", "5000", false, """
                        Milliseconds after which a send without an outcome fails. The message may still be stored."""),
                used(Section.CONSUMERS, PER_NODE, "longPollingEnable", "true", false, """
                        A pull that finds nothing waits as long as its client allows."""),
                used(Section.CONSUMERS, PER_NODE, "shortPollingTimeMills", "1000", false, """
                        With `longPollingEnable=false`, a pull waits at most this many milliseconds."""),
                used(Section.CONSUMERS, PER_NODE, "pullMessageThreadPoolNums", "", false, """
                        Threads for pulls. Pulls that read a backlog have as many again.
                        Default: processors, at least 2"""),
                used(Section.CONSUMERS, PER_NODE, "queryMessageThreadPoolNums", "", false, """
                        Threads for administration and queries. Searches by key do not use them.
                        Default: `2`"""),
                used(Section.CONSUMERS, PER_NODE, "consumerManageThreadPoolNums", "", false, """
                        Threads for other consumer requests. Messages sent back for a retry get as many again.
                        Default: `2`"""),
                accepted("sendMessageThreadPoolNums", "a single thread orders all sends"),
                used(Section.ADDRESSES, PER_NODE, TlsKeys.USE_TLS, "false", false, """
                        The same as [`tls.enable`](#tls)."""),
                used(Section.ADDRESSES, PER_NODE, "maxConnections", "10000", false, """
                        The most connections of the remoting port; a small heap or `ulimit -n` lowers it. A tenth is
                        reserved for other nodes and tools. The gRPC port has this limit again, for its connections and
                        for its clients."""),
                used(Section.METRICS, PER_NODE, "metricsExporterType", "DISABLE", false, """
                        `PROM` serves [metrics and health checks](../operate/monitoring.md) at `/metrics`,
                        `/healthz` and `/readyz`."""),
                used(Section.METRICS, PER_NODE, "metricsPromExporterHost", "", false, """
                        The address of the metrics endpoint.
                        Default: `bindAddress`"""),
                used(Section.METRICS, PER_NODE, "metricsPromExporterPort", "5557", false, """
                        The port of the metrics endpoint."""),
                used(Section.CONSUMERS, PER_NODE, "accessMessageInMemoryMaxRatio", "40", false, """
                        A percentage of the machine's memory. Consumers that are more bytes of log behind than
                        this read from followers."""),
                used(Section.CONSUMERS, SHARED, "enablePropertyFilter", "true", true, """
                        Consumers may filter by SQL92 expressions."""),
                used(Section.CONSUMERS, SHARED, "filterSupportRetry", "true", false, """
                        SQL92 filters also apply to retried messages."""),
                accepted("mappedFileSizeConsumeQueue", ROCKSDB),
                accepted("mapedFileSizeConsumeQueue", ROCKSDB),
                accepted("flushCommitLogLeastPages", "every flush writes all pending data"),
                accepted("flushCommitLogThoroughInterval", "every flush writes all pending data"),
                accepted("flushConsumeQueueLeastPages", ROCKSDB),
                accepted("flushConsumeQueueThoroughInterval", ROCKSDB),
                accepted("flushIntervalConsumeQueue", ROCKSDB),
                accepted("destroyMapedFileIntervalForcibly", "files are not mapped for writing"),
                accepted("destroyMappedFileIntervalForcibly", "files are not mapped for writing"),
                accepted("redeleteHangedFileInterval", "deleting a segment does not hang"),
                accepted("maxHashSlotNum", ROCKSDB),
                accepted("maxIndexNum", ROCKSDB),
                accepted("checkTransactionMessageEnable", "it has no meaning since RocketMQ 4.3"),
                accepted("transientStorePoolEnable", "the log is written from the heap once"),
                accepted("warmMapedFileEnable", "files are not mapped for writing"),
                used(Section.TRANSACTIONS, SHARED, "messageDelayLevel", DelayLevels.DEFAULT_TEXT, true, """
                        The delays of levels 1, 2, 3, … The file sets them for a new broker group. Later, `mqadmin
                        updateBrokerConfig` changes them on all its nodes."""),
                used(Section.METRICS, SHARED, "traceTopicEnable", "false", false, """
                        Lets consumers of client 5.5 write [traces](../develop/java-client.md#metrics-and-traces). It costs 25
                        bytes per message."""),
                accepted("msgTraceTopicName", "the trace topic is RMQ_SYS_TRACE_TOPIC"),
                accepted("haListenPort", RAFT),
                accepted("haMasterAddress", RAFT),
                accepted("haSendHeartbeatInterval", RAFT),
                accepted("haHousekeepingInterval", RAFT),
                accepted("slaveReadEnable", "every member serves reads"),
                used(Section.GROUP, SHARED, "minInSyncReplicas", "1", false, """
                        The leader refuses sends while a majority of the voters is fewer nodes than this."""),
                used(Section.GROUP, SHARED, "inSyncReplicas", "1", false, """
                        The same, unless `enableAutoInSyncReplicas` is `true`."""),
                used(Section.GROUP, SHARED, "enableAutoInSyncReplicas", "false", false, """
                        Only `minInSyncReplicas` counts."""),
                accepted("allAckInSyncStateSet", RAFT),
                accepted("enableControllerMode", RAFT),
                accepted("controllerAddr", RAFT),
                accepted("sendThreadPoolQueueCapacity", "sends in flight are bounded in bytes: maxInFlightBytes"),
                accepted("waitTimeMillsInSendQueue", "sends in flight are bounded in bytes: maxInFlightBytes"),
                accepted("useReentrantLockWhenPutMessage", "sends take no lock"),
                accepted("useEpollNativeSelector", "the transport sets this automatically"),
                accepted("clusterTopicEnable", "the topics named like the cluster and the broker always exist"),
                accepted("brokerTopicEnable", "the topics named like the cluster and the broker always exist"),
                accepted("registerBrokerTimeoutMills", "a registration is retried after 1 s without an answer"),
                accepted("registerNameServerPeriod", "the broker registers every second"),
                accepted("forceRegister", "the broker registers every second"),
                used(Section.NAME_SERVERS, PER_NODE, "fetchNameSrvAddrByDnsLookup", "false", false, """
                        Register with every address of each name in `namesrvAddr`, and follow DNS changes. A
                        failed lookup keeps the last result."""),
                used(Section.NAME_SERVERS, PER_NODE, "fetchNamesrvAddrInterval", "10000", false, """
                        Milliseconds between two lookups in DNS or at the address server. The JVM also caches DNS
                        answers, by default for 30 s."""),
                used(Section.NAME_SERVERS, SHARED, "fetchNamesrvAddrByAddressServer", "false", false, """
                        While `namesrvAddr` is empty, fetch it from `http://DOMAIN:8080/rocketmq/SUBGROUP`."""),
                used(Section.NAME_SERVERS, SHARED, "rmqAddressServerDomain", "", false, """
                        The address server's `DOMAIN`, which may have its own port. RocketMQ's default domain is
                        not assumed."""),
                used(Section.NAME_SERVERS, SHARED, "rmqAddressServerSubGroup", "nsaddr", false, """
                        The address server's `SUBGROUP`."""),
                accepted("rocketmqHome", "TRIAD_HOME is found from the script's location"),
                used(Section.SENDS, SHARED, Restrictions.PERMISSION, "6", false, """
                        `4` is read-only: the broker group leaves the producers' routes, and sends that still
                        arrive are stored, except to ordered topics. `2` is write-only: pulls are refused. Set it
                        on all nodes, because routes follow the leader's value."""),
                used(Section.ACCESS, SHARED, "configBlackList", "", false, """
                        Keys that no request may change, separated by `;`."""),
                accepted("aclEnable", "users and their rights are kept by the group: authenticationEnabled"),
                used(Section.ACCESS, PROTECTION, "authenticationEnabled", "false", true, """
                        Every request must be signed by a user. `false`, written out, lets the broker [serve
                        everybody](../operate/security.md#whom-a-server-serves)."""),
                used(Section.ACCESS, PROTECTION, "authorizationEnabled", "false", true, """
                        A normal user also needs a rule that allows the request. Implies `authenticationEnabled`. A
                        broker with `authenticationEnabled=true` does not start unless this key is written out."""),
                used(Section.ACCESS, PER_NODE, "initAuthenticationUser", "", false, """
                        The first super user, created only if the broker group has no user:
                        `{"username":"...","password":"..."}`."""),
                used(Section.ACCESS, SHARED, "innerClientAuthenticationCredentials", "", false, """
                        The key with which nodes sign requests to each other:
                        `{"accessKey":"...","secretKey":"..."}`. It is the same on all nodes, and has all rights.
                        The field `nextSecretKey` or `previousSecretKey` adds a second secret for a
                        [rotation](../operate/rotation.md#the-node-credentials)."""),
                used(Section.ACCESS, PER_NODE, ClusterKeyFile.KEY, "", false, """
                        The file with the key that [encrypts stored
                        passwords](../operate/rotation.md#the-cluster-key), the same on all nodes."""),
                used(Section.ACCESS, SHARED, "loginsWaitForCatalog", "false", false, """
                        After a start or an outage, a node refuses users until it has reached the catalog's
                        owner. Their sends then depend on the owner."""),
                accepted("timerWheelEnable", TIMERS),
                accepted("timerPrecisionMs", TIMERS),
                accepted("enableConsumeQueueExt", ROCKSDB),
                accepted("enableCalcFilterBitMap", "filters are evaluated when messages are read"),
                used(Section.TRANSACTIONS, SHARED, "rejectTransactionMessage", "false", false, """
                        Refuse half messages. Set it on all nodes."""),
                used(Section.TRANSACTIONS, SHARED, "transactionTimeOut", "6000", true, """
                        Milliseconds until the first check of an unresolved half message."""),
                used(Section.TRANSACTIONS, SHARED, "transactionCheckMax", "", true, """
                        After this many checks the message is parked and appears in
                        `TRANS_CHECK_MAX_TIME_TOPIC`. If it is not set, the checks continue, with pauses that
                        grow to an hour. A message that keeps the order of its key has no limit."""),
                used(
                        Section.TRANSACTIONS,
                        SHARED,
                        "transactionCheckInterval",
                        "30000",
                        true,
                        "Milliseconds between checks."),
                accepted("offsetCheckInSlave", "followers never say that an offset is illegal"),
                accepted("preferredLeaderId", "brokerRole says which nodes are preferred"),
                accepted("isEnableBatchPush", RAFT),
                accepted("enableBatchPush", RAFT));
    }

    private static ConfigKey used(
            Section section,
            Agreement agreement,
            String name,
            String defaultValue,
            boolean important,
            String description) {
        return new ConfigKey(name, defaultValue, important, section, agreement, description);
    }

    private static ConfigKey accepted(String name, String reason) {
        return new ConfigKey(name, "", false, Section.NO_EFFECT, PER_NODE, reason);
    }
}
