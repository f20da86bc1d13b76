package io.triadmq.broker.remoting.query;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.remoting.base.Placement.LEADER_LINEARIZABLE;
import static io.triadmq.broker.remoting.base.Placement.QUERY_POOL;
import static io.triadmq.broker.remoting.base.Placement.SEARCH_POOL;
import static io.triadmq.broker.remoting.base.RequestType.query;
import static io.triadmq.broker.service.access.Need.Action.GET;

import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.AccessRule.MessageSource;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.base.Dispatcher;
import io.triadmq.broker.remoting.base.ListHandler;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.service.access.Requirement;
import io.triadmq.broker.service.messaging.query.QueryService;
import io.triadmq.broker.state.Leadership;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.message.HostAddress;
import io.triadmq.protocol.transport.RequestHandler;
import java.util.List;

/** The requests that find messages by id, key or time, on any node. */
public final class SearchHandlers {
    public static final List<RequestType<SearchHandlers>> TYPES = List.of(
            query(RequestCode.VIEW_MESSAGE_BY_ID)
                    .requires(AccessRule.users(Rights.NONE)
                            .andOnMessage(MessageSource.RESPONSE, Rights.topic("topic", GET)))
                    .retry(IDEMPOTENT)
                    .runs(QUERY_POOL)
                    .handledBy(SearchHandlers::view),
            query(RequestCode.QUERY_MESSAGE)
                    .requires(AccessRule.users(SearchHandlers::searchRights)
                            .andOnMessage(MessageSource.RESPONSE, Rights.READ_TOPIC)
                            .orPart(SearchHandlers::namedRights))
                    .retry(IDEMPOTENT)
                    .runs(SEARCH_POOL)
                    .listedBy(SearchHandlers::search));

    private final QueryService queries;
    private final Dispatcher on;
    private final LeaderAsStoreHost storeHosts;

    /** @param storeHost this node's address for clients */
    public SearchHandlers(QueryService queries, Dispatcher on, Leadership leadership, HostAddress storeHost) {
        this.queries = queries;
        this.on = on;
        this.storeHosts = new LeaderAsStoreHost(leadership, storeHost);
    }

    private RequestHandler view() {
        RequestHandler view =
                new ViewMessageHandler(queries, on.place(LEADER_LINEARIZABLE, ViewMessageHandler::absent));
        return (connection, request, responder) ->
                view.handle(connection, request, storeHosts.rewriting(request, responder));
    }

    private ListHandler search() {
        ListHandler search = new QueryMessageHandler(queries);
        return (request, viewer, responder) -> search.list(request, viewer, storeHosts.rewriting(request, responder));
    }

    /** An empty topic name searches all topics. */
    private static Requirement searchRights(Command request, String cluster) {
        boolean everywhere = request.fields().required("topic").isEmpty();
        return (everywhere ? Rights.cluster(GET).or(Rights.allTopics(GET)) : Rights.READ_TOPIC).of(request, cluster);
    }

    private static Requirement namedRights(Command request, String cluster) {
        return (request.fields().required("topic").isEmpty() ? Rights.NONE : Rights.READ_TOPIC).of(request, cluster);
    }
}
