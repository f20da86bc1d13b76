package io.triadmq.broker.remoting.query;

import io.triadmq.broker.remoting.base.ListHandler;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.messaging.explain.Viewer;
import io.triadmq.broker.service.messaging.query.KeyQuery;
import io.triadmq.broker.service.messaging.query.QueryService;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.HeaderFields;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.internal.KeySearchField;
import io.triadmq.protocol.transport.Responder;

/** QUERY_MESSAGE, on any node: searches for messages by key. Blocks, so it runs on the search threads. */
final class QueryMessageHandler implements ListHandler {
    private final QueryService queries;

    QueryMessageHandler(QueryService queries) {
        this.queries = queries;
    }

    @Override
    public void list(Command request, Viewer viewer, Responder responder) {
        HeaderFields fields = request.fields();
        String indexType = fields.get("indexType");
        if ("T".equals(indexType)) {
            responder.respond(Responses.refusal(
                    request,
                    Cause.UNSUPPORTED,
                    "a search by tag is not supported; pull the topic with a subscription to it"));
            return;
        }
        KeyQuery query = new KeyQuery(
                fields.required("topic"),
                fields.required("key"),
                fields.booleanOr("_UNIQUE_KEY_QUERY", false) || "U".equals(indexType),
                fields.longOr("beginTimestamp", 0),
                fields.longOr("endTimestamp", Long.MAX_VALUE),
                fields.intOr("maxNum", 32),
                maySkip(request) ? fields.intOr(KeySearchField.SKIP, 0) : 0);
        queries.search(
                query,
                viewer::mayRead,
                outcome -> responder.respond(Responses.of(
                        request,
                        outcome,
                        result -> encode(request, result)
                                .with("indexLastUpdateTimestamp", result.timeMillis())
                                .with("indexLastUpdatePhyoffset", result.endPosition()))));
    }

    /** In a search of all topics, the number of skipped candidates would also count the messages that the user may not read. */
    private static boolean maySkip(Command request) {
        return !request.fields().required("topic").isEmpty();
    }

    private static Command encode(Command request, QueryService.SearchResult result) {
        if (result.records().length > 0) {
            boolean continues = result.nextSkip() > 0 && maySkip(request);
            return Command.response(request, ResponseCode.SUCCESS)
                    .with(KeySearchField.SKIP, continues ? Integer.toString(result.nextSkip()) : null)
                    .withBody(result.records());
        }
        return result.limitReached() == null
                ? Command.response(
                        request, ResponseCode.QUERY_NOT_FOUND, "can not find message, maybe time range not correct")
                : Command.response(request, ResponseCode.SYSTEM_ERROR, result.limitReached());
    }
}
