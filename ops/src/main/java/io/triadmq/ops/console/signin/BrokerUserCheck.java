package io.triadmq.ops.console.signin;

import io.triadmq.client.Credentials;
import io.triadmq.client.RequestFailedException;
import io.triadmq.client.admin.GroupMembers;
import io.triadmq.ops.cluster.RemoteCluster;
import io.triadmq.ops.cluster.RpcClients;
import io.triadmq.ops.console.web.ClusterClient;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.ops.console.web.Reply;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.NodeStatus;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.ResponseCode;
import io.triadmq.protocol.command.TriadCode;
import io.triadmq.protocol.transport.RpcClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks every broker group whether it accepts a user's password, and whether it enforces access rules. Thread-safe. */
final class BrokerUserCheck {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerUserCheck.class);

    private enum Outcome {
        ACCEPTED,
        REFUSED,
        UNENFORCED
    }

    private final ClusterClient console;

    BrokerUserCheck(ClusterClient console) {
        this.console = console;
    }

    /**
     * Every broker group must accept the user's signature and refuse a request without one. A broker group without
     * authentication accepts any signature, which proves nothing.
     *
     * @throws Problem if the brokers cannot check the password
     */
    boolean accepts(Credentials user) throws InterruptedException {
        List<GroupMembers> groups = console.admin().groups();
        if (groups.isEmpty()) {
            throw new Problem(Reply.BROKERS_FAILED, "noBrokersForSignIn");
        }
        return check(groups, user, /* needsRules= */ false) == Outcome.ACCEPTED;
    }

    /**
     * As {@link #accepts}, and every broker group must also have authorization. Without it, a mapping would limit nothing.
     *
     * @throws Problem with the reason
     */
    void requireRulesFor(Credentials user) throws InterruptedException {
        List<GroupMembers> groups = console.admin().groups();
        if (groups.isEmpty()) {
            throw new Problem(Reply.BROKERS_FAILED, "ssoNoBrokers");
        }
        switch (check(groups, user, /* needsRules= */ true)) {
            case REFUSED -> throw new Problem(Reply.FORBIDDEN, "ssoUserRefused", user.accessKey());
            case UNENFORCED -> throw new Problem(Reply.FORBIDDEN, "ssoUnenforced");
            case ACCEPTED -> {}
        }
    }

    private static Outcome check(List<GroupMembers> groups, Credentials user, boolean needsRules)
            throws InterruptedException {
        try (RpcClient unsigned = RpcClients.create(null);
                RpcClient signed = RpcClients.create(user)) {
            for (GroupMembers group : groups) {
                Outcome outcome = checkGroup(group, unsigned, signed, needsRules);
                if (outcome != Outcome.ACCEPTED) {
                    return outcome;
                }
            }
        }
        return Outcome.ACCEPTED;
    }

    private static Outcome checkGroup(GroupMembers group, RpcClient unsigned, RpcClient signed, boolean needsRules)
            throws InterruptedException {
        for (String node : group.addresses().values()) {
            try {
                if (code(unsigned, node) != ResponseCode.NO_PERMISSION) {
                    return Outcome.UNENFORCED;
                }
                if (code(signed, node) != ResponseCode.SUCCESS) {
                    return Outcome.REFUSED;
                }
                return !needsRules || authorizes(signed, node) ? Outcome.ACCEPTED : Outcome.UNENFORCED;
            } catch (ExecutionException e) {
                LOG.debug("{} cannot check a password: {}", node, e.getMessage());
            }
        }
        throw new Problem(Reply.BROKERS_FAILED, "noNodeAnswers", group.brokerName());
    }

    /** This request needs a valid signature and no right, and changes nothing. */
    private static int code(RpcClient rpc, String node) throws InterruptedException, ExecutionException {
        Command check =
                Command.request(RequestCode.CHECK_CLIENT_CONFIG).withBody("{}".getBytes(StandardCharsets.UTF_8));
        Command answer = rpc.invoke(node, check, RemoteCluster.PATIENCE).get();
        if (answer.code() == ResponseCode.SYSTEM_BUSY || answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE) {
            throw new ExecutionException(new RequestFailedException(answer.code(), String.valueOf(answer.remark())));
        }
        return answer.code();
    }

    /**
     * Only a node with authorization restricts its status for a valid user. A user who gets the whole status may read the settings too,
     * so a sign-in causes no refusal.
     */
    private static boolean authorizes(RpcClient signed, String node) throws InterruptedException, ExecutionException {
        byte[] status = signed.invoke(node, Command.request(TriadCode.NODE_STATUS), RemoteCluster.PATIENCE)
                .get()
                .body();
        if (status != null && NodeStatus.fromJson(status).restricted()) {
            return true;
        }
        Command answer = signed.invoke(node, Command.request(RequestCode.GET_BROKER_CONFIG), RemoteCluster.PATIENCE)
                .get();
        byte[] settings = answer.body();
        return answer.code() == ResponseCode.NO_PERMISSION
                || (settings != null
                        && new String(settings, StandardCharsets.UTF_8)
                                .lines()
                                .anyMatch("authorizationEnabled=true"::equals));
    }
}
