package io.triadmq.broker.service.access;

import io.triadmq.broker.config.AccessConfig;
import io.triadmq.broker.service.access.sealing.StoredUser;
import io.triadmq.broker.service.access.sealing.UserRecords;
import io.triadmq.broker.service.outcome.Cause;
import io.triadmq.broker.service.outcome.CommandProposer;
import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.broker.store.entry.MetadataCommand;
import io.triadmq.protocol.body.UserInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, changes, deletes and lists users. Runs on the leader and never blocks. A change calls its callback exactly
 * once, either directly or on an internal thread. Thread-safe.
 *
 * <p>With authentication on, the brokers refuse to disable, demote or delete the only enabled super user. A user can
 * have two valid passwords during a rotation. No request shows the previous one, and setting a password with the
 * console or {@code mqadmin} drops it.
 */
public final class UserService {
    private static final Logger LOG = LoggerFactory.getLogger(UserService.class);

    private final Accounts accounts;
    private final UserRecords records;
    private final CommandProposer proposer;
    private final boolean authenticates;
    private volatile boolean hasHadUsers;

    /** The super users whose disabling, demotion or deletion is in flight, once for each change. Guarded by this. */
    private final List<String> leavingSuperUsers = new ArrayList<>();

    public UserService(Accounts accounts, CommandProposer proposer) {
        this(accounts, proposer, /* authenticates= */ false);
    }

    /** @param authenticates whether the brokers require users. The last enabled super user must then stay */
    public UserService(Accounts accounts, CommandProposer proposer, boolean authenticates) {
        this.authenticates = authenticates;
        this.accounts = accounts;

        this.records = accounts.records();
        this.proposer = proposer;
    }

    /**
     * Proposes the configured super user if the broker group has no user at all, so a deleted first user does not come back.
     *
     * @param login null if the configuration names no user
     * @return true when there is a user or none is configured; otherwise call it again
     */
    public boolean createFirst(AccessConfig.@Nullable Login login) {
        if (login == null || !records.all().isEmpty()) {
            return true;
        }
        try {
            store(new UserInfo(login.name(), login.secret(), UserInfo.SUPER, UserInfo.ENABLE), null, outcome -> {});
        } catch (RefusedException notSealable) {
            LOG.debug("the first user waits for the cluster key: {}", notSealable.getMessage());
        }
        return false;
    }

    /** Whether this node has seen a user since its start. Cheap once it is true, so every request may ask. */
    public boolean hasHadUsers() {
        if (!hasHadUsers && !records.all().isEmpty()) {
            hasHadUsers = true;
        }
        return hasHadUsers;
    }

    /** Succeeds also if an identical user exists, because a client that got no response retries. */
    public void create(String name, UserInfo given, Consumer<Outcome<?>> done) {
        try {
            propose(creating(name, given), done);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
        }
    }

    /** @throws RefusedException if the user is invalid, or another user has the name */
    GroupCommand creating(String name, UserInfo given) {
        UserInfo user = changed(new UserInfo(name, null, UserInfo.NORMAL, UserInfo.ENABLE), given);
        UserInfo known = findReadable(name);
        if (known != null && !known.equals(user)) {
            throw RefusedException.invalid("user " + name + " already exists; update it instead");
        }
        return records.store(user, previousPasswordOf(name));
    }

    void propose(GroupCommand command, Consumer<Outcome<?>> done) {
        proposer.propose(command, done);
    }

    /** @param given the fields to change; a null or empty field keeps its value. A password also drops the previous password */
    public void update(String name, UserInfo given, Consumer<Outcome<?>> done) {
        try {
            UserInfo known = findReadable(name);
            if (known == null) {
                done.accept(missing(name));
            } else {
                UserInfo user = changed(known, given);

                boolean setsPassword = or(given.password(), null) != null;
                String previousPassword = setsPassword ? null : previousPasswordOf(name);
                if (isEnabledSuper(user)) {
                    store(user, previousPassword, done);
                } else {
                    keepingASuperUser(name, then -> store(user, previousPassword, then), done);
                }
            }
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
        }
    }

    /** Deletes the user's ACL too. Otherwise the next user of that name would inherit it. */
    public void delete(String name, Consumer<Outcome<?>> done) {
        List<GroupCommand> deletions = Accounts.settingsOf(name).stream()
                .map(setting -> (GroupCommand) new MetadataCommand.PutSetting(setting, ""))
                .toList();
        try {
            keepingASuperUser(name, then -> proposer.propose(new GroupCommand.Together(deletions), then), done);
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
        }
    }

    /**
     * Makes a change after which a user is no enabled super user. Two such changes at once cannot each count on the other's user.
     *
     * @throws RefusedException if nobody could administer the cluster afterwards
     */
    private synchronized void keepingASuperUser(
            String name, Consumer<Consumer<Outcome<?>>> change, Consumer<Outcome<?>> done) {
        UserInfo known = records.find(name);
        if (!authenticates || known == null || !isEnabledSuper(known)) {
            change.accept(done);
            return;
        }
        boolean anotherStays = records.all().stream()
                .filter(UserService::isEnabledSuper)
                .map(UserInfo::username)
                .anyMatch(other -> !name.equals(other) && !leavingSuperUsers.contains(other));
        if (!anotherStays) {
            throw RefusedException.invalid("user " + name + " is the only enabled super user, and nobody could"
                    + " administer the cluster without it; create another super user first");
        }
        leavingSuperUsers.add(name);
        try {
            change.accept(outcome -> {
                left(name);
                done.accept(outcome);
            });
        } catch (RuntimeException notProposed) {
            left(name);
            throw notProposed;
        }
    }

    private synchronized void left(String name) {
        leavingSuperUsers.remove(name);
    }

    private static boolean isEnabledSuper(UserInfo user) {
        return UserInfo.SUPER.equalsIgnoreCase(user.userType())
                && !UserInfo.DISABLE.equalsIgnoreCase(user.userStatus());
    }

    public Outcome<UserInfo> get(String name) {
        UserInfo user = records.find(name);
        return user == null ? missing(name) : Outcome.done(user);
    }

    /** @param filter a part of the name; null for all users */
    public List<UserInfo> list(@Nullable String filter) {
        return records.all().stream()
                .filter(user ->
                        filter == null || String.valueOf(user.username()).contains(filter))
                .toList();
    }

    private static UserInfo changed(UserInfo before, UserInfo given) {
        checkOneOf("userType", given.userType(), UserInfo.SUPER, UserInfo.NORMAL);
        checkOneOf("userStatus", given.userStatus(), UserInfo.ENABLE, UserInfo.DISABLE);
        UserInfo user = new UserInfo(
                before.username(),
                or(given.password(), before.password()),
                or(given.userType(), before.userType()),
                or(given.userStatus(), before.userStatus()));
        if (user.password() == null) {
            throw RefusedException.invalid("user " + user.username() + " needs a password");
        }
        return user;
    }

    /** Without this check, a status such as "disabled" would be stored and leave the user enabled. */
    private static void checkOneOf(String field, @Nullable String given, String first, String second) {
        if (given != null && !given.isEmpty() && !given.equalsIgnoreCase(first) && !given.equalsIgnoreCase(second)) {
            throw RefusedException.invalid(field + " is '" + given + "', expected " + first + " or " + second);
        }
    }

    private static @Nullable String or(@Nullable String given, @Nullable String otherwise) {
        return given == null || given.isEmpty() ? otherwise : given;
    }

    @Nullable
    String previousPasswordOf(String name) {
        StoredUser user = accounts.stored(name);
        return user == null ? null : user.previousPassword();
    }

    /**
     * @param previousPassword null for a user with one password
     * @throws RefusedException if the user must be sealed and cannot be; {@code done} is not called then
     */
    void store(UserInfo user, @Nullable String previousPassword, Consumer<Outcome<?>> done) {
        proposer.propose(records.store(user, previousPassword), done);
    }

    /** @throws RefusedException if the user exists and this node cannot open its record */
    @Nullable
    UserInfo findReadable(String name) {
        UserInfo user = records.find(name);
        if (user != null && user.password() == null) {
            throw RefusedException.invalid("user " + name + " cannot be opened with the leader's clusterKeyFile;"
                    + " add the key that encrypted it, or delete the user");
        }
        return user;
    }

    static Outcome<UserInfo> missing(String name) {
        return Outcome.refused(Cause.NO_SUCH_USER, "there is no user " + name);
    }
}
