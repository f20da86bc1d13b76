package io.triadmq.broker.remoting.group;

import io.triadmq.broker.remoting.base.ListHandler;
import io.triadmq.broker.service.access.Need;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.store.model.GroupSettings;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.body.DataVersion;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.body.SubscriptionGroupTable;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.Responder;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** GET_ALL_SUBSCRIPTIONGROUP_CONFIG: all groups, or one page of them for clients that ask with {@code groupSeq}. */
final class GroupTableHandler implements ListHandler {
    private final GroupTable groups;

    GroupTableHandler(GroupTable groups) {
        this.groups = groups;
    }

    @Override
    public void list(Command request, Viewer viewer, Responder responder) {
        DataVersion version = new DataVersion(0, 0, groups.version());
        List<GroupSettings> all = groups.all().stream()
                .filter(group -> viewer.meets(Resources.group(group.name(), Need.Action.GET)))
                .sorted(Comparator.comparing(GroupSettings::name))
                .toList();
        int from = Math.min(all.size(), Math.max(0, request.fields().intOr("groupSeq", 0)));
        int page = Math.max(1, request.fields().intOr("maxGroupNum", Integer.MAX_VALUE));
        Map<String, SubscriptionGroupConfig> table = new LinkedHashMap<>();
        all.subList(from, (int) Math.min(all.size(), (long) from + page))
                .forEach(group -> table.put(group.name(), GroupConfigs.of(group)));
        responder.respond(Command.response(request, ResponseCode.SUCCESS)
                .with("totalGroupNum", viewer.seesAll() ? Integer.toString(all.size()) : null)
                .withBody(new SubscriptionGroupTable(table, version).toJson()));
    }
}
