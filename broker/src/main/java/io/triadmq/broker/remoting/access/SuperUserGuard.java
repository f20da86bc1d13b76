package io.triadmq.broker.remoting.access;

import io.triadmq.broker.service.access.Accounts;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * Keeps normal users from managing super users and from seeing passwords.
 *
 * <p>The guard runs twice for a request. The receiving node runs it because the leader may be of an older version. The
 * leader runs it because a follower may not know yet that a user has become a super user. A forwarded request carries
 * the node's signature, so the receiving node {@link #mark marks} the requests of normal users. Thread-safe.
 *
 * <p>The same holds for the rules of super users, and for {@code triad user copy} and {@code triad acl import}. The
 * guard also applies with {@code authenticationEnabled} alone.
 */
public final class SuperUserGuard implements RequestHandler {
    /** Header field. It only restricts a request, so a client gains nothing by setting it. */
    private static final String BY_NORMAL_USER = "byNormalUser";

    private final Accounts accounts;
    private final RequestHandler next;

    public SuperUserGuard(Accounts accounts, RequestHandler next) {
        this.accounts = accounts;
        this.next = next;
    }

    /** A copy of the request that says that a normal user sent it. */
    static Command mark(Command request) {
        return request.copy().with(BY_NORMAL_USER, "true");
    }

    @Override
    public void handle(Connection connection, Command request, Responder responder) {
        if (request.fields().get(BY_NORMAL_USER) == null) {
            next.handle(connection, request, responder);
        } else if (changesSuperUser(request)) {
            responder.respond(Command.response(
                    request,
                    ResponseCode.NO_PERMISSION,
                    "only a super user may create, change or delete a super user"));
        } else {
            next.handle(connection, request, answer -> responder.respond(withoutPasswords(request.code(), answer)));
        }
    }

    private boolean changesSuperUser(Command request) {
        return switch (request.code()) {
            case RequestCode.AUTH_CREATE_USER, RequestCode.AUTH_UPDATE_USER ->
                accounts.isSuper(request.fields().required("username"))
                        || UserInfo.SUPER.equalsIgnoreCase(
                                BodyCodec.decode(request.body(), UserInfo.class).userType());
            case RequestCode.AUTH_DELETE_USER, TriadCode.ROTATE_PASSWORD, TriadCode.DROP_PREVIOUS_PASSWORD ->
                accounts.isSuper(request.fields().required("username"));
            case RequestCode.AUTH_CREATE_ACL, RequestCode.AUTH_UPDATE_ACL, RequestCode.AUTH_DELETE_ACL ->
                accounts.isSuper(Accounts.userOf(request.fields().required("subject")));
            default -> false;
        };
    }

    private static Command withoutPasswords(int code, Command answer) {
        if (answer.code() != ResponseCode.SUCCESS) {
            return answer;
        }
        if (code == RequestCode.AUTH_GET_USER) {
            String user = withoutPassword(BodyCodec.decode(answer.body(), UserInfo.class));
            return answer.withBody(user.getBytes(StandardCharsets.UTF_8));
        }
        if (code == RequestCode.AUTH_LIST_USER) {
            String users = BodyCodec.decodeList(answer.body(), UserInfo.class).stream()
                    .map(SuperUserGuard::withoutPassword)
                    .collect(Collectors.joining(",", "[", "]"));
            return answer.withBody(users.getBytes(StandardCharsets.UTF_8));
        }
        return answer;
    }

    private static String withoutPassword(UserInfo user) {
        UserInfo shown = new UserInfo(user.username(), null, user.userType(), user.userStatus());
        return new String(shown.toJson(), StandardCharsets.UTF_8);
    }
}
