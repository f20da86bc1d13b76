package io.triadmq.broker.service.access;

import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.broker.store.state.Settings;
import io.triadmq.protocol.body.AclInfo;
import io.triadmq.protocol.body.BodyCodec;
import io.triadmq.protocol.catalog.AccountList;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes, deletes and lists the access control lists (ACLs) of subjects such as {@code User:alice}. Runs on the leader and never
 * blocks. A change calls its callback exactly once, either directly or on an internal thread. Thread-safe.
 */
public final class AclService {
    private final Settings settings;
    private final Accounts accounts;
    private final CommandProposer proposer;
    private final @Nullable String cluster;

    public AclService(Settings settings, CommandProposer proposer) {
        this(settings, proposer, null);
    }

    /** @param cluster the name that a rule for the cluster must match; null to accept any */
    public AclService(Settings settings, CommandProposer proposer, @Nullable String cluster) {
        this.cluster = cluster;
        this.settings = settings;
        this.accounts = new Accounts(settings);
        this.proposer = proposer;
    }

    /** Adds entries to a subject's ACL. An entry replaces the one with the same policy type and resource. */
    public void put(String subject, AclInfo given, Consumer<Outcome<?>> done) {
        String problem = RuleCheck.problemOf(given, cluster);
        if (problem != null) {
            done.accept(Outcome.refused(Cause.INVALID_REQUEST, problem));
            return;
        }
        change(subject, table -> table.addAll(given), done);
    }

    /**
     * The commands that add the rules of an account, as {@link #put} does.
     *
     * @param replacing whether all earlier rules of the user go, also those whose subject lacks the prefix {@code User:}
     * @throws RefusedException if a rule is invalid
     */
    List<GroupCommand> storing(AccountList.Account account, boolean replacing) {
        String problem = RuleCheck.problemOf(account.rules(), cluster);
        if (problem != null) {
            throw RefusedException.invalid(problem);
        }
        String setting = Accounts.aclSetting(account.subject());
        AclTable table = AclTable.parse(replacing ? "" : Objects.requireNonNullElse(settings.get(setting), ""));
        table.addAll(account.rules());
        GroupCommand put = new MetadataCommand.PutSetting(setting, table.json(account.subject()));
        String bare = Accounts.aclSetting(account.name());
        return replacing && settings.get(bare) != null
                ? List.of(new MetadataCommand.PutSetting(bare, ""), put)
                : List.of(put);
    }

    /** @param resource whose entries are deleted; null or empty for all entries */
    public void delete(String subject, @Nullable String resource, Consumer<Outcome<?>> done) {
        change(subject, table -> table.remove(resource), done);
    }

    /** Returns null if the subject has no ACL. */
    public @Nullable AclInfo find(String subject) {
        String text = settings.get(Accounts.aclSetting(subject));
        return text == null ? null : BodyCodec.decode(text.getBytes(StandardCharsets.UTF_8), AclInfo.class);
    }

    /** Returns the ACLs whose subject and one of whose resources contain the given texts. A null filter matches everything. */
    public List<AclInfo> list(@Nullable String subject, @Nullable String resource) {
        return accounts.acls().stream()
                .filter(acl -> subject == null || String.valueOf(acl.subject()).contains(subject))
                .filter(acl -> resource == null || mentions(acl, resource))
                .toList();
    }

    private static boolean mentions(AclInfo acl, String resource) {
        return acl.policies().stream()
                .flatMap(policy -> policy.entries().stream())
                .anyMatch(entry -> String.valueOf(entry.resource()).contains(resource));
    }

    private void change(String subject, Consumer<AclTable> change, Consumer<Outcome<?>> done) {
        String setting = Accounts.aclSetting(subject);
        AclTable table = AclTable.parse(Objects.requireNonNullElse(settings.get(setting), ""));
        change.accept(table);
        proposer.propose(new MetadataCommand.PutSetting(setting, table.json(subject)), done);
    }
}
