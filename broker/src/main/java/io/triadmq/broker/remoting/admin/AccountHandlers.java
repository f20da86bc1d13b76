package io.triadmq.broker.remoting.admin;

import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.IDEMPOTENT;
import static io.triadmq.broker.cluster.messaging.forward.RetrySafety.UNSAFE_WHEN_LATE;
import static io.triadmq.broker.remoting.base.Placement.LEADER;
import static io.triadmq.broker.service.access.Need.Action.GET;
import static io.triadmq.broker.service.access.Need.Action.UPDATE;

import io.triadmq.broker.remoting.access.AccessRule;
import io.triadmq.broker.remoting.access.AccessRule.Senders;
import io.triadmq.broker.remoting.access.Rights;
import io.triadmq.broker.remoting.access.SuperUserGuard;
import io.triadmq.broker.remoting.base.Audits;
import io.triadmq.broker.remoting.base.RequestType;
import io.triadmq.broker.remoting.base.Responses;
import io.triadmq.broker.service.access.AccountImport;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.AclService;
import io.triadmq.broker.service.access.UserService;
import io.triadmq.protocol.audit.Audit;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.transport.Connection;
import io.triadmq.protocol.transport.RequestHandler;
import io.triadmq.protocol.transport.Responder;
import java.util.List;
import java.util.function.Function;

/** The requests that read and change users and their rules. */
public final class AccountHandlers {
    public static final List<RequestType<AccountHandlers>> TYPES = List.of(
            change(Audits.user("user.create"), RequestCode.AUTH_CREATE_USER, it -> it.users::create),
            change(Audits.user("user.update"), RequestCode.AUTH_UPDATE_USER, it -> it.users::update),
            change(Audits.user("user.delete"), RequestCode.AUTH_DELETE_USER, it -> it.users::delete),
            read(RequestCode.AUTH_GET_USER, it -> it.users::get),
            read(RequestCode.AUTH_LIST_USER, it -> it.users::list),
            change(Audits.acl("acl.put"), RequestCode.AUTH_CREATE_ACL, it -> it.acls::put),
            change(Audits.acl("acl.put"), RequestCode.AUTH_UPDATE_ACL, it -> it.acls::put),
            change(Audits.acl("acl.delete"), RequestCode.AUTH_DELETE_ACL, it -> it.acls::delete),
            read(RequestCode.AUTH_GET_ACL, it -> it.acls::get),
            read(RequestCode.AUTH_LIST_ACL, it -> it.acls::list),
            RequestType.change(Audits.PUT_ACCOUNTS, ClusterCode.PUT_ACCOUNTS)
                    .requires(AccessRule.of(Senders.SUPER_USERS, Rights.NONE))
                    .retry(UNSAFE_WHEN_LATE)
                    .runs(LEADER)
                    .handledBy(it -> it::putAccounts));

    private final Accounts accounts;
    private final UserHandlers users;
    private final AclHandlers acls;
    private final AccountImport imports;

    public AccountHandlers(Accounts accounts, UserService users, AclService acls) {
        this.accounts = accounts;
        this.users = new UserHandlers(users);
        this.acls = new AclHandlers(acls);
        this.imports = new AccountImport(users, acls);
    }

    private void putAccounts(Connection connection, Command request, Responder responder) {
        imports.put(
                BodyCodec.decode(request.body(), AccountList.class),
                outcome -> responder.respond(Responses.of(request, outcome)));
    }

    private static RequestType<AccountHandlers> read(int code, Function<AccountHandlers, RequestHandler> handler) {
        return declare(RequestType.read(code), Rights.cluster(GET).orClusterUpdate(), handler);
    }

    private static RequestType<AccountHandlers> change(
            Audit audit, int code, Function<AccountHandlers, RequestHandler> handler) {
        return declare(RequestType.change(audit, code), Rights.cluster(UPDATE), handler);
    }

    private static RequestType<AccountHandlers> declare(
            RequestType.AccessStep start, Rights rights, Function<AccountHandlers, RequestHandler> handler) {
        return start.requires(AccessRule.of(Senders.ACCOUNT_ADMINISTRATORS, rights))
                .retry(IDEMPOTENT)
                .runs(LEADER)
                .handledBy(it -> new SuperUserGuard(it.accounts, handler.apply(it)));
    }
}
