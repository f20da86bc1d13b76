package io.triadmq.broker.remoting.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.remoting.base.Viewers;
import io.triadmq.broker.service.access.Accounts;
import io.triadmq.broker.service.access.AclService;
import io.triadmq.broker.service.access.Rules;
import io.triadmq.broker.service.access.UserService;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.ProposalOutcomes;
import io.triadmq.broker.testing.FakeConnection;
import io.triadmq.broker.testing.MemoryCommitLog;
import io.triadmq.broker.testing.TestReplica;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.transport.RequestRouter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UserHandlersTest {
    private TestReplica replica;
    private UserService users;
    private RequestRouter router;
    private Accounts accounts;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        replica = TestReplica.start(directory, new MemoryCommitLog.Stored());
        CommandProposer proposer = new CommandProposer(
                replica.replica().proposals(),
                new ProposalOutcomes(replica.state().leadership(), () -> false));
        accounts = new Accounts(replica.state().settings());
        users = new UserService(accounts, proposer);
        RequestRouter.Builder builder = RequestRouter.builder();
        AccountHandlers family = new AccountHandlers(
                accounts, users, new AclService(replica.state().settings(), proposer));
        AccountHandlers.TYPES.forEach(type -> builder.on(
                type.codes().get(0),
                type.handler().apply(family, new Viewers(_ -> new Rules(new AclInfo(null, List.of()))))));
        router = builder.build();
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private int ask(Command request) throws Exception {
        CompletableFuture<Command> answer = new CompletableFuture<>();
        router.handle(new FakeConnection(1), request, answer::complete);
        return answer.get(30, TimeUnit.SECONDS).code();
    }

    private int create(String name, String password) throws Exception {
        return ask(Command.request(RequestCode.AUTH_CREATE_USER)
                .with("username", name)
                .withBody(new UserInfo(name, password, null, null).toJson()));
    }

    private int delete(String name) throws Exception {
        return ask(Command.request(RequestCode.AUTH_DELETE_USER).with("username", name));
    }

    @Test
    void userThatExists_isNotCreatedAnew() throws Exception {
        assertEquals(ResponseCode.SUCCESS, create("alice", "wonder"));
        assertEquals(ResponseCode.SYSTEM_ERROR, create("alice", "other"));
        assertEquals("wonder", accounts.users().get(0).password());
        assertEquals(ResponseCode.SUCCESS, create("alice", "wonder"), "whoever heard no answer asks again");
    }

    @Test
    void deletedUser_leavesNoRulesToTheNextOneOfItsName() throws Exception {
        create("alice", "wonder");
        create("alicent", "other");
        AclInfo.Entry mayPublish = new AclInfo.Entry("Topic:*", List.of("Pub"), List.of(), "Allow");
        for (String subject : List.of("User:alice", "alice", "User:alicent")) {
            ask(Command.request(RequestCode.AUTH_CREATE_ACL)
                    .with("subject", subject)
                    .withBody(new AclInfo(subject, List.of(new AclInfo.Policy(null, List.of(mayPublish)))).toJson()));
        }
        assertEquals(ResponseCode.SUCCESS, delete("alice"));
        assertEquals(
                List.of("User:alicent"),
                accounts.acls().stream().map(AclInfo::subject).toList());
        assertEquals(
                List.of("alicent"),
                accounts.users().stream().map(UserInfo::username).toList());
    }

    @Test
    void firstUser_isCreatedOnlyWhereThereIsNone() throws Exception {
        AccessConfig.Login root = new AccessConfig.Login("root", "first");
        assertFalse(users.createFirst(root));
        create("boss", "secret"); // applied after the command before it
        assertTrue(users.createFirst(root));
        assertEquals(2, accounts.users().size());

        delete("root");
        assertTrue(users.createFirst(root), "a new leader");
        create("boss", "secret");
        assertEquals(
                List.of("boss"),
                accounts.users().stream().map(UserInfo::username).toList());
    }
}
