package io.triadmq.chaos.mqadmin;

import static io.triadmq.chaos.mqadmin.Scene.BROKERS;
import static io.triadmq.chaos.mqadmin.Scene.CLUSTER;
import static io.triadmq.chaos.mqadmin.Scene.READERS;
import static io.triadmq.chaos.mqadmin.Scene.TOPIC;
import static io.triadmq.chaos.mqadmin.Scene.WRITERS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** How each command is used, in an order in which one finds what another has made. */
final class CommandTable {
    private static final String NEW_TOPIC = "Invoices";
    private static final String NEW_GROUP = "archive";
    private static final String FILES_OF_A_STOCK_BROKER = "reads files of a stock broker's store, and asks no server";

    private final Scene scene;
    private final List<Use> uses = new ArrayList<>();

    private CommandTable(Scene scene) {
        this.scene = scene;
    }

    static List<Use> uses(Scene scene) throws IOException {
        CommandTable table = new CommandTable(scene);
        table.topics();
        table.groups();
        table.messages();
        table.offsets();
        table.brokers();
        table.nameServers();
        table.exports();
        table.users();
        table.notHere();
        table.controllers();
        table.deletions();
        return List.copyOf(table.uses);
    }

    private void topics() throws IOException {
        add("updateTopic", "-c " + CLUSTER + " -t " + NEW_TOPIC + " -r 4 -w 4", "^create topic to \\S+ success");
        add("updateTopic", "-b " + scene.leader() + " -t " + NEW_TOPIC + " -r 6 -w 6", "readQueueNums=6");
        add(
                "updateTopicList",
                "-c " + CLUSTER + " -f "
                        + scene.file(
                                "topics.json",
                                "[{\"topicName\":\"ListedOne\",\"perm\":6,\"readQueueNums\":2,\"writeQueueNums\":2,"
                                        + "\"topicFilterType\":\"SINGLE_TAG\"}]"),
                "^submit batch of topic config to \\S+ success");
        add("updateTopicPerm", "-c " + CLUSTER + " -t " + NEW_TOPIC + " -p 4", "^update topic perm from 6 to 4 in");
        add("topicList", "", "^" + TOPIC + "$", "^" + NEW_TOPIC + "$", "^ListedOne$");
        add("topicList", "-c", "^#Cluster Name +#Topic +#Consumer Group", CLUSTER + " +" + TOPIC + " +" + READERS);
        add("topicRoute", "-t " + TOPIC, "\"brokerName\":\"" + BROKERS + "\"", "\"writeQueueNums\":4");
        add("topicRoute", "-l -t " + TOPIC, "^#ClusterName +#BrokerName +#BrokerAddrs +#ReadQueue +#WriteQueue +#Perm");
        add(
                "topicStatus",
                "-t " + TOPIC,
                "^#Broker Name +#QID +#Min Offset +#Max Offset +#Last Updated",
                "^" + BROKERS + " +3 +0 +10 +20\\d\\d-",
                "^Topic Put TPS: \\d");
        add("topicClusterList", "-t " + TOPIC, "^" + CLUSTER + "$");
        add("updateOrderConf", "-t " + TOPIC + " -v " + BROKERS + ":4 -m put", "^update orderConf success");
        add("updateOrderConf", "-t " + TOPIC + " -m get", "orderConf=\\[" + BROKERS + ":4\\]");
        add("updateOrderConf", "-t " + TOPIC + " -m delete", "^delete orderConf success");
        add("allocateMQ", "-t " + TOPIC + " -i 10.0.0.1,10.0.0.2", "10\\.0\\.0\\.1", "\"queueId\":3");
        add(
                "statsAll",
                "-t " + TOPIC,
                "^#Topic +#Consumer Group +#Accumulation +#InTPS +#OutTPS +#InMsg24Hour +#OutMsg24Hour",
                "^" + TOPIC + " +" + READERS + " +0 .* 40 +40$");
    }

    private void groups() throws IOException {
        add(
                "updateSubGroup",
                "-c " + CLUSTER + " -g " + NEW_GROUP + " -r 5",
                "^create subscription group to \\S+ success");
        add(
                "updateSubGroupList",
                "-c " + CLUSTER + " -f "
                        + scene.file("groups.json", "[{\"groupName\":\"listed\",\"consumeEnable\":true}]"),
                "^submit batch of subscription group config to \\S+ success");
        add("getConsumerConfig", "-g " + NEW_GROUP, "^=+" + CLUSTER + ":" + BROKERS + "=+", "retryMaxTimes += +5");
        add(
                "setConsumeMode",
                "-c " + CLUSTER + " -t " + TOPIC + " -g " + NEW_GROUP + " -m PULL",
                "^set consume mode to");
        add(
                "consumerProgress",
                "",
                "^#Group +#Count +#Version +#Type +#Model +#TPS +#Diff Total",
                "^" + READERS + " +1 +V5_5_1 +PUSH +CLUSTERING +\\d+ +0$");
        add(
                "consumerProgress",
                "-g " + READERS,
                "^#Topic +#Broker Name +#QID +#Broker Offset +#Consumer Offset +#Diff +#Inflight +#LastTime",
                "^" + TOPIC + " +" + BROKERS + " +0 +10 +10 +0 +0 +20\\d\\d-",
                "^Consume Diff Total: 0$");
        add("consumerProgress", "-s true -g " + READERS, "#Client IP");
        add(
                "consumerConnection",
                "-g " + READERS,
                "^#ClientId +#ClientAddr +#Language +#Version",
                "^" + scene.consumer() + " .*JAVA +V5_5_1",
                "^" + TOPIC + " +\\*$",
                "^ConsumeType: CONSUME_PASSIVELY$");
        add(
                "consumerStatus",
                "-g " + READERS,
                "^#Index +#ClientId +#Version +#ConsumerRunningInfoFile",
                "^1 +" + scene.consumer(),
                "^Same subscription in the same group of consumer$",
                "^Rebalance OK$");
        add(
                "consumerStatus",
                "-g " + READERS + " -i " + scene.consumer() + " -s",
                "#Consumer Subscription#",
                "ConsumeMessageThread");
        add("producerConnection", "-g " + WRITERS + " -t " + TOPIC, "^0001 +\\S+@" + WRITERS + ".* JAVA +V5_5_1");
        add("producer", "-b " + scene.leader(), "^producer group \\(" + WRITERS + "\\) instance : ");
        add(
                "brokerConsumeStats",
                "-b " + scene.leader(),
                "^#Topic +#Group +#Broker Name +#QID +#Broker Offset +#Consumer Offset +#Diff +#LastTime",
                "^" + TOPIC + " +" + READERS + " +" + BROKERS + " +0 +10 +10 +0 ",
                "^Diff Total: \\d+$");
        // Goes on in threads of its own and writes to its log.
        add("startMonitoring", "");
    }

    private void messages() {
        add(
                "queryMsgById",
                "-t " + TOPIC + " -i " + scene.messageId(),
                "^OffsetID: +" + scene.messageId(),
                "^Keys: +\\[K-0\\]");
        add("queryMsgById", "-t " + TOPIC + " -i " + scene.uniqueKey(), "^Keys: +\\[K-0\\]");
        add(
                "queryMsgById",
                "-t " + TOPIC + " -i " + scene.messageId() + " -g " + READERS + " -d " + scene.consumer(),
                "consumeResult=CR_SUCCESS");
        // Ids are longer where the client found an address of version 6.
        add(
                "queryMsgByKey",
                "-t " + TOPIC + " -k K-7",
                "^#Message ID +#QID +#Offset",
                "^(?:[0-9A-F]{32}|[0-9A-F]{56}) +" + scene.queueOf(7) + " +1 .*@K-7@");
        add(
                "queryMsgByUniqueKey",
                "-t " + TOPIC + " -i " + scene.uniqueKey(),
                "^Topic: +" + TOPIC,
                "^Keys: +\\[K-0\\]",
                "MessageTrack \\[consumerGroup=" + READERS + ", trackType=CONSUMED");
        add(
                "queryMsgByOffset",
                "-t " + TOPIC + " -b " + BROKERS + " -i " + scene.queueId() + " -o 0",
                "^OffsetID: +" + scene.messageId());
        add("printMsg", "-t " + TOPIC + " -d true", "minOffset=0, maxOffset=10", "BODY: body-0$");
        add(
                "printMsgByQueue",
                "-t " + TOPIC + " -a " + BROKERS + " -i 0 -p true -d true -f true",
                "BODY: body-",
                "^Tag: TagA +Count: 10$");
        add(
                "sendMessage",
                "-t " + TOPIC + " -p hello -k traced -m true",
                "^#Broker Name +#QID +#Send Result +#MsgId",
                "^" + BROKERS + " +\\d +SEND_OK +[0-9A-F]{32}");
        add("consumeMessage", "-t " + TOPIC + " -b " + BROKERS + " -i 0 -o 0 -c 3", "Consume ok");
        add(
                "queryMsgTraceById",
                "-i " + scene.uniqueKey(),
                "^#Type +#ProducerGroup +#ClientHost +#SendTime +#CostTimes +#Status");
        add("checkMsgSendRT", "-t " + TOPIC + " -a 5 -s 128", "^#Broker Name +#QID +#Send Result +#RT", "^Avg RT: \\d");
        add(
                "sendMsgStatus",
                "-b " + BROKERS + " -s 128 -c 3",
                "^rt=\\d+ms, SendResult=SendResult \\[sendStatus=SEND_OK");
        endless(
                "clusterRT",
                "-a 2 -s 128 -c " + CLUSTER + " -i 1",
                "^#Cluster Name +#Broker Name +#RT +#successCount +#failCount");
    }

    private void offsets() {
        add("cloneGroupOffset", "-s " + READERS + " -d " + NEW_GROUP + " -t " + TOPIC, "^clone group offset success");
        add(
                "resetOffsetByTime",
                "-g " + NEW_GROUP + " -t " + TOPIC + " -s 0",
                "^#brokerName +#queueId +#offset",
                "^" + BROKERS + " +0 +0");
        add(
                "skipAccumulatedMessage",
                "-g " + NEW_GROUP + " -t " + TOPIC,
                "^#brokerName +#queueId +#offset",
                "^" + BROKERS + " +0 +1\\d");
        add("resetOffsetByTime", "-g " + READERS + " -t " + TOPIC + " -s 0", "^" + BROKERS + " +0 +0");
        add("queryCq", "-t " + TOPIC + " -q 0 -i 0 -c 2 -b " + scene.leader(), "max: \\d+, min: 0", "^idx: 0$");
    }

    private void brokers() {
        add(
                "clusterList",
                "",
                "^#Cluster Name +#Broker Name +#BID +#Addr +#Version +#InTPS\\(LOAD\\) +#OutTPS\\(LOAD\\) +#Timer\\(Progress\\)"
                        + " +#PCWait\\(ms\\) +#Hour +#SPACE +#ACTIVATED",
                "^" + CLUSTER + " +" + BROKERS + " +0 +" + scene.leader() + " +V5_5_0 .* 0\\.\\d\\d +0\\.\\d{4} +true$",
                follower(scene.followers().firstKey()),
                follower(scene.followers().lastKey()));
        add(
                "clusterList",
                "-m",
                "^#Cluster Name +#Broker Name +#InTotalYest +#OutTotalYest +#InTotalToday +#OutTotalToday",
                "^" + CLUSTER + " +" + BROKERS + " +\\d+ +\\d+ +[1-9]\\d+ +[1-9]\\d+$");
        add("brokerStatus", "-b " + scene.leader(), "^brokerVersionDesc +: V5_5_0", "^putTps +: \\d");
        add("brokerStatus", "-c " + CLUSTER, "^" + scene.leader() + " +bootTimestamp");
        add("getBrokerConfig", "-b " + scene.leader(), "^brokerName += +" + BROKERS);
        add("getBrokerConfig", "-c " + CLUSTER, "^=+Master: " + scene.leader(), "^=+My Master: .*Slave: ");
        add(
                "updateBrokerConfig",
                "-b " + scene.leader() + " -k namesrvAddr -v " + scene.nameServers(),
                "^update broker config success");
        add(
                "haStatus",
                "-b " + scene.leader(),
                "^#MasterAddr\\s" + scene.leader(),
                "^#SlaveNum\\s2$",
                "^#InSyncSlaveNum\\s2$",
                "^#SlaveAddr +#SlaveAckOffset +#Diff");
        add("getBrokerEpoch", "-b " + BROKERS, "^#brokerName\\s" + BROKERS, "^#Epoch: ");
        add("cleanExpiredCQ", "-b " + scene.leader(), "^success$");
        add("cleanUnusedTopic", "-b " + scene.leader(), "^success$");
        add("deleteExpiredCommitLog", "-b " + scene.leader(), "^success$");
    }

    private String follower(int number) {
        return "^" + CLUSTER + " +" + BROKERS + " +" + number + " +"
                + scene.followers().get(number) + " +V5_5_0 ";
    }

    private void nameServers() {
        add("updateKvConfig", "-s SPACE -k colour -v red", "^create or update kv config to namespace success");
        add("deleteKvConfig", "-s SPACE -k colour", "^delete kv config from namespace success");
        add(
                "wipeWritePerm",
                "-b " + BROKERS,
                "^wipe write perm of broker\\[" + BROKERS + "\\] in name server\\[\\S+\\] OK, \\d+");
        add(
                "addWritePerm",
                "-b " + BROKERS,
                "^add write perm of broker\\[" + BROKERS + "\\] in name server\\[\\S+\\] OK, \\d+");
        add("getNamesrvConfig", "", "^=+" + scene.nameServers(), "^listenPort += +\\d+");
        refused("updateNamesrvConfig", "-k colour -v red");
    }

    private void exports() {
        add("exportMetadata", "-c " + CLUSTER + " -f " + scene.files(), "^export \\S+metadata.json success");
        add("exportConfigs", "-c " + CLUSTER + " -f " + scene.files(), "^export \\S+configs.json success");
        add("exportMetrics", "-c " + CLUSTER + " -f " + scene.files(), "^export \\S+metrics.json success");
    }

    private void users() {
        String broker = " -b " + scene.leader();
        add("createUser", "-u alice -p secret" + broker, "^create user to \\S+ success");
        add("updateUser", "-u alice -t Super" + broker, "^update user to \\S+ success");
        add(
                "getUser",
                "-u alice" + broker,
                "^#UserName +#Password +#UserType +#UserStatus",
                "^alice +secret +Super +enable");
        add("listUser", "-f ali" + broker, "^alice +secret");
        add("copyUser", "-u alice -f " + scene.leader() + " -t " + scene.leader(), "^copy user of alice from");
        add("createAcl", "-s User:alice -r Topic:* -a Pub -d Allow" + broker, "^create acl to \\S+ success");
        add("updateAcl", "-s User:alice -r Topic:* -a Pub,Sub -d Allow" + broker, "^update acl to \\S+ success");
        add(
                "getAcl",
                "-s User:alice" + broker,
                "^#Subject +#PolicyType +#Resource +#Actions +#SourceIp +#Decision",
                "^User:alice +Custom +Topic:\\* +\\[Pub, ?Sub\\] .* +Allow");
        add("listAcl", "-s User:alice" + broker, "^User:alice +Custom +Topic:\\*");
        add("copyAcl", "-s User:alice -f " + scene.leader() + " -t " + scene.leader(), "^copy acl of User:alice from");
        add("deleteAcl", "-s User:alice -r Topic:*" + broker, "^delete acl to \\S+ success");
        add("deleteUser", "-u alice" + broker, "^delete user to \\S+ success");
    }

    private void notHere() {
        String broker = "-b " + scene.leader();
        String controller = "-a " + scene.leader();
        refused("addBroker", "-c " + scene.leader() + " -b /etc/broker.conf");
        refused("removeBroker", "-c " + scene.leader() + " -b " + CLUSTER + ":" + BROKERS + ":1");
        refused("resetMasterFlushOffset", broker + " -o 0");
        refused("getControllerConfig", controller);
        refused("updateControllerConfig", controller + " -k a -v b");
        refused("cleanBrokerMetadata", controller + " -bn " + BROKERS + " -c " + CLUSTER);
        refused("updateStaticTopic", "-t Static -qn 4 -c " + CLUSTER);
        idle(
                "remappingStaticTopic",
                "-t Static -c " + CLUSTER,
                "static topics are not supported: there is none to map anew",
                "No topic route to do the remapping");
        refused("exportPopRecord", broker);
        idle(
                "exportMetadataInRocksDB",
                "-p " + scene.files() + " -t topics",
                FILES_OF_A_STOCK_BROKER,
                "^RocksDB load error, path=" + scene.files());
        idle(
                "dumpCompactionLog",
                "-f " + scene.files().resolve("none"),
                FILES_OF_A_STOCK_BROKER,
                "file " + scene.files().resolve("none") + " not exist");
        refused("getColdDataFlowCtrInfo", broker);
        refused("updateColdDataFlowCtrGroupConfig", broker + " -g " + NEW_GROUP + " -v 1");
        refused("removeColdDataFlowCtrGroupConfig", broker + " -g " + NEW_GROUP);
        refused("setCommitLogReadAheadMode", broker + " -m 0");
        refused("rocksDBConfigToJson", "-c " + CLUSTER);
        refused("checkRocksdbCqWriteProgress", "-c " + CLUSTER + " -t " + TOPIC);
        refused("switchTimerEngine", broker + " -e R");
        refused("getBrokerLiteInfo", broker);
        refused("getParentTopicInfo", "-p " + TOPIC);
        refused("getLiteTopicInfo", "-p " + TOPIC + " -l one");
        refused("getLiteClientInfo", "-p " + TOPIC + " -g " + READERS + " -c " + scene.consumer());
        refused("getLiteGroupInfo", "-p " + TOPIC + " -g " + READERS);
        refused("triggerLiteDispatch", "-p " + TOPIC + " -g " + READERS);
    }

    private void controllers() {
        String controller = "-a " + scene.leader();
        add(
                "getControllerMetaData",
                controller,
                "^#ControllerGroup\\s" + BROKERS,
                "^#ControllerLeaderAddress\\s" + scene.leader(),
                "^#Peer:");
        add(
                "getSyncStateSet",
                controller + " -b " + BROKERS,
                "^#MasterAddr\\s" + scene.leader(),
                "^#SyncStateSetNums\\s3",
                "^InSyncReplica:");
        add("electMaster", controller + " -b 2 -bn " + BROKERS + " -c " + CLUSTER, "^#BrokerName\\s" + BROKERS);
    }

    private void deletions() {
        add(
                "deleteSubGroup",
                "-c " + CLUSTER + " -g " + NEW_GROUP + " -r true",
                "^delete subscription group \\[" + NEW_GROUP + "\\] from broker");
        add(
                "deleteTopic",
                "-c " + CLUSTER + " -t " + NEW_TOPIC,
                "^delete topic \\[" + NEW_TOPIC + "\\] from cluster \\[" + CLUSTER + "\\] success",
                "^delete topic \\[" + NEW_TOPIC + "\\] from NameServer success");
    }

    private void add(String command, String arguments, String... shows) {
        uses.add(Use.shows(command, ("-n " + scene.nameServers() + " " + arguments).strip(), shows));
    }

    private void endless(String command, String arguments, String... shows) {
        add(command, arguments, shows);
        uses.add(uses.remove(uses.size() - 1).untilStopped());
    }

    private void idle(String command, String arguments, String why, String... shows) {
        uses.add(Use.idle(command, "-n " + scene.nameServers() + " " + arguments, why, shows));
    }

    private void refused(String command, String arguments) {
        uses.add(Use.refused(command, "-n " + scene.nameServers() + " " + arguments));
    }
}
