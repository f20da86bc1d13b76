package io.triadmq.protocol.condition;

import io.triadmq.protocol.command.NodeCondition;
import io.triadmq.protocol.text.Markdown;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Declares each kind of condition: its code, its area, its owner, its severity, its meaning and its remedy. The texts
 * are Markdown, and {@code docs/reference/conditions.md} is generated from them. A released code never changes.
 *
 * <p>The severity is either a {@link Severity}, or a text that says when the condition is an error. In the second case,
 * the code that raises the condition passes the severity.
 *
 * <p>A {@link NodeCondition} carries its code, severity and advice as text. So {@code triad status}, the console and
 * the metrics also show a condition of another release that this table lacks. Test for a kind with {@link #matches}.
 *
 * <p>To add a condition, declare a constant here; its owner decides the scope and the team. Make the condition with
 * {@code of(subject, problem)}, and give it to the broker's {@code NodeConditions}. If requests show the cause, call
 * {@code report(condition, lifetime)}, usually with 10 to 60 s. If the node's state shows it, let the wiring {@code
 * watch} a method that lists the conditions. {@code of(subject, problem, advice)} replaces the declared remedy with a
 * text that has real names. Then generate the reference pages, as {@code CONTRIBUTING.md} shows.
 *
 * <p>An operator may run a printed command late, or twice. So a command that skips, replays, resends or deletes must
 * name its target by an offset, an id or a time, never by {@code now} or {@code --all}. Quote names with {@code
 * ShellWords}. {@code CommandHintsTest} fails until a test in {@code AdviceIT} follows such advice.
 */
public enum ConditionKind {
    UNREADABLE_QUEUES(
            "unreadable-queues",
            Area.MESSAGING,
            Owner.TOPIC,
            "error while such a queue has a backlog; warning while it only accepts sends",
            "a topic has fewer read queues than queues in use, or no read permission",
            "`triad topic create TOPIC --existing --read-queues N`, or `--permission 6`"),
    OPEN_TRANSACTIONS(
            "open-transactions",
            Area.MESSAGING,
            Owner.APPLICATION,
            "warning; error if committed messages wait",
            "a transaction has been open for 5 minutes, or is in doubt after 5 checks",
            "[resolve it](../operate/stuck-transactions.md)"),
    PARKED_TRANSACTIONS(
            "parked-transactions",
            Area.MESSAGING,
            Owner.APPLICATION,
            Severity.WARNING,
            "a transaction has run out of checks",
            "[resolve it](../operate/stuck-transactions.md)"),
    CONSUMER_GROUP_MISSING(
            "consumer-group-missing",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "error; warning while the topic is empty",
            "in the last 30 s a consumer was refused, because its group does not exist and "
                    + "`autoCreateSubscriptionGroup=false`",
            "`triad group create GROUP`"),
    LANE_MISSING(
            "lane-missing",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "messages name a lane that a consumer group with lanes has deleted, or that no consumer group has had; neither it nor its lanes get them, and retention keeps them",
            "correct the producer, and [create the lane or give the messages up](../develop/lanes.md#messages-without-their-lane)"),
    BROADCAST_FORBIDDEN(
            "broadcast-forbidden",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "error; warning while the topic is empty",
            "a member broadcasts, and its group has `consumeBroadcastEnable=false`",
            "stop broadcasting, or change the setting with `triad config import`"),
    FILTER_REFUSED(
            "filter-refused",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "error; warning while the topic is empty",
            "a member has an SQL92 filter and `enablePropertyFilter=false`, or a filter of an unknown type",
            "filter by tag, or enable property filters"),
    LEASE_LIMIT(
            "lease-limit",
            Area.MESSAGING,
            Owner.APPLICATION,
            "error; warning while the broker group holds 80 % of its leases",
            "new messages wait, because a POP or gRPC consumer group has too many unacknowledged messages",
            "repair the failing consumers, or lower the consumer group's retries"),
    LISTENER_STALLED(
            "listener-stalled",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "warning; error after 5 minutes, except for concurrent, POP and gRPC consumers",
            "a consumer that keeps the order has hung or failed on one message for 15 s (TriadMQ's client: its "
                    + "`memberTimeout`). TriadMQ's client also reports a concurrent call of that length, a held message, and an "
                    + "orderly call that waits for the connection pool",
            "repair the consumer, or [skip the message](../operate/consumer-states.md#skip-a-blocking-message) with the "
                    + "command that the condition prints"),
    CONSUMER_FAILING(
            "consumer-failing",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "a consumer group is [failing](../operate/consumer-states.md#failing): at least 10 messages wait after 3 failures or became "
                    + "dead letters in the last 10 minutes, and most recent deliveries ended in a retry",
            "repair the consumers, or a service that they call; their logs have the errors"),
    CONSUMER_STUCK(
            "consumer-stuck",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "a consumer group is [stuck](../operate/consumer-states.md#stuck): it has members and waiting messages, and has made no "
                    + "progress for 5 minutes",
            "read the consumers' logs and take a thread dump; then repair or restart them"),
    CONSUMER_CRASH_LOOP(
            "consumer-crash-loop",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "warning; for push consumers, error after 5 minutes",
            "4 consumers in a row have pulled the same messages of a queue without saving any progress, the last one in the "
                    + "past 10 minutes",
            "repair the consumer; [a message may end its process](../operate/consumer-states.md#a-message-that-ends-the-process)"),
    DEAD_LETTERS_OPEN(
            "dead-letters-open",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "a consumer group has dead letters that are neither resent nor discarded",
            "[resend or discard them](../operate/consumer-states.md#work-through-dead-letters)"),
    DEAD_LETTERS_EXPIRING(
            "dead-letters-expiring",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "`reserve.time` or `retention.protectUnread=false` lets dead letters expire, and an open one has used half of "
                    + "its time; this replaces `dead-letters-open`",
            "[resend, discard or export it](../operate/consumer-states.md#work-through-dead-letters)"),
    BACKLOG_HOLDS_LOG(
            "backlog-holds-log",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "a consumer group's unfinished messages in a topic have outlived the retention time, or lie in the older half "
                    + "of a log whose disk is 70 % full; retention keeps them, so a full disk will refuse sends",
            "let the consumers catch up, or [delete abandoned backlogs](../operate/disk-full.md#abandoned-backlogs) with "
                    + "`triad group prune`"),
    TOPIC_NEVER_READ(
            "topic-never-read",
            Area.MESSAGING,
            Owner.TOPIC,
            Severity.WARNING,
            "a topic that was created automatically at least 1 minute ago has messages, and has never had a reader",
            "correct the topic's name in the producer, or start its consumer; if nobody is to read the topic, delete it "
                    + "or give it a `reserve.time`"),
    ORDER_BARRIER(
            "order-barrier",
            Area.MESSAGING,
            Owner.APPLICATION,
            "warning; error after 60 s without progress",
            "a consumer group waits for older messages after a change of the topic's queues",
            "see [what it waits for](../operate/topics.md#a-consumer-group-that-waits)"),
    LAYOUT_CHANGE(
            "layout-change",
            Area.MESSAGING,
            Owner.CLUSTER,
            "warning; error in the second case",
            "RocketMQ's producers are paused after such a change, or the change has waited 10 s for the catalog's"
                    + " owner",
            "wait, or start that broker group"),
    HELD_KEYS(
            "held-keys",
            Area.MESSAGING,
            Owner.TOPIC,
            "warning; error after 60 s",
            "keys wait for [half messages](../operate/topics.md#pending-half-messages) from before such a change",
            "resolve the transactions"),
    KEYS_NOT_MOVED(
            "keys-not-moved",
            Area.MESSAGING,
            Owner.CLUSTER,
            "warning; error if their sends fail",
            "keys cannot follow a write ban, a drain or `broker forget`",
            "start or forget the broker group that is named"),
    ORDER_ENTRY(
            "order-entry",
            Area.MESSAGING,
            Owner.TOPIC,
            Severity.ERROR,
            "a topic's order entry names queues that a broker group does not have",
            "create those queues, or correct the entry"),
    ACKNOWLEDGED_AFTER_DELETION(
            "acknowledged-after-deletion",
            Area.MESSAGING,
            Owner.CLUSTER,
            Severity.WARNING,
            "the trash holds messages that a broker group acknowledged after its last contact with the one that "
                    + "deleted their topic",
            "`triad topic undelete` or `triad topic purge`, with the `--id` that the condition prints"),
    CONSUMPTION_DISABLED(
            "consumption-disabled",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "a paused consumer group has a backlog",
            "`triad group create GROUP --no-paused`"),
    RETRIES_UNREAD(
            "retries-unread",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "error; for gRPC consumers a warning",
            "for 10 s the retry topic has held messages, such as resent dead letters, that no running member "
                    + "reads: a pull or broadcasting consumer does not subscribe to the retry topic, or no gRPC member "
                    + "reads their original topic",
            "subscribe the members to the topic that the condition names; for pull and broadcasting consumers, it also prints a command that skips the retries"),
    SUBSCRIPTIONS_DIFFER(
            "subscriptions-differ",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "members of a consumer group [differ in subscription](../develop/deployments.md) or message model, as "
                    + "during a deployment; the condition names a member that wants more than others; gRPC consumers and "
                    + "`SharedConsumer` may read different topics",
            "`triad group members GROUP` shows the difference; `triad doctor` also fails its own `subscriptions` "
                    + "check"),
    ROLLOUT_STALLED(
            "rollout-stalled",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.ERROR,
            "a message has [waited or been retried for 90 s](../develop/deployments.md#when-the-new-version-is-sick), "
                    + "or has become a dead letter, and only the members with a wider subscription may take it; "
                    + "or it has waited longer than the grace for such members that are absent",
            "stop the named members if they are sick; repair the network if they do not reach the broker group; "
                    + "otherwise run their version on more members"),
    MESSAGES_PASSED_OVER(
            "messages-passed-over",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            "error if a current member or one in a crash loop wants the messages; warning if only a departed member did",
            "a member's filter [left out messages](../develop/deployments.md#after-a-rollback) that another member of "
                    + "its consumer group wanted",
            "`triad group replay GROUP --topic TOPIC`, or `triad group dismiss GROUP --topic TOPIC`"),
    UNORDERED_CONSUMER(
            "unordered-consumer",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "a concurrent listener pulls a FIFO topic, and processes a key's messages in any order",
            "use an [orderly listener](../develop/ordering.md), or accept any order with `triad group create GROUP --no-orderly`"),
    DUPLICATE_CLIENT_ID(
            "duplicate-client-id",
            Area.NODES,
            Owner.APPLICATION,
            Severity.ERROR,
            "two consumers of one group have the same client id",
            "[give each its own instance name](../develop/rocketmq-clients.md#consumers-with-the-same-client-id)"),
    NO_LEADER(
            "no-leader",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "no node that answers leads the broker group; only the tools report it",
            "start a majority of its nodes"),
    NODE_UNREACHABLE(
            "node-unreachable",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a node does not answer, or is not registered; only the tools report it",
            "start the node, or check its log and the network"),
    NODE_WITHOUT_VOTE(
            "node-without-vote",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a running node is catching up, has failed or was removed; only the tools report it",
            "do not stop another node"),
    NODE_NOT_ADDED(
            "node-not-added",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a node runs with an empty store, and is no member of its broker group; only the tools report it",
            "[add it](../operate/nodes.md#add-replace-and-remove-nodes) with `triad node add`, for a standby with `--learner`; or stop it"),
    ZONE_AT_RISK(
            "zone-at-risk",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the loss of one zone could lose acknowledged messages, because voters are missing, unevenly placed or not back from a takeover; or a zone may be misspelt",
            "bring the missing voters back, correct the setting `zone`, or [place the voters evenly](../operate/sites.md)"),
    NO_SPARE_VOTER(
            "no-spare-voter",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a broker group with zones has learners and only 1 or 2 voters, as after a site's takeover; only the tools report it",
            "[return the other site](../operate/site-takeover.md#the-site-returns) with `triad site return`, switch back from a standby with `triad site takeover`, or add voters with `triad node add`"),
    DISK_FULL(
            "disk-full",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a node's disk is nearly full, so the node refuses sends while it leads; only the tools report it",
            "free disk space"),
    NO_BROKER_GROUP(
            "no-broker-group",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the NameServers know no broker group; only the tools report it",
            "start the brokers, or check their `namesrvAddr`"),
    BROKER_GROUP_GONE(
            "broker-group-gone",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "no node of a known broker group is registered or refused; only the tools report it",
            "start its nodes, or `triad broker forget GROUP`"),
    NOT_REGISTERED(
            "not-registered",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a NameServer refuses a node, or lacks a broker group; only the tools report it",
            "check the node's log, its `brokerName` and its `namesrvAddr`"),
    GROUP_TIMES_DIFFER(
            "group-times-differ",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the times of two broker groups differ by more than 30 s; only the tools report it",
            "correct the clocks"),
    WRITES_OFF(
            "writes-off",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "an operator has turned off a broker group's writes; only the tools report it",
            "`triad broker writes GROUP on`"),
    NAMESERVER_UNREACHABLE(
            "nameserver-unreachable",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "one of several NameServers does not answer; only the tools report it",
            "start the NameServer, or check its address"),
    NAMESERVER_OPEN(
            "nameserver-open",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the brokers authenticate their clients, but a NameServer does not, or it still accepts a second node secret; only the tools report it",
            "[secure the NameServer](../operate/security.md#passwords)"),
    NAMESERVER_LOOPBACK_ONLY(
            "nameserver-loopback-only",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a NameServer without security settings refuses the brokers and clients of other machines; only the tools report it",
            "[secure the NameServer, or state that it is open](../operate/security.md#whom-a-server-serves)"),
    SECURITY_HALF_OPEN(
            "security-half-open",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a setting or an unfinished upgrade leaves a protection of a broker or NameServer half open; the text names it",
            "[finish securing the cluster](../operate/security.md#secure-a-running-cluster)"),
    TOO_FEW_COPIES(
            "too-few-copies",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "sends are refused, because a majority of the voters is below `minInSyncReplicas` or `inSyncReplicas`",
            "[add voters](../operate/nodes.md#add-replace-and-remove-nodes), or lower the setting"),
    CLOCK_OUTLIER(
            "clock-outlier",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a node's clock differs from those of the other nodes",
            "[correct or confirm the clock](../operate/troubleshooting.md#a-clock-is-wrong)"),
    CLOCKS_DISAGREE(
            "clocks-disagree",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "no majority of the clocks agrees",
            "[correct or confirm the clock](../operate/troubleshooting.md#a-clock-is-wrong)"),
    CLOCK_JUMPED(
            "clock-jumped",
            Area.NODES,
            Owner.CLUSTER,
            "warning; error if an operator must confirm the time",
            "the clocks differ from the broker group's time",
            "[correct or confirm the clock](../operate/troubleshooting.md#a-clock-is-wrong)"),
    TIME_UNCONFIRMED(
            "time-unconfirmed",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "after a downtime or a jump, messages expire by an earlier time",
            "[correct or confirm the clock](../operate/troubleshooting.md#a-clock-is-wrong)"),
    RECEIVE_LIMIT(
            "receive-limit",
            Area.NODES,
            Owner.APPLICATION,
            Severity.ERROR,
            "in the last 10 s the node refused a gRPC receive because of a [limit](../develop/grpc.md#receiving) "
                    + "on unacknowledged messages, pending receives, sessions, open calls or unread responses",
            "make the client acknowledge, or add clients or nodes"),
    LOG_HELD(
            "log-held",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "retention cannot delete the oldest segment; the text names the live records in it",
            "consume, resolve or delete those messages, or enlarge the disk"),
    QUOTA_EXHAUSTED(
            "quota-exhausted",
            Area.NODES,
            Owner.APPLICATION,
            Severity.ERROR,
            "a consume [quota](../operate/users.md#quotas) is so far below the message size that it "
                    + "stops delivery for more than 30 s",
            "raise or delete the quota"),
    MIGRATION_UNREGISTERED(
            "migration-unregistered",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "during a [migration](../start/migrating.md#2-join-rocketmqs-nameservers), a NameServer of RocketMQ does not answer "
                    + "or refuses this node",
            "check the network; if no application uses that NameServer, run `triad migrate finish --detach`"),
    BROKER_NAME_TAKEN(
            "broker-name-taken",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "another broker group has this node's `brokerName`, or another node has its id; the node stays out of"
                    + " all routes",
            "[correct its settings or stop the other](../operate/replace-disk.md#a-store-is-refused), then "
                    + "restart it"),
    SETTINGS_DIFFER(
            "settings-differ",
            Area.NODES,
            Owner.CLUSTER,
            "warning; error for the archive's URL, the cluster's name, the node credentials, and access control "
                    + "that is turned off",
            "the nodes of a broker group [differ in a setting](../operate/operations.md#change-a-setting); the subject is "
                    + "its key",
            "give all nodes the same value"),
    SUPERSEDED(
            "superseded",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node's store is from before a recovery, restore or site takeover",
            "after a takeover, run `triad site return`; otherwise stop the node and [export its messages](../operate/replace-disk.md#exporting-the-messages-of-an-old-store); then empty its store to add it again"),
    SEALED(
            "sealed",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a site takeover has stopped the node, and has not finished",
            "[finish or cancel the takeover](../operate/site-takeover.md#the-command-was-interrupted)"),
    SITES_DIVERGED(
            "sites-diverged",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "two sites have each taken the broker group over",
            "[choose one](../operate/site-takeover.md#both-sites-have-taken-over)"),
    STORE_SET_ASIDE(
            "store-set-aside",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node has set aside a store with messages that its broker group lacks",
            "[export them](../operate/replace-disk.md#exporting-the-messages-of-an-old-store)"),
    CONSUMER_MAY_SKIP(
            "consumer-may-skip",
            Area.MESSAGING,
            Owner.CONSUMER_GROUP,
            Severity.WARNING,
            "after a takeover without a proof, a consumer group has RocketMQ broadcasting or pull consumers, and the old site has not returned or a store is set aside",
            "[stop them or block the old site, and move their offsets back](../operate/site-takeover.md#accepting-a-loss)"),
    CLUSTER_KEY_PENDING(
            "cluster-key-pending",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the first key in `clusterKeyFile` has not encrypted all passwords yet",
            "see [encrypted passwords](../operate/rotation.md#the-cluster-key)"),
    CLUSTER_KEY_MISSING(
            "cluster-key-missing",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node lacks the key that encrypted the users",
            "[restore the key file](../operate/rotation.md#a-missing-or-wrong-key)"),
    PREVIOUS_PASSWORD(
            "previous-password",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a user's previous password is still valid",
            "[drop it](../operate/rotation.md#a-users-password) when no application uses it"),
    PREVIOUS_PASSWORD_IN_USE(
            "previous-password-in-use",
            Area.NODES,
            Owner.APPLICATION,
            Severity.WARNING,
            "the node has accepted a user's previous password within the last minute",
            "give that application [the new password](../operate/rotation.md#a-users-password)"),
    SECOND_NODE_SECRET(
            "second-node-secret",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the node credentials have a next or a previous secret; the text names the servers that lack it or still sign with it",
            "[finish the rotation](../operate/rotation.md#the-node-credentials)"),
    NODE_SECRET_REFUSED(
            "node-secret-refused",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "during a rotation, a broker or NameServer refuses the node's `secretKey`",
            "[repeat the round](../operate/rotation.md#the-node-credentials) on the server that has missed it"),
    CATALOG_OWNER(
            "catalog-owner",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the leader cannot reach the [catalog's owner](../operate/broker-groups.md#the-catalog), or "
                    + "a takeover of the catalog waits for a member",
            "start or forget that broker group"),
    CATALOG_FORK(
            "catalog-fork",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "two members' catalogs have different histories",
            "`triad catalog own GROUP --force` for the one to keep"),
    CATALOG_NOT_SHARED(
            "catalog-not-shared",
            Area.NODES,
            Owner.CLUSTER,
            "warning, then error",
            "the leader cannot exchange the [catalog](../operate/broker-groups.md#the-catalog) with a registered "
                    + "broker group",
            "check that broker group's leader, the network and the node credentials"),
    ACCESS_NOT_SHARED(
            "access-not-shared",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "another broker group lacks a change of users or rights",
            "start or reconnect that broker group"),
    DRAINING(
            NodeCondition.DRAINING,
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "an operator has [drained](../operate/broker-groups.md#drain-and-remove-a-broker-group) the broker group",
            "switch it off, or `triad broker drain GROUP --undo`"),
    GRPC_NAMESPACES_IGNORED(
            "grpc-namespaces-ignored",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a gRPC client has named a namespace, and the cluster ignores it",
            "[separate the namespaces](../develop/grpc.md#namespaces)"),
    SETTING_IGNORED(
            "setting-ignored",
            Area.NODES,
            Owner.APPLICATION,
            Severity.WARNING,
            "a [setting](settings.md#fields) of a topic, a consumer group or an SDK has no effect",
            "correct or remove it"),
    GRPC_PORT_TAKEN(
            "grpc-port-taken",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the default [gRPC port](../develop/grpc.md#endpoints) was in use when the node started, so it serves"
                    + " no gRPC",
            "set `grpcPort` to a free port or to 0, and restart the node"),
    NO_FAILOVER(
            "no-failover",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the broker group is a master and one slave",
            "[start a third node](../start/migrating.md#master-and-slave-files)"),
    SLAVE_NOT_JOINED(
            "slave-not-joined",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a slave cannot find its master, or is refused; it is in no route, so look at its console or metrics",
            "do what the message says; the slave keeps trying"),
    GROUP_NOT_COMMITTING(
            "group-not-committing",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the leader's oldest entry has waited for a majority for 4.5 s or more",
            "check the network and the followers' disks; its metric is `triad_log_stalled_seconds`"),
    NODE_STALLED(
            "node-stalled",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a node has not appended, written or applied an entry for 3 s",
            "check its disks and CPU, or restart it; its metric is `triad_log_stalled_seconds`"),
    LEADER_RESIGNED(
            "leader-resigned",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a node has recently given up leadership for lack of progress",
            "check its disks, CPU and network; its metric is `triad_leader_resigned`"),
    PREPARING_STOP(
            "preparing-stop",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "a node declines leadership, because an operator has [prepared its stop](../operate/nodes.md#stop-or-restart-a-node)",
            "stop the node, or run `triad node prepare-stop --cancel`"),
    WAITING_TO_JOIN(
            NodeCondition.WAITING_TO_JOIN,
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "a node waits for other nodes before it takes part",
            "see [recovery](../operate/troubleshooting.md#a-broker-group-has-no-leader); its metric is `triad_waiting_to_join`, not "
                    + "`triad_condition_active`"),
    REMOVED(
            "removed",
            Area.NODES,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node was removed from its broker group and serves no clients",
            "stop the node"),
    CERTIFICATE_EXPIRY(
            "certificate-expiry",
            Area.NODES,
            Owner.CLUSTER,
            "warning; error once it has expired",
            "a [certificate](../operate/rotation.md#renew-a-certificate) of the node expires soon",
            "replace the file, for example with `triad cert renew`"),
    CERTIFICATE_NOT_RELOADED(
            "certificate-not-reloaded",
            Area.NODES,
            Owner.CLUSTER,
            Severity.WARNING,
            "the node cannot use its changed TLS files, and keeps the previous ones",
            "repair the files before the node restarts"),
    CONNECTION_LIMIT(
            "connection-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "the node is near its [budget](limits.md#connections) of remoting or gRPC connections",
            "close unused clients, or raise `maxConnections`, the limit on open files or the heap"),
    LONG_POLL_LIMIT(
            "long-poll-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "waiting pulls, pops or gRPC receives fill most of their [budget](limits.md#long-polls)",
            "give the node more heap, use fewer consumers or queues, or add a broker group"),
    REQUEST_MEMORY_LIMIT(
            "request-memory-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "requests in flight fill most of their [memory budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    RESPONSE_MEMORY_LIMIT(
            "response-memory-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "responses fill most of their [memory budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    READ_BUFFER_LIMIT(
            "read-buffer-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "partly received frames fill most of their [memory budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    WRITE_BUFFER_LIMIT(
            "write-buffer-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "responses that clients have not read fill most of their [memory " + "budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    POP_MEMORY_LIMIT(
            "pop-memory-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "unanswered pops fill most of their [memory budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    SUBSCRIPTION_LIMIT(
            "subscription-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "subscriptions fill most of their [memory budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    CALL_LIMIT(
            "call-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "open gRPC calls fill most of their [memory budget](limits.md#memory-of-a-node)",
            "stop the clients that send too much or read nothing, or give the node more memory"),
    ACCESS_RULE_LIMIT(
            "access-rule-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "users, ACLs and quotas fill most of their [budget](limits.md#replicated-rows)",
            "delete unused ones, or raise the heap"),
    HALF_MESSAGE_LIMIT(
            "half-message-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "open transactions with a key, and the sends behind them, fill most of their "
                    + "[budget](limits.md#replicated-rows)",
            "resolve the transactions that `triad transaction list` shows, or raise the heap"),
    TOPIC_LIMIT(
            "topic-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "topics fill most of their [share of the heap](limits.md#replicated-rows)",
            "delete and purge unused topics and consumer groups, or raise the heap"),
    CONSUMER_GROUP_LIMIT(
            "consumer-group-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "consumer groups fill most of their [share of the heap](limits.md#replicated-rows)",
            "delete and purge unused topics and consumer groups, or raise the heap"),
    OFFSET_LIMIT(
            "offset-limit",
            Area.BUDGETS,
            Owner.CLUSTER,
            "warning from 80 % on; error for 10 s after a refusal",
            "consumer offsets fill most of their [share of the heap](limits.md#replicated-rows)",
            "delete and purge unused topics and consumer groups, or raise the heap"),
    ARCHIVE_BEHIND(
            "archive-behind",
            Area.ARCHIVE,
            Owner.CLUSTER,
            "error; warning while it only waits for a checkpoint",
            "the archive lags, so a restore would lose the newest messages",
            "remove the cause that is named"),
    ARCHIVE_UNRESTORABLE(
            "archive-unrestorable",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.ERROR,
            "a [restore of the newest entries](../operate/backup.md#is-the-archive-restorable) would fail, or the leader cannot tell",
            "the nodes upload again what they still have; if this stays, repair the storage or put the named files back"),
    ARCHIVE_FAILING(
            "archive-failing",
            Area.ARCHIVE,
            Owner.CLUSTER,
            "warning; error if only an operator can repair it",
            "the node cannot use the archive",
            "check `archiveUrl`, the credentials and the storage"),
    ARCHIVE_MISSING(
            NodeCondition.ARCHIVE_MISSING,
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node does not find the archive that its broker group has written, as in an unmounted directory",
            "mount the same file system on all nodes"),
    ARCHIVE_UNREADABLE(
            "archive-unreadable",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node cannot read older messages from the archive, so their consumers wait",
            "repair the storage or the file, or set `archiveUrl` again"),
    ARCHIVE_INCOMPLETE(
            "archive-incomplete",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.ERROR,
            "the node keeps its segments, because it does not find them in the archive",
            "give all nodes the same `archiveUrl` and the same storage behind it"),
    ARCHIVE_LOST(
            "archive-lost",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.ERROR,
            "neither the archive nor the node has an intact copy of a segment",
            "put an earlier version of the file back"),
    ARCHIVE_NOT_PRUNED(
            "archive-not-pruned",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.WARNING,
            "the node cannot delete expired files from the archive",
            "allow deletions"),
    ARCHIVE_CORRUPT(
            "archive-corrupt",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.WARNING,
            "the leader has replaced a missing, cold or corrupt file of the archive",
            "check the storage and its lifecycle rules, and run `triad backup verify`"),
    ARCHIVE_UNSET(
            "archive-unset",
            Area.ARCHIVE,
            Owner.CLUSTER,
            Severity.WARNING,
            "a node has no `archiveUrl`, and others of its broker group have one; only the tools report it",
            "set it on all nodes"),
    CATALOG_IMPORT(
            "catalog-import",
            Area.UPGRADE,
            Owner.CLUSTER,
            Severity.ERROR,
            "a broker group refuses clients, because it cannot import the data of an older release yet",
            "start the broker group that is named, or run `triad broker forget`; settle a difference with `triad catalog adopt`"),
    IDENTITY_CONFLICT(
            "identity-conflict",
            Area.UPGRADE,
            Owner.CLUSTER,
            Severity.ERROR,
            "empty nodes have [founded their broker group again](../operate/site-takeover.md#a-site-was-rebuilt-too-early), or a NameServer of an older release routes to nodes of different generations; only the tools report it",
            "keep all stores, and stop the named nodes");

    /** The section of the reference page that lists a kind. */
    public enum Area {
        MESSAGING,
        NODES,
        BUDGETS,
        ARCHIVE,
        UPGRADE
    }

    /** Decides the scope of a kind, and how a node finds the team of a condition. */
    private enum Owner {
        CLUSTER,
        /** The subject is a topic. */
        TOPIC,
        /** The subject is a consumer group, which a slash and further names may follow. */
        CONSUMER_GROUP,
        /** The subject is something else. The code that raises the condition adds the topic or consumer group, if there is one. */
        APPLICATION;

        NodeCondition assign(NodeCondition condition) {
            return switch (this) {
                case CLUSTER, APPLICATION -> condition;
                case TOPIC -> condition.withTopic(condition.subject());
                case CONSUMER_GROUP ->
                    condition.withConsumerGroup(condition.subject().split("/", 2)[0]);
            };
        }
    }

    private final String code;
    private final Area area;
    private final Owner owner;
    private final @Nullable Severity fixedSeverity;
    private final String severityRule;
    private final String meaning;
    private final String remedy;

    ConditionKind(String code, Area area, Owner owner, Severity severity, String meaning, String remedy) {
        this(code, area, owner, severity, severity.label(), meaning, remedy);
    }

    ConditionKind(String code, Area area, Owner owner, String severityRule, String meaning, String remedy) {
        this(code, area, owner, null, severityRule, meaning, remedy);
    }

    ConditionKind(
            String code,
            Area area,
            Owner owner,
            @Nullable Severity fixedSeverity,
            String severityRule,
            String meaning,
            String remedy) {
        this.code = code;
        this.area = area;
        this.owner = owner;
        this.fixedSeverity = fixedSeverity;
        this.severityRule = severityRule;
        this.meaning = meaning;
        this.remedy = remedy;
    }

    /** The kind with this code; empty for a code that this release does not know. */
    public static Optional<ConditionKind> find(String code) {
        return Stream.of(values()).filter(kind -> kind.code.equals(code)).findFirst();
    }

    /**
     * Returns a condition with the declared severity, and the declared remedy as its advice.
     *
     * @param subject the topic, consumer group, client id or node that is affected
     * @param problem what is wrong; names the subject, and has no full stop
     */
    public NodeCondition of(String subject, String problem) {
        return of(subject, problem, Markdown.toPlainText(remedy));
    }

    /** As {@link #of(String, String)}, with advice that is more specific than the declared remedy. */
    public NodeCondition of(String subject, String problem, String advice) {
        if (fixedSeverity == null) {
            throw new IllegalStateException("pass the severity of " + code + ", which is: " + severityRule);
        }
        return owner.assign(new NodeCondition(code, subject, fixedSeverity.label(), problem, advice));
    }

    /** Returns a condition of a kind whose severity varies, with the declared remedy as its advice. */
    public NodeCondition of(String subject, Severity severity, String problem) {
        return of(subject, severity, problem, Markdown.toPlainText(remedy));
    }

    /** As {@link #of(String, Severity, String)}, with advice that is more specific than the declared remedy. */
    public NodeCondition of(String subject, Severity severity, String problem, String advice) {
        if (fixedSeverity != null && severity != fixedSeverity) {
            throw new IllegalArgumentException("the severity of " + code + " is always " + severityRule);
        }
        return owner.assign(new NodeCondition(code, subject, severity.label(), problem, advice));
    }

    /** Whether a condition, which may come from a node of another release, is of this kind. */
    public boolean matches(NodeCondition condition) {
        return code.equals(condition.kind());
    }

    /** Whether a condition stops a consumer group, even as a warning. The subject of such a condition begins with the consumer group. */
    public static boolean blocks(NodeCondition condition) {
        return !condition.nonBlocking() && usuallyBlocks(condition.kind());
    }

    /** Whether conditions with this code {@linkplain #blocks block}, unless their node says otherwise. */
    public static boolean usuallyBlocks(String code) {
        return Stream.of(LISTENER_STALLED, CONSUMER_CRASH_LOOP, CONSUMPTION_DISABLED)
                .anyMatch(kind -> kind.code.equals(code));
    }

    /** The value of {@link NodeCondition#kind}. */
    public String code() {
        return code;
    }

    public Area area() {
        return area;
    }

    public ProblemScope scope() {
        return owner == Owner.CLUSTER ? ProblemScope.CLUSTER : ProblemScope.APPLICATION;
    }

    /** {@code error}, {@code warning}, or a text that says when the condition is which. */
    public String severityRule() {
        return severityRule;
    }

    public String meaning() {
        return meaning;
    }

    public String remedy() {
        return remedy;
    }
}
