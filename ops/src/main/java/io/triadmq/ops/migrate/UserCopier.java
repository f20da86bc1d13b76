package io.triadmq.ops.migrate;

import io.triadmq.broker.service.access.RuleCheck;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Copies RocketMQ 5's users and their rules, so that applications keep their credentials. Never changes an existing user. */
final class UserCopier {
    private static final String AUTHENTICATION = "authenticationEnabled";
    private static final String CLUSTER_NAME = "brokerClusterName";

    private final Brokers rocket;
    private final Brokers triad;

    UserCopier(Brokers rocket, Brokers triad) {
        this.rocket = rocket;
        this.triad = triad;
    }

    /** Adds warnings about users that cannot be copied, and returns the number of RocketMQ's users. */
    int check(Collection<String> warnings) {
        Map<String, UserInfo> users = oldUsers();
        for (String group : users.isEmpty() ? List.<String>of() : triad.names()) {
            Map<String, UserInfo> present = usersAt(triad, group);
            users.forEach((name, user) -> {
                UserInfo own = present.get(name);
                if (user.password() == null && own == null) {
                    warnings.add(
                            "RocketMQ does not show the password of user " + name + "; add it with triad user create");
                } else if (user.password() != null && own != null && !Objects.equals(user.password(), own.password())) {
                    warnings.add(
                            "user " + name + " has another password in TriadMQ and keeps it there: applications with"
                                    + " RocketMQ's password cannot use TriadMQ");
                }
            });
        }
        if (!users.isEmpty()) {
            triad.names().stream()
                    .findFirst()
                    .ifPresent(group -> checkRules(triad.setting(group, CLUSTER_NAME), warnings));
        }
        return users.size();
    }

    private void checkRules(@Nullable String cluster, Collection<String> warnings) {
        oldRules().forEach((subject, rules) -> {
            var _ = RuleCheck.usablePart(
                    rules, cluster, problem -> warnings.add("a rule of " + subject + " is not copied: " + problem));
        });
    }

    void copy(Consumer<String> progress) {
        Map<String, UserInfo> users = oldUsers();
        if (!users.isEmpty()) {
            store(users, oldRules(), progress);
        }
    }

    /** @param rules by subject */
    void store(Map<String, UserInfo> users, Map<String, AclInfo> rules, Consumer<String> progress) {
        for (String group : triad.names()) {
            String cluster = triad.setting(group, CLUSTER_NAME);
            Map<String, UserInfo> present = usersAt(triad, group);
            List<AccountList.Account> accounts = new ArrayList<>();
            users.forEach((name, user) -> {
                if (!present.containsKey(name)) {
                    AclInfo own = rules.get("User:" + name);
                    accounts.add(new AccountList.Account(
                            name,
                            user.password() == null ? null : user,
                            own == null ? new AclInfo(null, List.of()) : RuleCheck.usablePart(own, cluster, _ -> {})));
                }
            });
            int done = 0;
            for (AccountList list : AccountList.split(accounts, /* replacesRules= */ false)) {
                Command request = Command.request(ClusterCode.PUT_ACCOUNTS).withBody(list.toJson());
                if (list.accounts().size() == 1
                        || triad.calls().changeTogether(group, request).isEmpty()) {
                    list.accounts().forEach(account -> storeAlone(group, account));
                }
                done += list.accounts().size();
                progress.accept("copying: " + done + " of " + accounts.size() + " users");
            }
        }
    }

    /** The rules go first. A user that exists is thus complete, also after an interruption. */
    private void storeAlone(String group, AccountList.Account account) {
        String name = account.name();
        if (!account.rules().policies().isEmpty()) {
            Command request = Command.request(RequestCode.AUTH_UPDATE_ACL).with("subject", account.subject());
            triad.calls().change(group, request.withBody(account.rules().toJson()), "the rules of " + name);
        }
        UserInfo user = account.user();
        if (user != null) {
            Command request = Command.request(RequestCode.AUTH_CREATE_USER).with("username", name);
            triad.calls().change(group, request.withBody(user.toJson()), "user " + name);
        }
    }

    private Map<String, AclInfo> oldRules() {
        Map<String, AclInfo> rules = new TreeMap<>();
        for (String group : rocket.names()) {
            if (Boolean.parseBoolean(rocket.setting(group, "authorizationEnabled"))) {
                list(rocket, group, RequestCode.AUTH_LIST_ACL, AclInfo.class)
                        .forEach(acl -> rules.putIfAbsent(String.valueOf(acl.subject()), acl));
            }
        }
        return rules;
    }

    /** RocketMQ's list may leave the passwords out, while its answer about one user has it. */
    private Map<String, UserInfo> oldUsers() {
        Map<String, UserInfo> users = new TreeMap<>();
        for (String group : rocket.names()) {
            if (Boolean.parseBoolean(rocket.setting(group, AUTHENTICATION))) {
                usersAt(rocket, group)
                        .forEach((name, user) -> users.computeIfAbsent(
                                name, absent -> user.password() == null ? oldUser(group, name) : user));
            }
        }
        return users;
    }

    private UserInfo oldUser(String group, String name) {
        Command request = Command.request(RequestCode.AUTH_GET_USER).with("username", name);
        return rocket.calls().decode(rocket.calls().call(group, request, "user " + name), UserInfo.class);
    }

    private static Map<String, UserInfo> usersAt(Brokers brokers, String group) {
        Map<String, UserInfo> users = new TreeMap<>();
        list(brokers, group, RequestCode.AUTH_LIST_USER, UserInfo.class)
                .forEach(user -> users.put(String.valueOf(user.username()), user));
        return users;
    }

    /** RocketMQ sends no body for an empty list. */
    private static <T extends Body> List<T> list(Brokers brokers, String group, int code, Class<T> type) {
        byte[] body = brokers.calls()
                .call(group, Command.request(code), "the users and rules")
                .body();
        return body == null || body.length == 0 ? List.of() : BodyCodec.decodeList(body, type);
    }
}
