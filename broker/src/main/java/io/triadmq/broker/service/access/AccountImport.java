package io.triadmq.broker.service.access;

import io.triadmq.broker.service.outcome.Outcome;
import io.triadmq.broker.service.outcome.RefusedException;
import io.triadmq.broker.store.entry.GroupCommand;
import io.triadmq.protocol.body.UserInfo;
import io.triadmq.protocol.catalog.AccountList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates several users and stores their rules in one change. It never changes an existing user, so it cannot remove the last super
 * user. Runs on the leader and never blocks. Thread-safe.
 */
public final class AccountImport {
    private final UserService users;
    private final AclService acls;

    public AccountImport(UserService users, AclService acls) {
        this.users = users;
        this.acls = acls;
    }

    /** Validates all accounts before it stores the first. Calls the callback exactly once, directly or on an internal thread. */
    public void put(AccountList list, Consumer<Outcome<?>> done) {
        List<GroupCommand> commands = new ArrayList<>();
        try {
            requireValidNames(list);
            for (AccountList.Account account : list.accounts()) {
                commands.addAll(acls.storing(account, list.replacesRules()));
                UserInfo user = account.user();
                if (user != null) {
                    commands.add(users.creating(account.name(), user));
                }
            }
        } catch (RefusedException refusal) {
            done.accept(refusal.outcome());
            return;
        }
        users.propose(new GroupCommand.Together(commands), done);
    }

    private static void requireValidNames(AccountList list) {
        long names = list.accounts().stream()
                .map(AccountList.Account::name)
                .filter(name -> !name.isEmpty())
                .distinct()
                .count();
        if (names == 0
                || names > AccountList.MAX_ACCOUNTS
                || names < list.accounts().size()) {
            throw RefusedException.invalid(
                    "expected 1 to " + AccountList.MAX_ACCOUNTS + " accounts with different names");
        }
    }
}
