package io.triadmq.ops.console.users;

import io.triadmq.broker.service.access.RuleCheck;
import io.triadmq.ops.console.forms.Form;
import io.triadmq.ops.console.forms.Inputs;
import io.triadmq.ops.console.web.Change;
import io.triadmq.ops.console.web.ConsoleRequest;
import io.triadmq.ops.console.web.Problem;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.catalog.ObjectFields;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The console's actions that add and delete a user's access rules, in all broker groups. */
public final class RuleChanges {
    private static final String[] KINDS = {"Topic", "Group", "Cluster", "Any"};
    private static final String[] DECISIONS = {"Allow", "Deny"};
    private static final List<String> ACTIONS =
            List.of("Pub", "Sub", "Create", "Update", "Delete", "Get", "List", "All");

    private RuleChanges() {}

    public static Form addForm(ConsoleRequest request) {
        return new Form(request, "addRule", Account.of(request).name(), "/users")
                .select("resourceKind", "Topic", KINDS)
                .input("resourceName", "text", "")
                .checkboxes("actions", ACTIONS, List.of())
                .select("decision", "Allow", DECISIONS)
                .input("sources", "text", "");
    }

    public static Change add(ConsoleRequest request) {
        Account account = Account.of(request);
        String kind = Inputs.oneOf(request, "resourceKind", KINDS);
        String resource = resource(request, kind);
        List<String> actions = Inputs.someOf(request, "actions", ACTIONS);
        String decision = Inputs.oneOf(request, "decision", DECISIONS);
        List<String> sources = Stream.of(request.field("sources").split("[,\\s]+"))
                .filter(each -> !each.isEmpty())
                .toList();
        AclInfo rules = new AclInfo(
                account.subject(),
                List.of(new AclInfo.Policy(
                        AclInfo.Policy.CUSTOM, List.of(new AclInfo.Entry(resource, actions, sources, decision)))));
        String cluster = request.cluster().clusterName();
        String problem =
                RuleCheck.problemOf(rules, kind.equals("Cluster") && isOnly(request, cluster) ? cluster : null);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        AclInfo seen = request.admin().users().rulesOf(account.subject());
        return new Change.Builder(request, "addRule", account.name(), "/users")
                .dependsOn(describe(seen, resource), "ruleFor", resource)
                .fact("resource", resource)
                .fact("actions", String.join(", ", actions))
                .fact("decision", request.say("decision." + decision))
                .fact("sources", String.join(", ", sources))
                .warnIf(
                        account.rules().stream()
                                .anyMatch(rule ->
                                        !rule.isDefault() && rule.resource().equals(resource)),
                        "replacesRule",
                        resource)
                .doing(() -> {
                    request.admin().users().putRulesIfUnchanged(seen, rules);
                    return new Change.Done(request.say("savedChange", resource), "/users");
                });
    }

    /** NameServers can serve several clusters. */
    private static boolean isOnly(ConsoleRequest request, String cluster) {
        return request.admin().groups().stream()
                .allMatch(group -> group.cluster().equals(cluster));
    }

    /** The subject's rules for one resource; empty if it has none. */
    private static String describe(AclInfo rules, String resource) {
        Map<String, String> all = ObjectFields.ofRules(rules);
        return Stream.of(AclInfo.Policy.CUSTOM, AclInfo.Policy.DEFAULT)
                .flatMap(policy -> Stream.ofNullable(all.get(ObjectFields.rule(policy, resource))))
                .collect(Collectors.joining("; "));
    }

    /** The name may repeat the kind, as the list of rules and {@code triad acl} write it. */
    private static String resource(ConsoleRequest request, String kind) {
        if (kind.equals("Any")) {
            String name = request.field("resourceName");
            if (!name.isEmpty() && !name.equals("*")) {
                throw Problem.badInput("resourceOfAny", name);
            }
            return "*";
        }
        String name = Inputs.line(request, "resourceName");
        return name.startsWith(kind + ":") ? name : kind + ":" + name;
    }

    public static Change delete(ConsoleRequest request) {
        Account account = Account.of(request);
        String resource = request.raw("resource");
        List<Account.Rule> rules = account.rules().stream()
                .filter(rule -> rule.resource().equals(resource))
                .toList();
        if (rules.isEmpty()) {
            throw Problem.notFound("noSuchRule", account.name(), resource);
        }
        AclInfo seen = request.admin().users().rulesOf(account.subject());
        Change.Builder change = new Change.Builder(request, "deleteRule", account.name(), "/users")
                .fact("resource", resource)
                .dependsOn(describe(seen, resource), "ruleFor", resource);
        rules.forEach(rule -> change.fact(rule.denies() ? "decision.Deny" : "decision.Allow", rule.actions()));
        return change.doing(() -> {
            request.admin().users().deleteRulesIfUnchanged(seen, resource);
            return new Change.Done(request.say("deleted", resource), "/users");
        });
    }
}
