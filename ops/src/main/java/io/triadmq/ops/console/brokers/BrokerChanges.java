package io.triadmq.ops.console.brokers;

import io.triadmq.broker.config.ConfigException;
import io.triadmq.broker.config.LiveConfig;
import io.triadmq.broker.config.NameServerList;
import io.triadmq.client.admin.Nodes;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.ops.console.web.UiTexts;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.message.DelayLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The console's actions that change a setting of a running broker group, or transfer its leadership. */
public final class BrokerChanges {
    /** The settings that a broker can change while it runs. Each has a description in {@link UiTexts}. */
    public static final List<String> LIVE_SETTINGS = List.of(
            "autoCreateSubscriptionGroup",
            "autoCreateTopicEnable",
            "brokerPermission",
            "deleteWhen",
            "diskMaxUsedSpaceRatio",
            "enablePropertyFilter",
            "fileReservedTime",
            "messageDelayLevel",
            "namesrvAddr",
            "spreadLeaders");

    /** A node passes every other setting on to the rest of its broker group. */
    private static final String PER_NODE = "diskMaxUsedSpaceRatio";

    private BrokerChanges() {}

    public static Form settingForm(ConsoleRequest request) throws InterruptedException {
        String key = key(request);
        String now = request.admin()
                .nodes()
                .settings(nodes(request).get(0).address())
                .getOrDefault(key, "");
        return new Form(request, "editSetting", key, Links.to("brokers", request.field("broker")))
                .input("value", "text", now)
                .hint("setting." + key);
    }

    public static Change setting(ConsoleRequest request) throws InterruptedException {
        Nodes brokers = request.admin().nodes();
        String group = request.field("broker");
        String key = key(request);
        String value = Inputs.line(request, "value");
        List<NodeStatus> nodes = nodes(request);
        Change.Builder change = new Change.Builder(request, "editSetting", key, Links.to("brokers", group));
        List<Change.Row> rows = new ArrayList<>();
        for (NodeStatus node : nodes) {
            Map<String, String> settings = brokers.settings(node.address());
            requireValid(settings, key, value);
            String now = settings.getOrDefault(key, "");
            rows.add(new Change.Row(List.of(node.nodeId(), now, value)));
            change.dependsOn(now, "valueAt", node.nodeId());
        }
        return change.fact("broker", group)
                .preview(List.of("node", "valueNow", "value"), rows)
                .warnIf(nodes.size() < nodes.get(0).peers().size(), "nodesAway")
                .warnIf(key.equals("fileReservedTime") || key.equals(PER_NODE), "mayDeleteLog")
                .doing(() -> {
                    StringBuilder said = new StringBuilder(request.say("savedChange", key + "=" + value));
                    for (NodeStatus node : key.equals(PER_NODE) ? nodes : nodes.subList(0, 1)) {
                        brokers.changeSetting(node.address(), key, value)
                                .ifPresent(remark -> said.append(' ').append(remark));
                    }
                    return new Change.Done(said.toString(), Links.to("brokers", group));
                });
    }

    /** Parses the value as the node will, so that a bad one gets no review. */
    private static void requireValid(Map<String, String> settings, String key, String value) {
        try {
            switch (key) {
                case "namesrvAddr" -> {
                    if (NameServerList.parse(value).isEmpty()) {
                        throw new IllegalArgumentException("namesrvAddr has no address; expected host:port;host:port");
                    }
                }
                case "messageDelayLevel" -> {
                    var _ = DelayLevels.parse(value);
                }
                case "enablePropertyFilter" -> {
                    if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
                        throw new IllegalArgumentException(key + " is true or false, not '" + value + "'");
                    }
                }
                default -> LiveConfig.check(settings, key, value);
            }
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public static Change moveLeader(ConsoleRequest request) throws InterruptedException {
        String group = request.field("broker");
        List<NodeStatus> nodes = nodes(request);
        String target = Inputs.oneOf(
                request, "node", nodes.stream().map(NodeStatus::nodeId).toArray(String[]::new));
        String leader = nodes.stream()
                .filter(NodeStatus::serving)
                .map(NodeStatus::nodeId)
                .findFirst()
                .orElse("");
        return new Change.Builder(request, "moveLeader", group, "/")
                .changed("leader", leader, target)
                .warnIf(true, "pausesWrites")
                .doing(() -> {
                    request.admin().transferLeader(group, target);
                    return new Change.Done(request.say("handedOver", group, target), "/failovers");
                });
    }

    private static String key(ConsoleRequest request) {
        return Inputs.oneOf(request, "key", LIVE_SETTINGS.toArray(String[]::new));
    }

    private static List<NodeStatus> nodes(ConsoleRequest request) throws InterruptedException {
        List<NodeStatus> nodes = request.cluster().nodesOf(request.field("broker"));
        if (nodes.isEmpty()) {
            throw new Problem(Reply.BROKERS_FAILED, "noNodeAnswers", request.field("broker"));
        }
        return nodes;
    }
}
