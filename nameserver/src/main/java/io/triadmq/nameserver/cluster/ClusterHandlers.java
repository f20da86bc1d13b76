package io.triadmq.nameserver.cluster;

import io.triadmq.nameserver.route.GroupView;
import io.triadmq.nameserver.route.Registry;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.KVTable;
import io.triadmq.protocol.cluster.ClusterClaim;
import io.triadmq.protocol.cluster.ClusterSetting.Kind;
import io.triadmq.protocol.cluster.ClusterSettings;
import io.triadmq.protocol.cluster.GroupReport;
import io.triadmq.protocol.cluster.RouteRules;
import io.triadmq.protocol.cluster.SettingsExchange;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestRouter;
import io.triadmq.protocol.transport.Responder;
import java.util.List;

/**
 * Handles the requests about cluster-wide settings, such as write bans and the queue lists of ordered topics.
 *
 * <ul>
 *   <li>GROUP_REPORT: a leader reports every second. The response has digests of this NameServer's settings, and may
 *       ask the leader to transfer leadership to another machine.
 *   <li>ROUTE_RULES: a broker uploads the settings from the catalog, the cluster's shared metadata.
 *   <li>EXCHANGE_SETTINGS: a broker and this NameServer merge their settings. This serves clusters in which no broker
 *       group owns the catalog yet.
 *   <li>EXPECTED_GROUPS and FORGET_GROUP: a tool lists the broker groups that should be running, or declares one lost.
 * </ul>
 */
public final class ClusterHandlers {
    private final Registry registry;
    private final ServedSettings settings;
    private final ReportingLeaders leaders;

    public ClusterHandlers(Registry registry, ServedSettings settings, ReportingLeaders leaders) {
        this.registry = registry;
        this.settings = settings;
        this.leaders = leaders;
    }

    public void addTo(RequestRouter.Builder router) {
        router.on(TriadCode.GROUP_REPORT, this::report)
                .on(ClusterCode.ROUTE_RULES, this::rules)
                .on(TriadCode.EXCHANGE_SETTINGS, this::exchange)
                .on(TriadCode.EXPECTED_GROUPS, this::expected)
                .on(TriadCode.FORGET_GROUP, this::forget);
    }

    private void report(Connection connection, Command request, Responder responder) {
        GroupReport report = BodyCodec.decode(request.body(), GroupReport.class);
        GroupView group = registry.routes().group(report.group());
        if (group == null) {
            throw new IllegalArgumentException("a report of a broker group that has not registered yet");
        }
        ClusterClaim cluster = ClusterClaim.of(request.fields());
        Command answer = Command.response(request, ResponseCode.SUCCESS)
                .with(
                        GroupReport.MOVE_TO,
                        leaders.reported(report, cluster != null, connection).orElse(null));
        if (cluster == null) {
            settings.merged().storedByGroup(report.digest());
        } else {
            settings.ownedBy(group.cluster());
            answer.with(
                    RouteRules.DIGEST,
                    registry.rules().stream()
                            .filter(rules -> rules.clusterId().equals(cluster.id()))
                            .mapToLong(RouteRules::digest)
                            .findFirst()
                            .orElse(-1));
        }
        responder.respond(
                answer.with(GroupReport.DIGEST, settings.merged().current().digest()));
    }

    private void rules(Connection connection, Command request, Responder responder) {
        registry.setRules(BodyCodec.decode(request.body(), RouteRules.class), connection);
        settings.merged().dropIfUnused();
        responder.respond(Command.response(request, ResponseCode.SUCCESS));
    }

    private void exchange(Connection connection, Command request, Responder responder) {
        SettingsExchange theirs = BodyCodec.decode(request.body(), SettingsExchange.class);
        settings.merged().merge(theirs.settings());
        ClusterSettings mine = settings.merged().current();
        List<Integer> differing = theirs.digests().isEmpty() ? List.of() : mine.bucketsThatDiffer(theirs.digests());
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .withBody(new SettingsExchange(mine.bucketDigests(), mine.inBuckets(differing)).toJson()));
    }

    private void expected(Connection connection, Command request, Responder responder) {
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .withBody(new KVTable(settings.expected(request.fields().get("cluster"))).toJson()));
    }

    private void forget(Connection connection, Command request, Responder responder) {
        String group = request.fields().required("brokerName");
        if (registry.routes().group(group) != null) {
            throw new IllegalArgumentException("broker group " + group + " is running, so it cannot be forgotten");
        }
        registry.forget(group);
        settings.change(Kind.EXPECTED_GROUP, group, null, Command.response(request, ResponseCode.SUCCESS), responder);
    }
}
