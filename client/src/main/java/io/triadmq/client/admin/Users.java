package io.triadmq.client.admin;

import io.triadmq.client.RequestFailedException;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.Body;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.body.TopicList;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import io.triadmq.protocol.catalog.FieldChange;
import io.triadmq.protocol.catalog.ObjectFields;
import io.triadmq.protocol.command.ClusterCode;
import io.triadmq.protocol.command.Command;
import io.triadmq.protocol.command.RequestCode;
import io.triadmq.protocol.command.TriadCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages users and their access rules. Users and rules belong to the cluster's {@link ClusterCatalog}. Every
 * call blocks and throws {@link RequestFailedException} when it fails. Thread-safe.
 */
public final class Users {
    private final AdminCalls calls;

    Users(AdminCalls calls) {
        this.calls = calls;
    }

    /** All users, by broker group. Passwords are null unless a super user asks. */
    public SortedMap<String, List<UserInfo>> all() {
        return lists(RequestCode.AUTH_LIST_USER, UserInfo.class, "the users");
    }

    /** Creates a user. The brokers refuse to overwrite a different user of this name. */
    public void create(UserInfo user) {
        put(RequestCode.AUTH_CREATE_USER, user);
    }

    /** Changes a user. A null field of {@code change} keeps its value. A password also drops the previous password. */
    public void update(UserInfo change) {
        put(RequestCode.AUTH_UPDATE_USER, change);
    }

    /** As {@link #update}. The brokers refuse it if a type or status that it sets is no longer that of {@code seen}. */
    public void updateIfUnchanged(UserInfo seen, UserInfo change) {
        UserInfo after = new UserInfo(
                seen.username(),
                null,
                change.userType() == null ? seen.userType() : change.userType(),
                change.userStatus() == null ? seen.userStatus() : change.userStatus());
        Map<String, String> before = ObjectFields.ofUser(seen);
        FieldChange fields =
                FieldChange.between(before, ObjectFields.ofUser(after)).ifStill(before);
        calls.catalog()
                .change(() -> fields.addTo(putting(RequestCode.AUTH_UPDATE_USER, change)), "user " + change.username());
    }

    /**
     * Sets a user's password, and keeps the current one valid until {@link #dropPreviousPassword}. Refused while the user has another
     * previous password.
     */
    public void rotatePassword(String name, String password) {
        put(TriadCode.ROTATE_PASSWORD, new UserInfo(name, password, null, null));
    }

    /** Makes the brokers refuse a user's previous password, even if an application still uses it. Succeeds also if there is none. */
    public void dropPreviousPassword(String name) {
        calls.catalog()
                .change(
                        () -> Command.request(TriadCode.DROP_PREVIOUS_PASSWORD).with("username", name),
                        "dropping the previous password of user " + name);
    }

    private void put(int code, UserInfo user) {
        calls.catalog().change(() -> putting(code, user), "user " + user.username());
    }

    /** Deletes a user with its rules. */
    public void delete(String name) {
        calls.catalog().change(() -> deleting(name), "deleting user " + name);
    }

    /** As {@link #delete}. The brokers refuse it if the user's type or status is no longer that of {@code seen}. */
    public void deleteIfUnchanged(UserInfo seen) {
        String name = String.valueOf(seen.username());
        Map<String, String> before = ObjectFields.ofUser(seen);
        FieldChange fields = FieldChange.of(before.keySet()).ifStill(before);
        calls.catalog().change(() -> fields.addTo(deleting(name)), "deleting user " + name);
    }

    private static Command deleting(String name) {
        return Command.request(RequestCode.AUTH_DELETE_USER).with("username", name);
    }

    /** The topics on which this client's user has Get, Sub or Pub. It needs no right. */
    public Set<String> permittedTopics() {
        return permitted(/* groups= */ false);
    }

    /** The consumer groups on which this client's user has Get. It needs no right. */
    public Set<String> permittedGroups() {
        return permitted(/* groups= */ true);
    }

    private Set<String> permitted(boolean groups) {
        Set<String> names = new TreeSet<>();
        Supplier<Command> request =
                () -> Command.request(TriadCode.LIST_PERMITTED_NAMES).with("groups", Boolean.toString(groups));
        calls.catalog()
                .readEach(group -> calls.call(group, request, "the permitted names"))
                .values()
                .forEach(answer -> names.addAll(
                        BodyCodec.decode(answer.body(), TopicList.class).topicList()));
        return names;
    }

    /** The rules of all users, by broker group. */
    public SortedMap<String, List<AclInfo>> rules() {
        return lists(RequestCode.AUTH_LIST_ACL, AclInfo.class, "the rules");
    }

    /** Adds rules, which replace those of the same subject about the same resource. */
    public void putRules(AclInfo rules) {
        calls.catalog().change(() -> putting(rules), "rules for " + rules.subject());
    }

    /**
     * Deletes a subject's rules.
     *
     * @param subject {@code User:name}
     * @param resource null for all resources
     */
    public void deleteRules(String subject, @Nullable String resource) {
        calls.catalog().change(() -> deletingRules(subject, resource), "deleting rules for " + subject);
    }

    /** A subject's rules; without policies if it has none. */
    public AclInfo rulesOf(String subject) {
        return rules().values().stream()
                .flatMap(List::stream)
                .filter(acl -> subject.equals(acl.subject()))
                .findFirst()
                .orElse(new AclInfo(subject, List.of()));
    }

    /** As {@link #putRules}. The brokers refuse it if it would replace a rule that {@code seen} does not have. */
    public void putRulesIfUnchanged(AclInfo seen, AclInfo rules) {
        Set<String> names = ObjectFields.ofRules(rules).keySet();
        FieldChange fields = FieldChange.of(names).requiring(names, ObjectFields.ofRules(seen));
        calls.catalog().change(() -> fields.addTo(putting(rules)), "rules for " + rules.subject());
    }

    /** As {@link #deleteRules}. The brokers refuse it if it would delete a rule that {@code seen} does not have. */
    public void deleteRulesIfUnchanged(AclInfo seen, String resource) {
        String subject = String.valueOf(seen.subject());
        Set<String> names = new TreeSet<>(List.of(
                ObjectFields.rule(AclInfo.Policy.CUSTOM, resource),
                ObjectFields.rule(AclInfo.Policy.DEFAULT, resource)));
        FieldChange fields = FieldChange.of(names).requiring(names, ObjectFields.ofRules(seen));
        calls.catalog().change(() -> fields.addTo(deletingRules(subject, resource)), "deleting rules for " + subject);
    }

    private static Command deletingRules(String subject, @Nullable String resource) {
        return Command.request(RequestCode.AUTH_DELETE_ACL)
                .with("subject", subject)
                .with("resource", resource);
    }

    /**
     * The users that one node knows, as in {@link #all}. The node may belong to another cluster.
     *
     * @param address {@code host:port}
     */
    public List<UserInfo> at(String address) {
        return BodyCodec.decodeList(
                calls.askNode(address, Command.request(RequestCode.AUTH_LIST_USER), "the users of " + address)
                        .body(),
                UserInfo.class);
    }

    /** Creates or replaces a user in the catalog of one node. */
    public void putAt(String address, UserInfo user) {
        boolean known = at(address).stream().anyMatch(each -> Objects.equals(each.username(), user.username()));
        changeAt(
                address,
                Command.request(known ? RequestCode.AUTH_UPDATE_USER : RequestCode.AUTH_CREATE_USER)
                        .with("username", user.username())
                        .withBody(user.toJson()),
                "user " + user.username() + " at " + address);
    }

    /** As {@link #at}, the rules of all users. */
    public List<AclInfo> rulesAt(String address) {
        return BodyCodec.decodeList(
                calls.askNode(address, Command.request(RequestCode.AUTH_LIST_ACL), "the rules of " + address)
                        .body(),
                AclInfo.class);
    }

    /** As {@link #putRules}, in the catalog of one node. */
    public void putRulesAt(String address, AclInfo rules) {
        changeAt(address, putting(rules), "rules for " + rules.subject() + " at " + address);
    }

    /**
     * Creates users and stores their rules, in the catalog of one node and with one change. Only a super user may.
     *
     * @return false if the node has refused an account, or is of an older release. Single changes then name the cause, or succeed
     */
    public boolean putAllAt(String address, AccountList accounts) {
        Command request = Command.request(ClusterCode.PUT_ACCOUNTS).withBody(accounts.toJson());
        var _ = calls.groups(); // learns the NameServers' version
        return calls.answersUnknownRequests()
                && CatalogCalls.isAccepted(
                        () -> changeAt(address, request, "the accounts at " + address),
                        "users " + accounts.accounts().getFirst().name() + " to "
                                + accounts.accounts().getLast().name());
    }

    /** Deletes all rules of a subject in the catalog of one node. */
    public void deleteRulesAt(String address, String subject) {
        changeAt(
                address,
                Command.request(RequestCode.AUTH_DELETE_ACL).with("subject", subject),
                "deleting rules for " + subject + " at " + address);
    }

    private static Command putting(int code, UserInfo user) {
        return Command.request(code).with("username", user.username()).withBody(user.toJson());
    }

    private static Command putting(AclInfo rules) {
        return Command.request(RequestCode.AUTH_UPDATE_ACL)
                .with("subject", rules.subject())
                .withBody(rules.toJson());
    }

    private <T extends Body> SortedMap<String, List<T>> lists(int code, Class<T> type, String what) {
        return calls.catalog()
                .readEach(group -> BodyCodec.decodeList(
                        calls.call(group, () -> Command.request(code), what).body(), type));
    }

    private void changeAt(String address, Command request, String what) {
        calls.catalog().report(calls.askNode(address, CatalogCalls.awaiting(request), what));
    }
}
