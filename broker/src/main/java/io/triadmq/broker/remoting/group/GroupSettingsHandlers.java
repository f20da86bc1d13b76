package io.triadmq.broker.remoting.group;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.remoting.base.RequestType.change;
import static io.triadmq.broker.remoting.base.RequestType.read;
import static io.triadmq.broker.service.access.Need.Action.CREATE;
import static io.triadmq.broker.service.access.Need.Action.DELETE;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.LIST;
import static io.triadmq.broker.service.access.Need.Action.SUB;

import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.access.Resources;
import io.triadmq.broker.service.catalog.topic.GroupSettingsService;
import io.triadmq.broker.service.catalog.topic.GroupValidator;
import io.triadmq.broker.store.state.GroupTable;
import io.triadmq.protocol.attribute.GroupAttributes;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.SubscriptionGroupConfig;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests that create, change, describe and delete consumer groups. */
public final class GroupSettingsHandlers {
    public static final List<RequestType<GroupSettingsHandlers>> TYPES = List.of(
            change(Audits.PUT_GROUPS, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP)
                    .requires(Rights.ofBody(SubscriptionGroupConfig.class, GroupSettingsHandlers::createRights)
                            .orClusterUpdate())
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> new PutGroupHandler(it.service)),
            change(Audits.PUT_GROUPS, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST)
                    .requires(Rights.ofBody(
                                    GroupList.class,
                                    list -> Rights.each(list.groupConfigList(), GroupSettingsHandlers::createRights))
                            .orClusterUpdate())
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> new PutGroupListHandler(it.service)),
            change(Audits.DELETE_GROUP, RequestCode.DELETE_SUBSCRIPTIONGROUP)
                    .requires(Rights.group("groupName", DELETE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> new DeleteGroupHandler(it.service)),
            read(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG)
                    .requires(Rights.cluster(GET)
                            .or(Rights.allGroups(GET))
                            .or(Rights.allGroups(LIST))
                            .orPart())
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .listedBy(it -> new GroupTableHandler(it.groups)),
            read(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG)
                    .requires(Rights.groupAndTopic("group", GET).orClusterUpdate())
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new GetGroupHandler(it.groups)),
            read(TriadCode.CHECK_LANE)
                    .requires(Rights.group("group", SUB))
                    .retry(IDEMPOTENT)
                    .runs(LEADER)
                    .handledBy(it -> new CheckLaneHandler(it.groups)));

    private final GroupSettingsService service;
    private final GroupTable groups;

    public GroupSettingsHandlers(GroupSettingsService service, GroupTable groups) {
        this.service = service;
        this.groups = groups;
    }

    /** A lane takes messages from its parent, so it needs the right to change that consumer group too. */
    private static Requirement createRights(SubscriptionGroupConfig config) {
        Requirement own = Resources.group(config.groupName(), CREATE);
        String parent = GroupValidator.requested(config, GroupAttributes.LANE_OF);
        return parent.isEmpty() ? own : Requirement.all(List.of(own, Resources.group(parent, CREATE)));
    }

    /** Body of UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST. */
    record GroupList(@Nullable List<SubscriptionGroupConfig> groupConfigList) implements Body {}
}
