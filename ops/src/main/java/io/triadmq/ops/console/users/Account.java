package io.triadmq.ops.console.users;

import io.triadmq.client.admin.Admin;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Links;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.UserInfo;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A user of the brokers with its rules, merged over all broker groups. It has no password, so no page can show one.
 *
 * @param missingIn the broker groups that do not have the user; empty if all have it
 */
public record Account(String name, boolean isSuper, boolean enabled, String missingIn, List<Rule> rules) {
    /** @param isDefault whether the rule counts only where no other rule matches */
    record Rule(String user, String resource, String actions, String sources, boolean denies, boolean isDefault) {
        String deleteLink() {
            return Links.change("delete-rule", "user", user) + "&resource=" + Links.encoded(resource);
        }
    }

    /** All accounts, by user name. */
    public static SortedMap<String, Account> all(Admin admin) {
        SortedMap<String, List<UserInfo>> byBrokerGroup = admin.users().all();
        Map<String, Set<Rule>> rules = rules(admin);
        SortedMap<String, Account> accounts = new TreeMap<>();
        byBrokerGroup.values().stream()
                .flatMap(List::stream)
                .forEach(user -> accounts.computeIfAbsent(
                        String.valueOf(user.username()),
                        name -> new Account(
                                name,
                                UserInfo.SUPER.equalsIgnoreCase(user.userType()),
                                !UserInfo.DISABLE.equalsIgnoreCase(user.userStatus()),
                                missingIn(byBrokerGroup, name),
                                List.copyOf(rules.getOrDefault(name, Set.of())))));
        return accounts;
    }

    /** The account that the field {@code user} names. */
    static Account of(ConsoleRequest request) {
        Account account = all(request.admin()).get(request.raw("user"));
        if (account == null) {
            throw Problem.notFound("noSuchUser", request.raw("user"));
        }
        return account;
    }

    private static String missingIn(Map<String, List<UserInfo>> byBrokerGroup, String name) {
        return byBrokerGroup.entrySet().stream()
                .filter(group -> group.getValue().stream().noneMatch(user -> name.equals(user.username())))
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }

    private static Map<String, Set<Rule>> rules(Admin admin) {
        Map<String, Set<Rule>> rules = new HashMap<>();
        admin.users().rules().values().stream().flatMap(List::stream).forEach(acl -> {
            String user = String.valueOf(acl.subject()).replaceFirst("^User:", "");
            for (AclInfo.Policy policy : acl.policies()) {
                for (AclInfo.Entry entry : policy.entries()) {
                    rules.computeIfAbsent(user, name -> new LinkedHashSet<>())
                            .add(new Rule(
                                    user,
                                    String.valueOf(entry.resource()),
                                    String.join(", ", entry.actions()),
                                    String.join(", ", entry.sourceIps()),
                                    "Deny".equalsIgnoreCase(entry.decision()),
                                    AclInfo.Policy.DEFAULT.equalsIgnoreCase(policy.policyType())));
                }
            }
        });
        return rules;
    }

    String type() {
        return isSuper ? UserInfo.SUPER : UserInfo.NORMAL;
    }

    /** Without a password. */
    UserInfo info() {
        return new UserInfo(name, null, type(), enabled ? UserInfo.ENABLE : UserInfo.DISABLE);
    }

    String subject() {
        return "User:" + name;
    }

    /** The query of the links to changes of this user. */
    String query() {
        return "user=" + Links.encoded(name);
    }
}
